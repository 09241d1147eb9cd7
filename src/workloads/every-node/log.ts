// Appends to a partition through every node, and reads it from every node that may lead.

import type {LogAddress} from '../../base/contracts/log-client.ts'
import type {NodeId, Offset} from '../../base/ids.ts'
import {Appender} from '../appender.ts'
import type {LogDriver} from '../clients/driver.ts'
import {type NodeFetcher, OneNodeReader} from '../clients/node-reader.ts'
import type {Recorder} from '../recorder.ts'
import {type EveryNode, NodeClients, sendToEveryNode} from './pace.ts'

const WRITERS_MAX = 32
const READ_MS = 2_000

export interface EveryNodeLogContext {
  history: Recorder
  log: LogAddress
  /** The first offset of the workload. */
  from: Offset
  /** Returns a value that no other record has. */
  nextValue(): string
  /** Its clients are given only this node's address. */
  driverOf(node: NodeId): LogDriver
  /** Absent: the broker has no log, so that a read would consume its messages. */
  fetcherOf?(node: NodeId, name: string): NodeFetcher
}

export class EveryNodeLog {
  readonly #context: EveryNodeLogContext
  readonly #drivers = new Map<NodeId, LogDriver>()
  readonly #fetchers: NodeFetcher[] = []
  readonly #writers = new NodeClients(WRITERS_MAX, (node, number) => this.#openWriter(node, number))
  readonly #readers = new NodeClients(1, node => this.#openReader(node))
  #copiesRead = 0

  constructor(context: EveryNodeLogContext) {
    this.#context = context
  }

  run(target: EveryNode, stop: AbortSignal): Promise<void> {
    const write = (node: NodeId, onAcknowledged: () => void): Promise<void> =>
      this.#writers.use(node, async writer => {
        await writer.connect()
        const ended = target.writing(node)
        const isAcknowledged = (await writer.append(this.#context.nextValue())) !== undefined
        ended(isAcknowledged)
        if (isAcknowledged) onAcknowledged()
      })
    const read = async (node: NodeId): Promise<void> => {
      if (target.mayLead(node)) await this.#readers.use(node, async reader => reader?.read({withinMs: READ_MS}))
    }
    return sendToEveryNode(target, stop, {read, readNewest: read, write})
  }

  /**
   * Adds a node's own copy of the log to the history, where it must agree with every other read and acknowledgement.
   * The copy may lag, so its end is not recorded.
   */
  async readCopy(node: NodeId): Promise<void> {
    const {history, log, fetcherOf} = this.#context
    const process = `copy-${++this.#copiesRead}-of-n${node}`
    const fetcher = fetcherOf?.(node, process)
    if (!fetcher) return
    let end = Number.POSITIVE_INFINITY
    for (let from = this.#context.from; from < end; ) {
      const operation = history.invoke({process, do: 'read', ...log, from})
      const response = await fetcher.read(log, from, READ_MS)
      if ('error' in response) history.ended(operation, 'info', response.error)
      else history.read(operation, response.records, undefined)
      if ('error' in response || response.next <= from) break
      end = Math.min(end, response.highWatermark)
      from = response.next
    }
    await fetcher.close()
  }

  async close(): Promise<void> {
    const drivers = [...this.#drivers.values()]
    await Promise.all([...drivers.map(driver => driver.closeAll()), ...this.#fetchers.map(fetcher => fetcher.close())])
  }

  #openWriter(node: NodeId, number: number): Appender {
    const {driverOf, history, log} = this.#context
    const driver = this.#drivers.get(node) ?? driverOf(node)
    this.#drivers.set(node, driver)
    return new Appender(driver, history, {name: `writer-n${node}-${number}`, kind: 'plain', acks: -1, ...log})
  }

  #openReader(node: NodeId): OneNodeReader | undefined {
    const {fetcherOf, from, history, log} = this.#context
    const process = `reader-n${node}`
    const fetcher = fetcherOf?.(node, process)
    if (!fetcher) return undefined
    this.#fetchers.push(fetcher)
    return new OneNodeReader(fetcher, history, {process, node, ...log}, from)
  }
}
