import {ChronikError, EXIT} from '../../base/errors.ts'
import {oneLine} from '../../base/one-line.ts'
import type {Fact, Started} from '../../contracts/fact.ts'
import type {RecoveryReport} from '../../contracts/node-state.ts'
import type {HardStateFound} from '../../inspect/reading.ts'
import type {NodeHandle} from './node-handle.ts'

/** A node that did not come up: when, how, and what it printed last. */
export function diedStarting(n: NodeHandle, {code, message: why}: {code: string; message: string}): ChronikError {
  const said = n
    .lastLines(n.command ? 8 : 3)
    .map(line => oneLine(line).slice(0, 300))
    .join('\n  ')
  const how = n.state === 'CRASHED' && n.detail ? n.detail : why
  const command = n.command ? `\nCommand: ${oneLine(n.command)}` : ''
  const reason = how === why ? '' : ` (${why})`
  const what =
    code === 'CHRONIK_NODE_SILENT'
      ? `did not start: ${why.replace(/\.$/, '')}`
      : `CRASHED after ${Math.round(n.endedAfterMs)} ms: ${how}${reason}`
  return new ChronikError(
    'CHRONIK_NODE_FAILED',
    EXIT.environment,
    `n${n.config.node} ${what}. Its last lines (node${n.config.node}.log@${n.logFrom}):\n  ${said || '(none)'}${command}`,
    code === 'CHRONIK_REFUSED' ? {next: `chronik repair ${n.config.node}`} : {},
  )
}

/** How far a node that was started is, and what it recovered beside what the second reader saw on its disk before. */
export function startedFact(
  n: NodeHandle,
  group: string,
  seen: {
    /** How the waiting for it ended; undefined: it is not caught up yet. */
    end: 'caught up' | 'gone' | 'refused' | 'no quorum' | undefined
    upMs: number
    afterMs: number
    onDisk: HardStateFound | undefined
  },
): Fact {
  const {end, upMs, afterMs, onDisk} = seen
  const state = n.group(group)
  const recovered: Partial<RecoveryReport> | undefined = state?.recovery ?? n.told()?.hardState
  return {
    fact: 'started',
    node: n.config.node,
    upMs,
    is: howItIs(),
    recovered: recovered && {term: recovered.term, vote: recovered.vote, commit: recovered.commit},
    onDisk: onDisk && {term: onDisk.term, vote: onDisk.vote, commit: onDisk.commit, file: onDisk.file, at: onDisk.at},
  }

  function howItIs(): Started['is'] {
    if (end === 'gone') return {now: 'gone', state: n.state, why: n.detail}
    if (n.otherDisk) return {now: 'another disk'}
    if (n.state === 'refused') return {now: 'refused', why: n.detail}
    const {role, term} = state ?? {}
    return {now: 'up', role, term, afterMs, caughtUp: end === 'caught up', noQuorum: end === 'no quorum'}
  }
}
