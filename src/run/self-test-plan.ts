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
  {plant: 'R01', lab: 'scenarios/votes', checks: ['D5', 'L1'], powerLoss: true},
  {plant: 'R04', lab: 'recovery', step: 'kill-all', checks: ['D8', 'L2']},
  {plant: 'R06', lab: 'scenarios/slow-followers', checks: ['D7', 'H1'], powerLoss: true},
  // Responses wait until the leader has applied the entry, and it applies only what it has synced. So clients see no
  // early commit (H1), but another node does.
  {plant: 'R07', lab: 'scenarios/slow-leader', checks: ['D7', 'H1'], powerLoss: true},
  {plant: 'R08', lab: 'scenarios/overwritten', checks: ['L6']},
  {plant: 'R14', lab: 'scenarios/deaf-leader', checks: ['L8', 'H10']},
  {plant: 'R15', lab: 'scenarios/clock-back', checks: ['H10']},
  {plant: 'R18', lab: 'scenarios/votes', checks: ['D5'], powerLoss: true},
  {plant: 'R33', lab: 'scenarios/older-log', checks: ['L5']},
  {plant: 'R34', lab: 'scenarios/overwritten', checks: ['L6']},
  {plant: 'W01', lab: 'recovery', step: 'kill-all', checks: ['D8', 'D2']},
  {plant: 'W02', lab: 'scenarios/flipped-bit', checks: ['P2', 'D1']},
  {plant: 'W03', lab: 'scenarios/flipped-bit', checks: ['P2', 'D3']},
  {plant: 'W04', lab: 'wal', step: 'torn-write', checks: ['D1', 'D7']},
  {plant: 'W05', lab: 'scenarios/torn-ends', checks: ['L8']},
  {plant: 'W06', lab: 'scenarios/overwritten', checks: ['D8', 'D8e', 'L5']},
  {plant: 'W08', lab: 'wal', step: 'kill-all', checks: ['D3', 'D7'], powerLoss: true},
  {plant: 'W09', lab: 'scenarios/failed-sync', checks: ['D7'], powerLoss: true},
  {plant: 'W10', lab: 'scenarios/full-for-a-while', checks: ['D1']},
  {plant: 'W12', lab: 'wal', step: 'kill-all', checks: ['D3', 'D8', 'D8e']},
  {plant: 'W16', lab: 'wal', step: 'kill-all', checks: ['D7', 'H1']},
  {plant: 'W17', lab: 'recovery', step: 'kill-all', checks: ['D8', 'L3']},
  {plant: 'W20', lab: 'wal', step: 'kill-all', checks: ['D7'], powerLoss: true},
  {plant: 'W21', lab: 'scenarios/recovered-not-synced', checks: ['D7', 'L5'], powerLoss: true},
  {plant: 'W24', lab: 'scenarios/rotations', checks: ['D3', 'D7'], powerLoss: true},
  {plant: 'W31', lab: 'recovery', step: 'kill-all', checks: ['D2']},
  {plant: 'S01', lab: 'scenarios/snapshots', checks: ['D6']},
  {plant: 'S02', lab: 'scenarios/snapshots', checks: ['D6'], powerLoss: true},
  {plant: 'S03', lab: 'scenarios/snapshots', checks: ['D6'], powerLoss: true},
  {plant: 'S07', lab: 'snapshots', checks: ['L4']},
  {plant: 'M04', lab: 'scenarios/wiped-node', checks: ['L5', 'H1']},
  {plant: 'T03', lab: 'scenarios/newborn', checks: ['D7', 'P2']},
  {plant: 'K02', lab: 'scenarios/two-failovers', checks: ['L6', 'H3']},
  {plant: 'K03', lab: 'scenarios/repeated-writes', checks: ['H4']},
  {plant: 'K05', lab: 'scenarios/lonely-leader', checks: ['H1']},
  {plant: 'K08', lab: 'scenarios/lonely-coordinator', checks: ['H11']},
  {plant: 'K31', lab: 'recovery', checks: ['H2']},
  {plant: 'K32', lab: 'recovery', checks: ['H5']},
  {plant: 'K33', lab: 'recovery', checks: ['H6']},
  {plant: 'K37', lab: 'recovery', checks: ['H10']},
  {plant: 'K38', lab: 'compaction', checks: ['H12']},
  {plant: 'K39', lab: 'scenarios/transactions', checks: ['H9']},
  {plant: 'K40', lab: 'scenarios/transactions', checks: ['H13', 'H8']},
  {plant: 'K41', lab: 'scenarios/transactions', checks: ['H14']},
  {plant: 'K42', lab: 'scenarios/transactions', checks: ['H13']},
  {plant: 'K43', lab: 'scenarios/transactions', checks: ['H11']},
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
