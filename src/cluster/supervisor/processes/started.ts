import type {HardStateFound} from '../../../base/contracts/disk-reading.ts'
import type {EngineContract} from '../../../base/contracts/engine.ts'
import type {Fact, Started} from '../../../base/contracts/fact.ts'
import type {NodeFailure} from '../../../base/contracts/supervisor-protocol.ts'
import {ChronikError, EXIT} from '../../../base/errors.ts'
import {oneLine} from '../../../base/one-line.ts'
import {Permissions} from '../../../checks/promise/permissions.ts'
import {matchWithDisk, recoveredStateOf} from '../../../checks/recovered-state.ts'
import {tracerDied} from '../../../disk/tracer/tracer-watch.ts'
import type {NodeHandle} from './node-handle.ts'

/** A node that did not come up: how its process ended, and the error in its output. */
export function diedStarting(n: NodeHandle, reported?: {code: string; message: string}): ChronikError {
  if (n.hasLostTracer) return tracerDied(`n${n.config.node}`)
  const command = n.command ? `\nCommand: ${oneLine(n.command)}` : ''
  return new ChronikError(
    'CHRONIK_NODE_FAILED',
    EXIT.environment,
    `n${n.config.node} ${howStartEnded(n, reported?.message)}.${n.failure ? quotedOutput(n.failure) : ''}${command}`,
    reported?.code === 'CHRONIK_REFUSED' ? {next: `chronik repair ${n.config.node}`, reason: 'refused'} : {},
  )
}

function howStartEnded({state, detail, failure, endedAfterMs}: NodeHandle, reported: string | undefined): string {
  if (failure?.notStarted) return `did not start, so chronik killed it: ${failure.notStarted}`
  const reason = reported === undefined || reported === detail ? '' : ` (${reported})`
  if (state !== 'CRASHED') return `did not start: ${[state, detail].join(' ').trim()}${reason}`
  return `CRASHED after ${Math.round(endedAfterMs)} ms: ${detail}${reason}`
}

/** Follows a sentence about the node. */
export function quotedOutput({output, log}: NodeFailure): string {
  if (output.lines.length === 0) return ' It printed nothing.'
  const place = log ? ` (${log}@${output.at})` : ''
  return ` Its ${output.isError ? 'error' : 'last lines'}${place}:\n  ${output.lines.join('\n  ')}`
}

/** The progress of a started node, and its recovered state next to what its disk held before the start. */
export function startedFact(
  n: NodeHandle,
  contract: EngineContract,
  seen: Pick<Started, 'upMs' | 'diskError'> & {
    /** How the wait ended; undefined: it has not caught up yet. */
    end: 'caught up' | 'gone' | 'refused' | 'no quorum' | undefined
    afterMs: number
    onDisk: HardStateFound | undefined
  },
): Extract<Fact, {fact: 'started'}> {
  const {end, upMs, afterMs, onDisk, diskError} = seen
  const {node} = n.config
  const state = n.group(contract.metadataGroup)
  const {term, ...recovered} = recoveredStateOf(state, n.loggedState()) ?? {}
  const isKnown = term !== undefined
  return {
    fact: 'started',
    node,
    upMs,
    is: progressOf(),
    recovered: isKnown ? {term, vote: recovered.vote, commit: recovered.commit} : undefined,
    onDisk: onDisk && {
      term: onDisk.term,
      vote: onDisk.vote,
      voteId: onDisk.voteId,
      commit: onDisk.commit,
      file: onDisk.file,
      at: onDisk.at,
    },
    match:
      isKnown && onDisk ? matchWithDisk(node, onDisk, {...recovered, term}, Permissions.ofRules(contract)) : undefined,
    diskError,
  }

  function progressOf(): Started['is'] {
    const error = n.failure?.output.isError ? `: ${n.failure.output.lines.join(' ')}` : ''
    if (end === 'gone') return {now: 'gone', state: n.state, why: n.detail && `${n.detail}${error}`}
    if (n.otherDisk) return {now: 'another disk'}
    if (n.state === 'refused') return {now: 'refused', why: n.detail}
    const {role, term} = state ?? {}
    return {now: 'up', role, term, afterMs, caughtUp: end === 'caught up', noQuorum: end === 'no quorum'}
  }
}
