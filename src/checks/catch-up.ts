import {progressOf} from '../base/contracts/catch-up.ts'
import type {GroupState} from '../base/contracts/node-state.ts'
import {hasCommitIndex} from '../base/contracts/reported-indexes.ts'
import type {NodeReading} from '../base/contracts/supervisor-protocol.ts'
import type {NodeId} from '../base/ids.ts'
import {anomaly, type FactsOf, type KnownAnomaly} from './anomalies/index.ts'
import {addressOf} from './replicas.ts'

interface Since {
  atMs: number
  /** Absent: the wait has followed no particular event. */
  event?: FactsOf<'not-caught-up'>['stuckSince']
}

/** The anomaly of a node that was awaited in vain, with the group in which it is furthest behind. */
export function notCaughtUp(node: NodeId, readings: readonly NodeReading[], {atMs, event}: Since): KnownAnomaly {
  const groupsOf = ({live}: NodeReading): GroupState[] => live?.groups.filter(hasCommitIndex) ?? []
  const recent = readings.filter(({live, monotonicMs}) => live && monotonicMs >= atMs)
  const newest = [...new Map(recent.map(reading => [reading.node, reading])).values()]
  const [worst] = newest
    .filter(reading => reading.node === node)
    .flatMap(groupsOf)
    .map(own => {
      const replicas = newest.flatMap(groupsOf).filter(other => addressOf(other) === addressOf(own))
      return {address: addressOf(own), index: progressOf(own), commit: Math.max(...replicas.map(one => one.commit))}
    })
    .sort((a, b) => b.commit - b.index - (a.commit - a.index))
  if (!worst || worst.index >= worst.commit) return anomaly('not-caught-up', {nodes: [node], atMs}, {})
  const {address, index, commit} = worst
  const seen = recent
    .filter(reading => reading.node === node)
    .flatMap(groupsOf)
    .filter(one => addressOf(one) === address)
  const isStuck = seen.length > 1 && seen.every(one => progressOf(one) === index)
  return anomaly('not-caught-up', {nodes: [node], atMs}, {index, commit, stuckSince: isStuck ? event : undefined})
}
