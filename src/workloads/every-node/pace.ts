// The other workloads wait for each response, so an isolated leader soon blocks all their clients. These requests do
// not wait for earlier ones. They keep the logs of old and new leaders growing at the same time.
import type {NodeId} from '../../base/ids.ts'
import {after} from '../after.ts'

/** A node that probably does not lead gets only every so many requests, in case it has been elected meanwhile. */
const OTHER_NODES_EVERY = 4

/** Where requests go, and how often. */
export interface EveryNode {
  /** The running nodes that serve clients. */
  nodes(): NodeId[]
  /** May this node believe that it leads? */
  mayLead(node: NodeId): boolean
  /** The leader that is being deposed, if any. It is read right after each write that another node acknowledges. */
  oldLeader(): NodeId | undefined
  /** The time between two requests of one kind to such a node. */
  everyMs(): number
  /** How many writes this node gets each time. It may be none. */
  writesAtOnce(node: NodeId): number
  /** Called as a write is sent through this node. The function that it returns is called with the outcome. */
  writing(node: NodeId): (isAcknowledged: boolean) => void
}

/** Each makes one request through a node. */
export interface Requests {
  read(node: NodeId): Promise<void>
  /** Reads what the latest acknowledged write has written. */
  readNewest(node: NodeId): Promise<void>
  /** Calls `onAcknowledged` as soon as the write is. */
  write(node: NodeId, onAcknowledged: () => void): Promise<void>
}

/** Sends requests at the pace of `target` until `stop` is aborted, and then waits for the calls in flight. */
export async function sendToEveryNode(target: EveryNode, stop: AbortSignal, requests: Requests): Promise<void> {
  const inFlight = new Set<Promise<unknown>>()
  const errors: unknown[] = []
  const track = (request: Promise<void>): void => {
    const sent: Promise<unknown> = request.catch(error => errors.push(error)).finally(() => inFlight.delete(sent))
    inFlight.add(sent)
  }
  const readOldLeader = (): void => {
    const node = target.oldLeader()
    if (node !== undefined && !stop.aborted) track(requests.readNewest(node))
  }
  for (let tick = 0; !stop.aborted && errors.length === 0; tick++) {
    for (const node of target.nodes()) {
      if (tick % OTHER_NODES_EVERY !== 0 && !target.mayLead(node)) continue
      if (target.oldLeader() === undefined) track(requests.read(node))
      for (let left = target.writesAtOnce(node); left > 0; left--) track(requests.write(node, readOldLeader))
    }
    await after(target.everyMs(), stop)
  }
  await Promise.all(inFlight)
  if (errors.length > 0) throw errors[0]
}

/** The clients of each node. A client makes one call at a time, so further ones are opened while all are busy. */
export class NodeClients<Client> {
  readonly #sizeMax: number
  readonly #open: (node: NodeId, number: number) => Client
  readonly #byNode = new Map<NodeId, {opened: number; idle: Client[]}>()

  constructor(sizeMax: number, open: (node: NodeId, number: number) => Client) {
    this.#sizeMax = sizeMax
    this.#open = open
  }

  /** Runs `call` with an idle client of the node. If all are busy and no more may be opened, it does nothing. */
  async use(node: NodeId, call: (client: Client) => Promise<unknown>): Promise<void> {
    const clients = this.#byNode.get(node) ?? {opened: 0, idle: []}
    this.#byNode.set(node, clients)
    if (clients.idle.length === 0 && clients.opened >= this.#sizeMax) return
    const client = clients.idle.pop() ?? this.#open(node, clients.opened++)
    await call(client)
    clients.idle.push(client)
  }
}
