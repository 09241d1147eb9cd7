import type {NodeId} from '../ids.ts'

export type FaultKind = 'kill' | 'stop' | 'pause' | 'partition' | 'link' | 'clock' | 'disk'

/** One direction between two nodes. */
export type DirectedLink = [from: NodeId, to: NodeId]

/** A fault that is not healed yet. */
export interface FaultView {
  /** `f` and the number of its event in the journal. */
  name: string
  kind: FaultKind
  /** For display: `n1 | n2 n3, both ways`. */
  what: string
  /** The nodes that it affects; `heal NODES` finds it by them. */
  nodes: NodeId[]
  /** The requester. */
  by: string
  sinceWallMs: number
  /** When it expires. */
  endsWallMs?: number
  /** `asked`: injected, but not confirmed yet. */
  state: 'asked' | 'in force' | 'not seen'
  /** The evidence that it works. */
  proof?: string
  /** It has no effect, because a connection bypasses the proxy. */
  bypassed?: true
  /** As in `LinkView`, for the links of a network fault. */
  udp?: string[]
  /** The number of file operations that a disk fault of an external broker has failed, shortened, delayed or held. */
  fired?: number
}

/** The current state of a link; `clients` stands for all clients of that node. */
export interface LinkView {
  from: NodeId | 'clients'
  to: NodeId
  /**
   * `passes`: a probe got a response. `cut`: the proxy dropped it. `down`: the target does not listen. `silent`: no
   * response, for an unknown reason.
   */
  seen: 'passes' | 'cut' | 'down' | 'silent'
  /** A connection does not go through the proxy, so no fault affects it. */
  bypassed?: true
  /** With `bypassed`: the port, and how to send its traffic through the proxy. */
  bypass?: string
  /** The ports on which `to` receives UDP, which no fault affects: their names, or else their numbers. */
  udp?: string[]
  /** The round-trip time of the probe (ms). */
  ms?: number
  /** The faults that affect this link. */
  faults: string[]
}

/** The bytes that have passed, in both directions, on the connections that one node has opened to another. */
export interface LinkTraffic {
  from: NodeId
  to: NodeId
  bytes: number
}

export function udpPortsOf(views: ReadonlyArray<{udp?: string[]}>): string[] {
  return [...new Set(views.flatMap(({udp}) => udp ?? []))]
}

/** Undefined without such ports. */
export function udpNotice(views: ReadonlyArray<{udp?: string[]}>): string | undefined {
  const ports = udpPortsOf(views)
  return ports.length === 0
    ? undefined
    : `UDP on the ${ports.length === 1 ? 'port' : 'ports'} ${ports.join(', ')} is not affected`
}
