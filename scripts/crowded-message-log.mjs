// A message log for scripts/bench-page.mjs, like that of a student's Raft under a test that delays most messages.

const NODES = ["a", "b", "c", "d", "e"];

/** Returns a log with one finding, at which the page opens it. This many messages of many terms are in flight then. */
export function crowdedMessageLog(inFlight) {
  const lines = [{ format: "raft-messages", version: 1, nodes: NODES }];
  const write = (event) => lines.push({ t_us: 1_000 * lines.length, ...event });
  const send = (src, dest, body, more) => {
    const route = { id: lines.length, src, dest };
    write({ ev: "send", ...route, ...more, body });
    return route;
  };
  const deliver = (route) => write({ ev: "deliver", ...route });
  const askForVote = (src, dest, term) => send(src, dest, { term, last_log_index: 0, last_log_term: 0 });
  const answer = (request, body) => {
    deliver(request);
    return send(request.dest, request.src, body, { reply_to: request.id });
  };

  // One election fails after the other: half of the requests are slow, and so are the answers to the others.
  const slow = [];
  let term = 1;
  for (; slow.length < inFlight; term += 1) {
    const candidate = NODES[term % NODES.length];
    for (const [position, voter] of NODES.filter((node) => node !== candidate).entries()) {
      const request = askForVote(candidate, voter, term);
      slow.push(position % 2 ? request : answer(request, { term, vote_granted: position === 0 }));
    }
  }
  // The finding: a server votes twice in one term.
  for (const candidate of ["a", "b"]) deliver(answer(askForVote(candidate, "c", term), { term, vote_granted: true }));
  slow.forEach(deliver);
  return lines.map((line) => `${JSON.stringify(line)}\n`).join("");
}
