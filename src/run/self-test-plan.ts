/** Where the checks are tested: one step of a suite, or a whole scenario of `labs/scenarios`. */
export interface Place {
  lab: string
  /** Of a suite: the id of the step that holds the named check. */
  step?: string
  powerLoss?: true
}

/** Where a planted bug is tested on real processes, and the checks of which one must catch it. */
export interface SelfTestCase extends Place {
  plant: string
  checks: readonly string[]
}

/** One row for each bug that real processes show within a few runs. */
export const SELF_TEST_CASES: readonly SelfTestCase[] = [
  // Compares the vote that a new leader counted with the voter's disk.
  {plant: 'R01', lab: 'scenarios/votes', checks: ['one-vote-per-term', 'one-leader-per-term'], powerLoss: true},
  {plant: 'R04', lab: 'recovery', step: 'kill-all', checks: ['hard-state-recovered', 'term-monotonic']},
  {plant: 'R06', lab: 'scenarios/slow-followers', checks: ['acknowledged-on-quorum', 'no-lost-write'], powerLoss: true},
  // Responses wait until the leader has applied the entry, and it applies only what it has synced. So clients see no
  // early commit (`no-lost-write`), but another node does.
  {plant: 'R07', lab: 'scenarios/slow-leader', checks: ['acknowledged-on-quorum', 'no-lost-write'], powerLoss: true},
  {plant: 'R08', lab: 'scenarios/overwritten', checks: ['logs-match']},
  {plant: 'R14', lab: 'scenarios/deaf-leader', checks: ['leader-elected', 'real-time-order']},
  {plant: 'R15', lab: 'scenarios/clock-back', checks: ['real-time-order']},
  {plant: 'R18', lab: 'scenarios/votes', checks: ['one-vote-per-term'], powerLoss: true},
  {plant: 'R33', lab: 'scenarios/older-log', checks: ['leader-has-committed']},
  {plant: 'R34', lab: 'scenarios/overwritten', checks: ['logs-match']},
  {plant: 'W01', lab: 'recovery', step: 'kill-all', checks: ['hard-state-recovered', 'payloads-decode']},
  {plant: 'W02', lab: 'scenarios/flipped-bit', checks: ['damage-refused', 'records-valid']},
  {plant: 'W03', lab: 'scenarios/flipped-bit', checks: ['damage-refused', 'log-without-holes']},
  {plant: 'W04', lab: 'wal', step: 'torn-write', checks: ['records-valid', 'acknowledged-on-quorum']},
  {plant: 'W05', lab: 'scenarios/torn-ends', checks: ['leader-elected']},
  {
    plant: 'W06',
    lab: 'scenarios/overwritten',
    checks: ['hard-state-recovered', 'entries-recovered', 'leader-has-committed'],
  },
  {
    plant: 'W08',
    lab: 'wal',
    step: 'kill-all',
    checks: ['log-without-holes', 'acknowledged-on-quorum'],
    powerLoss: true,
  },
  {plant: 'W09', lab: 'scenarios/failed-sync', checks: ['acknowledged-on-quorum'], powerLoss: true},
  {plant: 'W10', lab: 'scenarios/full-for-a-while', checks: ['records-valid']},
  {
    plant: 'W12',
    lab: 'wal',
    step: 'kill-all',
    checks: ['log-without-holes', 'hard-state-recovered', 'entries-recovered'],
  },
  {plant: 'W16', lab: 'wal', step: 'kill-all', checks: ['acknowledged-on-quorum', 'no-lost-write']},
  {plant: 'W17', lab: 'recovery', step: 'kill-all', checks: ['hard-state-recovered', 'commit-monotonic']},
  {plant: 'W20', lab: 'wal', step: 'kill-all', checks: ['acknowledged-on-quorum'], powerLoss: true},
  {
    plant: 'W21',
    lab: 'scenarios/recovered-not-synced',
    checks: ['acknowledged-on-quorum', 'leader-has-committed'],
    powerLoss: true,
  },
  {plant: 'W24', lab: 'scenarios/rotations', checks: ['log-without-holes', 'acknowledged-on-quorum'], powerLoss: true},
  {plant: 'W31', lab: 'recovery', step: 'kill-all', checks: ['payloads-decode']},
  {plant: 'S01', lab: 'scenarios/snapshots', checks: ['snapshots-valid']},
  {plant: 'S02', lab: 'scenarios/snapshots', checks: ['snapshots-valid'], powerLoss: true},
  {plant: 'S03', lab: 'scenarios/snapshots', checks: ['snapshots-valid'], powerLoss: true},
  {plant: 'S07', lab: 'snapshots', checks: ['same-state']},
  {plant: 'M04', lab: 'scenarios/wiped-node', checks: ['leader-has-committed', 'no-lost-write']},
  {plant: 'T03', lab: 'scenarios/newborn', checks: ['acknowledged-on-quorum', 'damage-refused']},
  {plant: 'K02', lab: 'scenarios/two-failovers', checks: ['logs-match', 'one-record-per-offset']},
  {plant: 'K03', lab: 'scenarios/repeated-writes', checks: ['no-duplicate']},
  {plant: 'K05', lab: 'scenarios/lonely-leader', checks: ['no-lost-write']},
  {plant: 'K08', lab: 'scenarios/lonely-coordinator', checks: ['group-offsets-kept']},
  {plant: 'K31', lab: 'recovery', checks: ['all-read-back']},
  {plant: 'K32', lab: 'recovery', checks: ['order-kept']},
  {plant: 'K33', lab: 'recovery', checks: ['nothing-skipped']},
  {plant: 'K37', lab: 'recovery', checks: ['real-time-order']},
  {plant: 'K38', lab: 'compaction', checks: ['newest-value-stays']},
  {plant: 'K39', lab: 'scenarios/transactions', checks: ['no-uncommitted-read']},
  {plant: 'K40', lab: 'scenarios/transactions', checks: ['transactions-atomic', 'no-aborted-read']},
  {plant: 'K41', lab: 'scenarios/transactions', checks: ['no-transaction-hangs']},
  {plant: 'K42', lab: 'scenarios/transactions', checks: ['transactions-atomic']},
  {plant: 'K43', lab: 'scenarios/transactions', checks: ['group-offsets-kept']},
]

/** Where each harmless change must pass: all nodes are killed, and all are checked. */
export const CONTROL: Place = {lab: 'recovery', step: 'kill-all'}

/** Each location once. Where a bug is tested, the broker without it must pass. */
export function placesOf(rows: readonly Place[]): Place[] {
  const places = new Map<string, Place>()
  for (const {lab, step, powerLoss} of rows)
    places.set(`${lab} ${step ?? ''} ${powerLoss ?? ''}`, {
      lab,
      ...(step === undefined ? {} : {step}),
      ...(powerLoss ? {powerLoss} : {}),
    })
  return [...places.values()]
}
