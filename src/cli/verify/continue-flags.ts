import type {Continuation} from '../../base/contracts/crash-search.ts'
import {UsageError} from '../../base/errors.ts'
import {continuationOf} from '../../run/continuation.ts'
import {CRASH_POINTS} from '../../run/suites.ts'
import type {VerifyFlags} from './flags.ts'

/** The earlier runs that `--continue` names. Throws if the flag is given for anything but one crash search. */
export function continuationFor(flags: VerifyFlags, {isOneSearch}: {isOneSearch: boolean}): Continuation | undefined {
  const {continue: word, 'or-start': orStart, out} = flags
  if (word === undefined && orStart) throw new UsageError('--or-start requires --continue.')
  if (word === undefined) return undefined
  if (!isOneSearch) throw new UsageError(`--continue is for one run of verify ${CRASH_POINTS}, on one engine.`)
  return continuationOf(word, {orStart, out})
}
