import type {CrashCommand} from '../base/contracts/crash-search.ts'
import type {RecoveryMatch} from '../base/contracts/node-recovery.ts'
import type {Removed} from '../base/contracts/power-loss.ts'
import type {HardStateFound} from '../checks/evidence.ts'
import type {DataLoss, Result, Verdict} from '../checks/verdict.ts'

/** One check as it was judged, with its place in the run: `3.2`. */
export interface NumberedVerdict extends Verdict {
  number: string
}

export interface StepReport {
  number: number
  /** The lab's stable name for the step, if it gave one. */
  id?: string
  title: string
  result: Result
  /** When it began: milliseconds on the run's time axis, as in history.jsonl. */
  atMs?: number
  tookMs: number
  /** Shown after the step's result: `election 158 ms, writes blocked 190 ms`. */
  note: string
  /** Present if its fault came at another moment than it intended. */
  missed?: string
  /** It has injected rapid faults. */
  hasRapidFaults?: true
  /** `nemesis` has injected faults in it or before it. */
  followsRandomFaults?: true
  checks: NumberedVerdict[]
  loss?: DataLoss
  /** What each power loss of the step removed, by node. */
  powerLosses?: Removed[]
  impact?: Impact
  advice?: Advice
}

/** Before (disk) and after (node) of one node's HardState. */
export interface BeforeAfter {
  node: number
  /** The metadata group, unless the recovery of another log has failed. Older reports do not name it. */
  group?: string
  before?: Pick<HardStateFound, 'term' | 'vote' | 'voteId' | 'commit' | 'file' | 'at' | 'bytes'>
  after?: {term: number; vote?: number; commit?: number}
  /** Absent: there was nothing to compare. */
  match?: RecoveryMatch
}

export interface LoadReport {
  topic: string
  /** The requested writes per second. */
  rate: number
  /** The writes per second that were sent, from the first to the last. */
  sentPerSecond?: number
  sent: number
  acknowledged: number
  failed: number
  undecided: number
  readBack: number
}

export interface ClusterReport {
  scratch: boolean
  name: string
  nodes: number
  /** How many of the nodes are separate controllers. */
  controllers?: number
  engine: string
  release?: string
  /** The settings in force that are not defaults, or that affect durability. Secrets are redacted. */
  settings?: Record<string, string>
  /** The flags, variables and configuration lines that an external engine has made of chronik's own settings. */
  derived?: string[]
  /** The names in `settings` whose values only the clusters of the crash search had. */
  searchOnly?: string[]
  /** One sentence for each setting that is known to be unsafe. */
  warnings?: string[]
  /** What became of the user's settings. */
  notes?: string[]
  /** The service under test: its command, and its number of instances. */
  program?: {command: string; instances: number; inputs?: string[]; outputs?: string[]}
  /** The commands that were crashed instead of a cluster. */
  command?: Partial<Pick<CrashCommand, 'setup' | 'run' | 'check'>> & {adapter?: string}
  /** For `verify from`: the directories that were checked instead of a cluster. */
  directories?: {before: string; after: string}
}

export type GivenSettings = Pick<ClusterReport, 'settings' | 'derived' | 'searchOnly'>

/** What a step has cost the clients: one row of the report's table of incidents. */
export interface Impact {
  acknowledged: number
  /** Absent: the records could not be read back. */
  lost?: number
  offsetLost?: boolean
  /** The longest time without an acknowledgement. Absent: writes did not resume. */
  unavailableMs?: number
}

/** Changes that may prevent a loss, and what happened when the incident was run with them. */
export interface Advice {
  changes: string[]
  /** The same changes in the syntax of the file of `--config`. */
  edits?: string[]
  /** Where to make them, and what else an existing cluster needs. */
  instructions?: string[]
  result: 'prevented' | 'not prevented' | 'untested'
  /** `0 of 212 lost`, or why it is untested. */
  detail: string
  /** The folder of that run, relative to this one. */
  run?: string
}
