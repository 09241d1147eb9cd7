import type {Evidence} from '../checks/evidence.ts'

/**
 * The time from `sinceMs` until every partition had acknowledged a write that was sent later; undefined if one has not.
 * If a fault was requested at that time, a write counts only if it was sent after the fault had taken effect.
 */
export function writesBlockedMs(
  {history, faults}: Pick<Evidence, 'history' | 'faults'>,
  {topic, partitions}: {topic: string; partitions: number},
  sinceMs: number,
): number | undefined {
  const sentAfterMs = faults.find(fault => fault.atMs === sinceMs)?.landedAtMs ?? sinceMs
  const first: number[] = Array(partitions).fill(Infinity)
  for (const o of history)
    if (o.do === 'send' && o.result === 'ok' && o.topic === topic && o.invokedAtMs >= sentAfterMs)
      first[o.partition] = Math.min(first[o.partition], o.endedAtMs ?? Infinity)
  const lastMs = Math.max(sinceMs, ...first)
  return lastMs < Infinity ? lastMs - sinceMs : undefined
}
