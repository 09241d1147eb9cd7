// Finds acknowledged writes in a trace. That works only for values that the program stores verbatim.
import type {NodeId} from '../../../base/ids.ts'
import {majorityOf} from '../../../base/majority.ts'
import {type DiskHistory, isChange, type Step} from '../../../disk/power-loss/states/disk-history.ts'
import type {NodeStep, Timeline} from './timeline.ts'

const known = new WeakMap<DiskHistory, Map<string, Step>>()

/** The first write of each value on a node, by its id. The timeline must have ended. */
export function firstWrites(timeline: Timeline, node: NodeId): ReadonlyMap<string, Step> {
  const disk = timeline.disk(node)
  const writes = known.get(disk) ?? firstWritesSoFar(timeline, node)
  known.set(disk, writes)
  return writes
}

/** The same for a timeline that still grows. */
export function firstWritesSoFar(timeline: Timeline, node: NodeId): Map<string, Step> {
  const writes = new Map<string, Step>()
  for (const step of timeline.disk(node).steps) {
    const {data} = step.operation
    if (data && isChange(step)) for (const id of timeline.idsIn(data)) if (!writes.has(id)) writes.set(id, step)
  }
  return writes
}

/** The site at which a node first writes a value. */
export function logSiteOf(timeline: Timeline, node: NodeId): string | undefined {
  const [first] = firstWrites(timeline, node).values()
  return first?.site
}

/** An acknowledgement that came before a majority had the value, with the write that completed that majority. */
export interface EarlyAcknowledgement extends NodeStep {
  atMs: number
  before: 'written' | 'synced'
}

export function earlyAcknowledgements(timeline: Timeline, usualReplicas: number): EarlyAcknowledgement[] {
  const replicas = timeline.replicas ?? usualReplicas
  return timeline.acknowledgements().flatMap(({id, atMs}) => {
    const copies = [...timeline.disks].flatMap(([node, {steps}]) => {
      const step = firstWrites(timeline, node).get(id)
      if (!step) return []
      return {node, step, written: step.operation.endedMs, synced: steps[step.durableAt]?.operation.endedMs ?? Infinity}
    })
    for (const before of ['written', 'synced'] as const) {
      const deciding = copies.toSorted((a, b) => a[before] - b[before])[majorityOf(replicas) - 1]
      if (deciding && deciding[before] > atMs) return {atMs, before, node: deciding.node, step: deciding.step}
    }
    return []
  })
}
