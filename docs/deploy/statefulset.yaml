# Five nodes on Kubernetes. The StatefulSet is called "node", so its pods are node-0 to node-4, as Mini-Raft's nodes are.
#
#   docker build --tag mini-raft:0.1.13 .      # then bring the image to the nodes of Kubernetes, or to a registry
#   mini-raft secret peer-secret
#   mini-raft secret client-token
#   kubectl create secret generic mini-raft --from-file=peer-secret --from-file=client-token
#   kubectl apply -f statefulset.yaml
#
# When all pods are ready, replace MINI_RAFT_PEERS by MINI_RAFT_JOIN below, and apply the file again. From then on, a pod
# with an empty volume joins the cluster by itself, whether the pod is new or has lost its disk.
#
# To grow, raise `replicas` below, and apply the file. Do not use `kubectl scale`: the next `apply` would undo it, and
# take voters away. To shrink, first remove the node with the highest number:
#
#   kubectl exec node-0 -- /mini-raft members --remove node-5 --url http://node-0.mini-raft:8000
#
# Then lower `replicas` by one, apply the file, and delete the claim data-node-5.
#
# To recover from a backup (see also docs/operations.md):
#
# 1. Apply this file with `replicas: 0`, and replace the volume claims by empty ones.
# 2. Start a temporary pod from an image that has a shell; Mini-Raft's image has none. Give that pod the securityContext
#    below, and mount the claim data-node-0 as /data.
# 3. Copy the program and the backup into that pod. Run `mini-raft recover kv.backup --data /data`, and delete the pod.
# 4. In this file, remove MINI_RAFT_PEERS. Remove MINI_RAFT_CLUSTER too, because the recovered cluster has a new name.
# 5. Set MINI_RAFT_JOIN to http://node-0.mini-raft:8000. With any other URL, the recovered node-0 would not serve.
# 6. Apply the file with the former number of `replicas`.
# 7. When all pods are ready, set MINI_RAFT_JOIN to http://mini-raft-client:8000, and apply the file again.
#
# Pods in the same namespace with the label mini-raft-client: "true" reach the nodes at http://mini-raft-client:8000.
# From your own machine, use http://localhost:8000 after
#
#   kubectl port-forward service/mini-raft-client 8000
#
# Commands also run in a pod:
#
#   kubectl exec node-0 -- /mini-raft status --url http://node-0.mini-raft:8000
#
# Clients need the token in the file client-token; commands in a node's pod have it already. These nodes do not encrypt
# their traffic: see docs/operations.md.
# The peer secret protects only the messages between nodes.

# For clients. It sends them only to pods that are ready.
apiVersion: v1
kind: Service
metadata:
  name: mini-raft-client
spec:
  selector: { app: mini-raft }
  ports:
    - { name: http, port: 8000 }
---
# For the nodes. It gives each pod its name, such as node-0.mini-raft.
apiVersion: v1
kind: Service
metadata:
  name: mini-raft
spec:
  clusterIP: None
  # Nodes must find each other before they are ready, because they become ready only after electing a leader.
  publishNotReadyAddresses: true
  selector: { app: mini-raft }
  ports:
    - { name: http, port: 8000 }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: mini-raft
spec:
  # A cluster of three or four nodes can spare only one.
  maxUnavailable: 1
  selector:
    matchLabels: { app: mini-raft }
---
# This keeps other pods out only if the network plugin of the cluster enforces network policies.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: mini-raft
spec:
  podSelector:
    matchLabels: { app: mini-raft }
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector: { matchLabels: { app: mini-raft } }
        - podSelector: { matchLabels: { mini-raft-client: "true" } }
      ports: [{ port: http }]
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: node
spec:
  serviceName: mini-raft
  replicas: 5
  # Start all pods at once: a new cluster begins only when all of them run.
  podManagementPolicy: Parallel
  selector:
    matchLabels: { app: mini-raft }
  template:
    metadata:
      labels: { app: mini-raft }
    spec:
      terminationGracePeriodSeconds: 15
      # Otherwise Kubernetes would add variables such as MINI_RAFT_CLIENT_PORT, which look like settings.
      enableServiceLinks: false
      securityContext: { runAsNonRoot: true, runAsUser: 10001, fsGroup: 10001 }
      containers:
        - name: mini-raft
          image: mini-raft:0.1.13
          imagePullPolicy: IfNotPresent
          args: ["node"]
          env:
            - name: MINI_RAFT_ID
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - { name: MINI_RAFT_CLUSTER, value: kubernetes }
            - { name: MINI_RAFT_LISTEN, value: "0.0.0.0:8000" }
            - { name: MINI_RAFT_DATA, value: /data }
            - { name: MINI_RAFT_PEER_SECRET_FILE, value: /secret/peer-secret }
            - { name: MINI_RAFT_CLIENT_TOKEN_FILE, value: /secret/client-token }
            - name: NAMESPACE
              valueFrom: { fieldRef: { fieldPath: metadata.namespace } }
            # The names that `kubectl port-forward` and other pods use; a final dot is allowed. A node refuses requests
            # to host names that it does not know.
            - name: MINI_RAFT_PUBLIC_NAMES
              value: >-
                localhost,
                127.0.0.1,
                ::1,
                mini-raft-client,
                mini-raft-client.$(NAMESPACE),
                mini-raft-client.$(NAMESPACE).svc,
                mini-raft-client.$(NAMESPACE).svc.cluster.local,
                mini-raft,
                mini-raft.$(NAMESPACE),
                mini-raft.$(NAMESPACE).svc,
                mini-raft.$(NAMESPACE).svc.cluster.local,
                $(MINI_RAFT_ID).mini-raft.$(NAMESPACE),
                $(MINI_RAFT_ID).mini-raft.$(NAMESPACE).svc,
                $(MINI_RAFT_ID).mini-raft.$(NAMESPACE).svc.cluster.local
            - { name: MINI_RAFT_ADVERTISE_URL, value: "http://$(MINI_RAFT_ID).mini-raft:8000" }
            # - { name: MINI_RAFT_JOIN, value: "http://mini-raft-client:8000" }
            - name: MINI_RAFT_PEERS
              value: "node-0=http://node-0.mini-raft:8000,node-1=http://node-1.mini-raft:8000,node-2=http://node-2.mini-raft:8000,node-3=http://node-3.mini-raft:8000,node-4=http://node-4.mini-raft:8000"
          ports: [{ name: http, containerPort: 8000 }]
          # The quota of the store follows this limit: 1 GiB allows 128 MiB of keys and values.
          resources: { limits: { memory: 1Gi } }
          # A node with a long log needs time to read it. The other probes start after this one succeeds.
          startupProbe: { httpGet: { path: /livez, port: http }, periodSeconds: 1, failureThreshold: 300 }
          livenessProbe: { httpGet: { path: /livez, port: http }, periodSeconds: 5 }
          readinessProbe: { httpGet: { path: /readyz, port: http }, periodSeconds: 2 }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: secret, mountPath: /secret, readOnly: true }
      volumes:
        - name: secret
          secret: { secretName: mini-raft, defaultMode: 0440 }
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        # This size fits the memory limit above: see "Snapshots" in docs/operations.md. Kubernetes does not apply a changed
        # template to existing claims, so enlarge each claim before you raise the memory limit.
        resources: { requests: { storage: 2Gi } }
