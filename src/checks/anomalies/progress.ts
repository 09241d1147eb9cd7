// The anomalies of a cluster or a node that does not go on.
import type {GroupName, Index, Offset} from '../../base/ids.ts'
import {some} from '../../base/lists.ts'
import {formatDuration} from '../../base/units.ts'
import {nodeWords} from '../words.ts'
import {kind} from './kind.ts'

type Exit = {
  /** Such as `CRASHED (exit 2)`. */
  how: string
  /** The last line of the error that it has printed. */
  error?: string
  /** The innermost functions of its stack, as in `save < compact < main`. */
  callPath?: string
}

type Behind = {
  /** What it has applied, if the engine reports that. */
  index?: Index
  /** What another node has committed. */
  commit?: Index
  /** The index has not changed since this event. */
  stuckSince?: 'the heal' | 'its restart' | 'the wait began'
}

type Writes = {
  /** Which writes were awaited, such as `after healing`. */
  what: string
  acknowledged: number
  wanted: number
  waitedMs: number
  /** The partitions that have acknowledged none. */
  idle?: GroupName[]
}

function behindWords({index, commit, stuckSince}: Behind): string {
  if (index === undefined) return ''
  const others = commit !== undefined && commit > index ? `, and the others have committed ${commit}` : ''
  return `: it ${stuckSince ? `has stayed at index ${index} since ${stuckSince}` : `is at index ${index}`}${others}`
}

export const OF_PROGRESS = {
  exit: kind('crash', ({how, error}: Exit, [node]) => `n${node} ${how}${error === undefined ? '' : `: ${error}`}`),
  'no-leader': kind(
    'timeout',
    ({withinMs}: {withinMs: number}) => `no node becomes the leader within ${formatDuration(withinMs)}`,
  ),
  'late-leader': kind(
    'timeout',
    ({tookMs}: {tookMs: number}, [node]) => `n${node} becomes the leader only after ${formatDuration(tookMs)}`,
  ),
  'no-writes': kind(
    'timeout',
    ({what, acknowledged, wanted, waitedMs, idle}: Writes) =>
      `${idle ? `no write to ${idle.join(' ')} is` : `${acknowledged} of ${wanted} writes are`} acknowledged ${what}, in ${formatDuration(waitedMs)}`,
  ),
  'not-caught-up': kind('timeout', (facts: Behind, [node]) => `n${node} does not catch up${behindWords(facts)}`),
  'stuck-replica': kind(
    'timeout',
    (_: object, nodes) => `${nodeWords(nodes)} ${nodes.length > 1 ? 'catch' : 'catches'} up only after further writes`,
  ),
  'outside-isr': kind(
    'timeout',
    ({partitions}: {partitions: string[]}, [node]) => `n${node} stays outside the ISR of ${some(partitions)}`,
  ),
  'group-not-running': kind('timeout', ({group}: {group: GroupName}, [node]) => `n${node} does not run ${group}`),
  'no-transfer': kind(
    'timeout',
    ({requests}: {requests: number}, [node]) =>
      `n${node} still leads after it has accepted ${requests} requests to hand over`,
  ),
  'hanging-transaction': kind(
    'timeout',
    ({partition, stable, end}: {partition: string; stable?: Offset; end?: Offset}) =>
      `hanging transaction: read_committed consumers of ${partition} are stuck at offset ${stable} of ${end}`,
  ),
}
