import type {NodeId} from '../../base/ids.ts'
import type {EvidenceSet} from '../evidence.ts'

/** How long a node was surely dead by an order: from when it was seen dead until its next process was ordered. */
interface Death {
  node: NodeId
  fromMs: number
  toMs: number
  /** When its next process first answered. */
  backMs: number
}

export function deathsOf(e: Pick<EvidenceSet, 'faults' | 'starts' | 'changes' | 'readings'>): Death[] {
  return e.faults
    .filter(f => f.landed && (f.what === 'kill' || f.what === 'power loss' || f.what === 'stop'))
    .flatMap(f =>
      f.nodes.map((node, i) => {
        const ended = f.ended?.[i] ?? ''
        const fromMs = f.landedAtMs ?? f.atMs
        const start = e.starts.find(s => s.node === node && s.previous === ended)
        if (start) return {node, fromMs, toMs: start.orderedAtMs, backMs: start.readyAtMs ?? start.orderedAtMs}
        const backMs = nextIncarnationMs(e, node, ended, fromMs)
        // Nobody here saw when it was started, as after `kill --for`: it may have been at once.
        return {node, fromMs, toMs: Number.isFinite(backMs) ? fromMs : backMs, backMs}
      }),
    )
}

/** When this node was first heard of again after the life `ended`; Infinity: never. */
function nextIncarnationMs(
  {changes, readings}: Pick<EvidenceSet, 'changes' | 'readings'>,
  node: NodeId,
  ended: string,
  fromMs: number,
): number {
  const told = changes.find(c => c.node === node && c.atMs > fromMs && c.incarnation !== ended)
  const answered = readings.find(r => r.node === node && r.monotonicMs > fromMs && r.live && r.incarnation !== ended)
  return Math.min(told?.atMs ?? Number.POSITIVE_INFINITY, answered?.monotonicMs ?? Number.POSITIVE_INFINITY)
}

/** The periods in which so many of these nodes were dead that the others were not a quorum. */
export function withoutQuorum(
  deaths: readonly Death[],
  nodes: readonly NodeId[],
  quorum: number,
): Array<{fromMs: number; toMs: number; dead: NodeId[]}> {
  const own = deaths.filter(d => nodes.includes(d.node))
  return own.flatMap(({fromMs}) => {
    const dead = own.filter(d => d.fromMs <= fromMs && fromMs < d.toMs)
    const names = [...new Set(dead.map(d => d.node))].sort((a, b) => a - b)
    return nodes.length - names.length >= quorum
      ? []
      : [{fromMs, toMs: Math.min(...dead.map(d => d.toMs)), dead: names}]
  })
}

/**
 * When there was a quorum again after a death: when enough of the dead nodes were told to start, and when they had
 * answered. Undefined: there always was a quorum, or never again.
 */
export function quorumAgain(
  deaths: readonly Death[],
  nodes: readonly NodeId[],
  quorum: number,
  deathMs: number,
): {orderedMs: number; backMs: number} | undefined {
  const dead = deaths.filter(d => nodes.includes(d.node) && d.fromMs <= deathMs && deathMs < d.backMs)
  const lacking = quorum - (nodes.length - dead.length)
  if (lacking <= 0) return undefined
  const back = dead.filter(d => Number.isFinite(d.toMs)).sort((a, b) => a.backMs - b.backMs)
  const last = back[lacking - 1]
  return last && {orderedMs: last.toMs, backMs: last.backMs}
}
