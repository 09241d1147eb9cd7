/** Where the checks are tested: one step of a suite, or a whole scenario of `labs/trials`. */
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
  {plant: 'R01', lab: 'trials/votes', checks: ['D5', 'L1'], powerLoss: true},
  {plant: 'R04', lab: 'recovery', step: 'kill-all', checks: ['D8', 'L2']},
  {plant: 'R06', lab: 'trials/slow-followers', checks: ['D7', 'H1'], powerLoss: true},
  // Responses wait until the leader has applied the entry, and it applies only what it has synced. So clients see no
  // early commit (H1), but another node does.
  {plant: 'R07', lab: 'trials/slow-leader', checks: ['D7', 'H1'], powerLoss: true},
  {plant: 'R08', lab: 'trials/overwritten', checks: ['L6']},
  {plant: 'R14', lab: 'trials/deaf-leader', checks: ['L8', 'H10']},
  {plant: 'R15', lab: 'trials/clock-back', checks: ['H10']},
  {plant: 'R18', lab: 'trials/votes', checks: ['D5'], powerLoss: true},
  {plant: 'R33', lab: 'trials/older-log', checks: ['L5']},
  {plant: 'R34', lab: 'trials/overwritten', checks: ['L6']},
  {plant: 'W01', lab: 'recovery', step: 'kill-all', checks: ['D8', 'D2']},
  {plant: 'W02', lab: 'trials/flipped-bit', checks: ['P2', 'D1']},
  {plant: 'W03', lab: 'trials/flipped-bit', checks: ['P2', 'D3']},
  {plant: 'W04', lab: 'wal', step: 'torn-write', checks: ['D1', 'D7']},
  {plant: 'W05', lab: 'trials/torn-ends', checks: ['L8']},
  {plant: 'W06', lab: 'trials/overwritten', checks: ['D8', 'D8e', 'L5']},
  {plant: 'W08', lab: 'wal', step: 'kill-all', checks: ['D3', 'D7'], powerLoss: true},
  {plant: 'W09', lab: 'trials/failed-sync', checks: ['D7'], powerLoss: true},
  {plant: 'W10', lab: 'trials/full-for-a-while', checks: ['D1']},
  {plant: 'W12', lab: 'wal', step: 'kill-all', checks: ['D3', 'D8', 'D8e']},
  {plant: 'W16', lab: 'wal', step: 'kill-all', checks: ['D7', 'H1']},
  {plant: 'W17', lab: 'recovery', step: 'kill-all', checks: ['D8', 'L3']},
  {plant: 'W20', lab: 'wal', step: 'kill-all', checks: ['D7'], powerLoss: true},
  {plant: 'W21', lab: 'trials/recovered-not-synced', checks: ['D7', 'L5'], powerLoss: true},
  {plant: 'W24', lab: 'trials/rotations', checks: ['D3', 'D7'], powerLoss: true},
  {plant: 'W31', lab: 'recovery', step: 'kill-all', checks: ['D2']},
  {plant: 'S01', lab: 'trials/snapshots', checks: ['D6']},
  {plant: 'S02', lab: 'trials/snapshots', checks: ['D6'], powerLoss: true},
  {plant: 'S03', lab: 'trials/snapshots', checks: ['D6'], powerLoss: true},
  {plant: 'S07', lab: 'snapshots', checks: ['L4']},
  {plant: 'M04', lab: 'trials/wiped-node', checks: ['L5', 'H1']},
  {plant: 'T03', lab: 'trials/newborn', checks: ['D7', 'P2']},
  {plant: 'K02', lab: 'trials/two-failovers', checks: ['L6', 'H3']},
  {plant: 'K03', lab: 'trials/repeated-writes', checks: ['H4']},
  {plant: 'K05', lab: 'trials/lonely-leader', checks: ['H1']},
  {plant: 'K08', lab: 'trials/lonely-coordinator', checks: ['H11']},
  {plant: 'K31', lab: 'recovery', checks: ['H2']},
  {plant: 'K32', lab: 'recovery', checks: ['H5']},
  {plant: 'K33', lab: 'recovery', checks: ['H6']},
  {plant: 'K37', lab: 'recovery', checks: ['H10']},
  {plant: 'K38', lab: 'compaction', checks: ['H12']},
  {plant: 'K39', lab: 'trials/transactions', checks: ['H9']},
  {plant: 'K40', lab: 'trials/transactions', checks: ['H13', 'H8']},
  {plant: 'K41', lab: 'trials/transactions', checks: ['H14']},
  {plant: 'K42', lab: 'trials/transactions', checks: ['H13']},
  {plant: 'K43', lab: 'trials/transactions', checks: ['H11']},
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
