import type {NodeId, Term} from '../../../base/ids.ts'
import {distinct} from '../../../base/lists.ts'
import type {Evidence, PushedChange} from '../../../checks/evidence.ts'

interface Leader {
  node: NodeId
  term?: Term
}

/**
 * The newest leader, at this time, of the log that holds the data of `group`. Undefined if the evidence does not show
 * which log that is, or who led it.
 */
export function leaderAt(
  {changes, readings}: Pick<Evidence, 'changes' | 'readings'>,
  group: unknown,
  atMs: number,
): Leader | undefined {
  const own = changes.filter(change => change.group === group)
  if (own.length > 0) return lastElected(own, atMs)
  const listed = readings.flatMap(({live, monotonicMs}) => {
    const partition = live?.partitions.find(one => `${one.topic}/${one.partition}` === group)
    return partition ? {node: partition.leader, seenAtMs: monotonicMs} : []
  })
  if (listed.length === 0)
    return distinct(changes.map(change => change.group)).length === 1 ? lastElected(changes, atMs) : undefined
  const node = listed.findLast(({seenAtMs}) => seenAtMs <= atMs)?.node
  return node !== undefined && node > 0 ? {node} : undefined
}

function lastElected(changes: readonly PushedChange[], atMs: number): Leader | undefined {
  const leading = changes.filter(change => change.role === 'leader' && change.atMs <= atMs)
  const [newest] = leading.sort((a, b) => b.term - a.term)
  return newest && {node: newest.node, term: newest.term}
}
