// Up to version 0.6.0, a run stored each check under a short id, and a lab could ask for a check by that id.

const NAMES = {
  D1: 'records-valid',
  D2: 'payloads-decode',
  D3: 'log-without-holes',
  D4: 'hard-state-fits-log',
  D5: 'one-vote-per-term',
  D6: 'snapshots-valid',
  D7: 'acknowledged-on-quorum',
  D7o: 'acknowledged-by-leader-on-disk',
  D8: 'hard-state-recovered',
  D8e: 'entries-recovered',
  D9: 'persisted-state-kept',
  L1: 'one-leader-per-term',
  L2: 'term-monotonic',
  L2v: 'vote-kept',
  L3: 'commit-monotonic',
  L4: 'same-state',
  L5: 'leader-has-committed',
  L6: 'logs-match',
  L7: 'same-members',
  L8: 'leader-elected',
  L8o: 'leader-in-logs',
  L8r: 'rejoined-and-caught-up',
  L8w: 'writes-resume',
  L9: 'same-topics',
  L9a: 'topics-as-requested',
  H1: 'no-lost-write',
  H1m: 'nothing-without-quorum',
  H2: 'all-read-back',
  H3: 'one-record-per-offset',
  H4: 'no-duplicate',
  H5: 'order-kept',
  H6: 'nothing-skipped',
  H7: 'nothing-vanished',
  H8: 'no-aborted-read',
  H9: 'no-uncommitted-read',
  H10: 'real-time-order',
  H11: 'group-offsets-kept',
  H12: 'newest-value-stays',
  H13: 'transactions-atomic',
  H14: 'no-transaction-hangs',
  H15: 'replicas-agree',
  P0: 'fault-happened',
  P2: 'damage-refused',
  P5: 'no-unexpected-exit',
  E: 'lab-assertion',
  H: 'history',
}

export type ShortId = keyof typeof NAMES

/** `H1` becomes `no-lost-write`, and `W-kv` becomes `workload-kv`. A name stays as it is. */
export function nameOfStoredCheck(id: string): string {
  return Object.hasOwn(NAMES, id) ? NAMES[id as ShortId] : id.replace(/^W-/, 'workload-')
}
