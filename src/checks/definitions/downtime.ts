import type {NodeId} from '../../base/ids.ts'
import type {EvidenceSet} from '../evidence.ts'

/** A period in which a killed node was certainly down: from its observed exit until the request to start it. */
interface Death {
  node: NodeId
  fromMs: number
  toMs: number
  /** When its next process first responded. */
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
        // The start was not observed, as after `kill --for`, so it may have been immediate.
        return {node, fromMs, toMs: Number.isFinite(backMs) ? fromMs : backMs, backMs}
      }),
    )
}

/** When the node first responded after the incarnation `ended`; Infinity: never. */
function nextIncarnationMs(
  {changes, readings}: Pick<EvidenceSet, 'changes' | 'readings'>,
  node: NodeId,
  ended: string,
  fromMs: number,
): number {
  const reported = changes.find(c => c.node === node && c.atMs > fromMs && c.incarnation !== ended)
  const answered = readings.find(r => r.node === node && r.monotonicMs > fromMs && r.live && r.incarnation !== ended)
  return Math.min(reported?.atMs ?? Number.POSITIVE_INFINITY, answered?.monotonicMs ?? Number.POSITIVE_INFINITY)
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
 * When a quorum returned: when enough nodes were requested to start, and when they had responded. Undefined: the quorum
 * was never lost, or never returned.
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
