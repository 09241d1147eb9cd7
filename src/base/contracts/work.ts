// The list of work that a pass requires. docs/internals/required-work.md says what each command enters.

/**
 * `state`: a crash state. `error`: an injected error. `trace`: a traced run. `event`: one of Raft's events. `fault`: a
 * type of fault that `explore` draws. `comparison` and `difference`: of states, in `verify restart`.
 */
export type WorkKind =
  | 'check'
  | 'claim'
  | 'suite'
  | 'run'
  | 'trace'
  | 'state'
  | 'error'
  | 'event'
  | 'fault'
  | 'comparison'
  | 'difference'

/** Why an item has no verdict. Every item is entered as `out of time`. */
export const OPEN_REASONS = [
  'out of time',
  'other shard',
  'not reached',
  'inexact trace',
  'no verdict',
  'no report',
  'not tested',
  'after a failure',
] as const
export type OpenReason = (typeof OPEN_REASONS)[number]

/** Only the verdict of a check gives `pass` or `fail`. `not applicable` follows from the program, never from chance. */
export type Ending =
  | {result: 'pass' | 'fail'}
  | {result: 'not applicable'; detail?: string}
  | {result: 'open'; reason: OpenReason; detail?: string}

export const OUT_OF_TIME: Ending = {result: 'open', reason: 'out of time'}

export type WorkItem = Ending & {
  kind: WorkKind
  /** A site, a script, an event, a suite, or the title of a check. */
  name: string
  /** How many equal items it stands for. Default: one. */
  count?: number
  /** Without it, a run shows too little to be called partial, so no flag lets it stay open. */
  isEssential?: true
}

export type OpenItem = Extract<WorkItem, {result: 'open'}>
