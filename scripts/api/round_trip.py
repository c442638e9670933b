"""Writes, reads and deletes a value with the generated client: round_trip.py URL"""

import sys
from io import BytesIO

from mini_raft_client import Client
from mini_raft_client.api.default import delete, get, put
from mini_raft_client.types import File

KEY = "generated/client"
VALUE = bytes(range(256))

client = Client(base_url=sys.argv[1])
assert put.sync_detailed(KEY, client=client, body=File(BytesIO(VALUE))).status_code == 201
assert get.sync_detailed(KEY, client=client).content == VALUE
assert delete.sync_detailed(KEY, client=client).status_code == 204
assert get.sync_detailed(KEY, client=client).status_code == 404
