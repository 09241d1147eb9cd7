// Requests to a leader that cannot reach its followers.
import {setTimeout} from 'node:timers/promises'
import type {NodeId} from '../../../../../base/ids.ts'
import type {Operation} from '../../../../../checks/evidence.ts'
import {contractOf} from '../../../../../engines/index.ts'
import type {Fetched} from '../../../../../protocol/client/consumer.ts'
import type {CheckedClient} from '../../../../../workloads/clients/checked-client.ts'
import {LOG, type Session, Violated} from '../session.ts'

const WRITERS = 10
const WRITE_GAP_MS = 6

export class WaitingRequests {
  readonly #session: Session
  readonly #node: NodeId
  readonly #withinMs: number
  readonly #reader: CheckedClient
  readonly #writers: CheckedClient[]
  readonly #pending: Promise<unknown>[] = []
  readonly #writes: Operation[] = []
  /** An offset that the node has, because a read beyond its end may be rejected. */
  #from = 0
  #inFlight = 0
  #staleRead: Violated | undefined

  private constructor(session: Session, node: NodeId, withinMs: number) {
    this.#session = session
    this.#node = node
    this.#withinMs = withinMs
    this.#reader = session.cluster.clients.open(node)
    this.#writers = Array.from({length: WRITERS}, () => session.cluster.clients.open(node))
  }

  /** Connects to the node, runs `script`, and waits for its requests. Returns the writes that were not acknowledged. */
  static async at(
    session: Session,
    {node, withinMs}: {node: NodeId; withinMs: number},
    script: (requests: WaitingRequests) => Promise<void>,
  ): Promise<Operation[]> {
    const requests = new WaitingRequests(session, node, withinMs)
    const clients = [requests.#reader, ...requests.#writers]
    try {
      const [first] = await Promise.all(clients.map(client => session.append({client})))
      requests.#from = first.offset ?? 0
      // A leader may measure its lease on the wall clock, which does not skip with its peers' timers.
      await session.skipper.withoutSkipping(() => script(requests))
    } finally {
      await Promise.all(requests.#pending)
      await Promise.all(clients.map(client => client.close()))
    }
    if (requests.#staleRead) throw requests.#staleRead
    return requests.#writes.filter(({result}) => result !== 'ok')
  }

  /** The writes that have no response yet. */
  get waitingWrites(): number {
    return this.#inFlight
  }

  write(): void {
    this.#pending.push(...this.#writers.map(client => this.#append(client)))
  }

  /** A leader may step down before its isolation is confirmed, so each client writes until a write fails. */
  async writeDuring<T>(fault: Promise<T>): Promise<T> {
    let isInjected = false
    const write = async (client: CheckedClient, number: number): Promise<void> => {
      do await setTimeout((number + 1) * WRITE_GAP_MS)
      while ((await this.#append(client)) && !isInjected)
    }
    this.#pending.push(...this.#writers.map(write))
    try {
      return await fault
    } finally {
      isInjected = true
    }
  }

  /** `acknowledged`: the offset of a write that the next leader has acknowledged. */
  read(acknowledged: number): void {
    if (this.#session.cluster.lab.has('repeatable-reads')) this.#pending.push(this.#read(acknowledged))
  }

  async #append(client: CheckedClient): Promise<boolean> {
    this.#inFlight++
    const write = await this.#session.append({client, withinMs: this.#withinMs}).finally(() => this.#inFlight--)
    this.#writes.push(write)
    return write.result === 'ok'
  }

  async #read(acknowledged: number): Promise<void> {
    const {cluster, timeline} = this.#session
    const node = this.#node
    const {history} = timeline
    const hasOffsets = cluster.lab.has('offsets')
    const from = hasOffsets ? this.#from : acknowledged
    const read = history.invoke({process: `reader-n${node}`, do: 'read', ...LOG, from, reassigned: true})
    const fetched = await this.#reader.read(LOG, from, this.#withinMs)
    if ('error' in fetched) return history.ended(read, 'info', fetched.error)
    history.read(read, fetched.records, fetched.highWatermark)
    // A key-value store is linearizable, unless it declares stale reads.
    const {linearizableReads = !hasOffsets} = contractOf(cluster.lab.snapshot()).rules
    const isLinearizable = linearizableReads && !cluster.visibleWithinMs(LOG)
    if (!isLinearizable || !misses(fetched, acknowledged, hasOffsets)) return
    const message = `n${node} was deposed, and served a stale read: it lacks a write that the next leader had acknowledged`
    this.#staleRead = new Violated('wrong-data', message, {nodes: [node]})
  }
}

/** A response may be only the first page. The end of a store is chronik's own, and says nothing about the node. */
export function misses({records, highWatermark, next}: Fetched, offset: number, hasOffsets: boolean): boolean {
  return hasOffsets ? highWatermark <= offset : next > offset && !records.some(record => record.offset === offset)
}
