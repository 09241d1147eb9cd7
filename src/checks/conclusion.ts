// Turns the list of required work into the result and the exit code. No other code decides that a run has passed.

import type {OpenItem, OpenReason, WorkItem} from '../base/contracts/work.ts'
import {EXIT, type ExitCode} from '../base/errors.ts'

/** The user's flags, and how the command has ended. */
export interface Circumstances {
  /** `--for` */
  hasTimeLimit?: boolean
  /** `--shard` */
  isShard?: boolean
  /** `--allow-partial` */
  allowsPartial?: boolean
  /** `--strict` */
  isStrict?: boolean
  /** Something is shown as WARNING. */
  hasWarning?: boolean
  interrupted?: boolean
  /** What has ended the command before its work was done. */
  error?: {exitCode: number}
}

export interface Conclusion {
  result: 'pass' | 'fail' | 'unknown'
  /** The result is unknown, but something has passed, and the flags accept the reason of every open item. */
  isPartial: boolean
  exitCode: ExitCode
  open: OpenItem[]
  /** The number of items that apply, and of those that have a verdict. */
  required: number
  closed: number
}

const WITH_TIME_LIMIT: readonly OpenReason[] = ['out of time', 'not reached']
const IN_SHARD: readonly OpenReason[] = [...WITH_TIME_LIMIT, 'other shard']

/** Exit code 1 means a failed check, or a warning with `--strict`, and nothing else. */
export function conclude(items: readonly WorkItem[], circumstances: Circumstances = {}): Conclusion {
  const {hasTimeLimit, isShard, allowsPartial, isStrict, hasWarning, interrupted, error} = circumstances
  const open = items.filter(item => item.result === 'open')
  const [passed, failed] = (['pass', 'fail'] as const).map(result =>
    totalOf(items.filter(one => one.result === result)),
  )
  const totals = {open, required: passed + failed + totalOf(open), closed: passed + failed}
  const ended = (result: Conclusion['result'], exitCode: number, isPartial = false): Conclusion => ({
    ...totals,
    result,
    isPartial,
    exitCode: interrupted ? EXIT.interrupted : (exitCode as ExitCode),
  })
  if (failed > 0) return ended('fail', EXIT.failed)
  if (error) return ended('unknown', error.exitCode === EXIT.failed ? EXIT.unknown : error.exitCode || EXIT.unknown)
  if (isStrict && hasWarning) return ended('fail', EXIT.failed)
  if (interrupted || passed === 0) return ended('unknown', EXIT.unknown)
  if (open.length === 0) return ended('pass', EXIT.ok)
  const accepted = isShard ? IN_SHARD : hasTimeLimit ? WITH_TIME_LIMIT : []
  const isPartial = open.every(({reason, isEssential}) => accepted.includes(reason) && !isEssential)
  const isOwnPartDone = open.every(({reason}) => reason === 'other shard')
  return ended('unknown', isPartial && (allowsPartial || isOwnPartDone) ? EXIT.ok : EXIT.unknown, isPartial)
}

/** Would `--for` let this item stay open? */
export function isAcceptedWithTimeLimit({reason, isEssential}: OpenItem): boolean {
  return WITH_TIME_LIMIT.includes(reason) && !isEssential
}

export function totalOf(items: readonly WorkItem[]): number {
  return items.reduce((sum, {count = 1}) => sum + count, 0)
}
