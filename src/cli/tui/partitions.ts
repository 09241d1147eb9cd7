import type {PartitionState} from '../../base/contracts/node-state.ts'
import type {ClusterSnapshot} from '../../base/contracts/supervisor-protocol.ts'
import {isInternalTopic} from '../../base/ids.ts'
import {isCutOff, isRunning} from './focused.ts'

/** The partitions that running nodes report. The leader's view takes precedence. */
export function partitionsOf(shown: ClusterSnapshot): PartitionState[] {
  const found = new Map<string, PartitionState>()
  const running = shown.nodes.filter(isRunning)
  // Without a pre-vote, an isolated node raises its term and knows no leader.
  for (const node of [...running.filter(n => !isCutOff(n)), ...running.filter(isCutOff)]) {
    for (const p of node.live?.partitions ?? []) {
      const key = `${p.topic}/${p.partition}`
      const before = found.get(key)
      if (before && p.leader === 0 && isCutOff(node)) continue
      const better = !before || p.epoch > before.epoch || (p.epoch === before.epoch && p.leader === node.id)
      if (better) found.set(key, p)
    }
  }
  return [...found.values()].sort((a, b) =>
    a.topic === b.topic ? a.partition - b.partition : a.topic < b.topic ? -1 : 1,
  )
}

/** The first partition of a user's topic that has committed records between these snapshots. */
export function writtenPartition(before: ClusterSnapshot, now: ClusterSnapshot): string | undefined {
  const ends = new Map(partitionsOf(before).map(p => [nameOf(p), p.highWatermark]))
  const written = partitionsOf(now).find(
    p => !isInternalTopic(p.topic) && (p.highWatermark ?? 0) > (ends.get(nameOf(p)) ?? Infinity),
  )
  return written && nameOf(written)
}

export function nameOf(p: PartitionState): string {
  return `${p.topic}/${p.partition}`
}

/** The partitions that reject acks=all, because they lack a running leader or enough in-sync replicas. */
export function unwritable(shown: ClusterSnapshot): string[] {
  const up = new Set(shown.nodes.filter(n => n.state === 'up').map(n => n.id))
  const least = shown.settings['min.insync.replicas']
  return partitionsOf(shown)
    .filter(p => !up.has(p.leader) || p.isr.length < Math.min(least, p.replicas.length))
    .map(nameOf)
}

/** Unwritable partitions, then those with a replica that is out of sync or not up, then the others. */
export function troubledFirst(shown: ClusterSnapshot): PartitionState[] {
  const refusing = new Set(unwritable(shown))
  const up = new Set(shown.nodes.filter(n => n.state === 'up').map(n => n.id))
  const rank = (p: PartitionState): number => {
    if (refusing.has(nameOf(p))) return 0
    return p.replicas.every(node => up.has(node) && p.isr.includes(node)) ? 2 : 1
  }
  return partitionsOf(shown).sort((a, b) => rank(a) - rank(b))
}
