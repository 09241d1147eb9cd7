import type net from 'node:net'
import type {ClusterSnapshot} from '../../base/contracts/supervisor-protocol.ts'

/** A client with more unread bytes than this gets no newer snapshot until it has read them. */
const BYTES_WAITING_MAX = 1024 * 1024
/** Under load, nodes report changes hundreds of times a second, and a snapshot has all groups of all nodes. */
const POLL_MS = 20
/** While only logs grow, the next snapshot follows after this long, plus a millisecond for each replica in it. */
const PROGRESS_MS = {least: 100, most: 2_000}

/**
 * Sends snapshots to a client, throttled and no faster than it reads. Each supersedes the previous one, so intermediate
 * states are skipped.
 */
export function newestState(
  socket: Pick<net.Socket, 'once' | 'writableLength'>,
  state: {now(): ClusterSnapshot; report(snapshot: ClusterSnapshot): void},
): () => void {
  let waits = false
  let whenDue: NodeJS.Timeout | undefined
  let lookedAtMs = Number.NEGATIVE_INFINITY
  let reported = {atMs: Number.NEGATIVE_INFINITY, outline: ''}
  const later = (): void => {
    waits = false
    look()
  }
  const look = (): void => {
    if (waits) return
    waits = true
    if (socket.writableLength > BYTES_WAITING_MAX) {
      socket.once('drain', later)
      return
    }
    const atMs = performance.now()
    if (atMs < lookedAtMs + POLL_MS) {
      setTimeout(later, Math.ceil(lookedAtMs + POLL_MS - atMs)).unref()
      return
    }
    lookedAtMs = atMs
    const snapshot = state.now()
    const outline = outlineOf(snapshot)
    const leftMs = outline === reported.outline ? reported.atMs + progressMs(snapshot) - atMs : 0
    waits = false
    clearTimeout(whenDue)
    if (leftMs > 0) {
      whenDue = setTimeout(look, Math.ceil(leftMs)).unref()
      return
    }
    reported = {atMs, outline}
    state.report(snapshot)
  }
  return look
}

/** The parts whose changes are sent without delay: running nodes, leaders and faults. */
function outlineOf({nodes, faults, health, heldBy}: ClusterSnapshot): string {
  const each = nodes.map(n => [n.id, n.state, n.sinceWallMs, n.live?.incarnation, n.role, n.term, n.serving])
  return JSON.stringify([each, faults, health, heldBy])
}

function progressMs({nodes}: ClusterSnapshot): number {
  const replicas = nodes.reduce((sum, n) => sum + (n.live?.groups.length ?? 0), 0)
  return Math.min(PROGRESS_MS.most, PROGRESS_MS.least + replicas)
}
