import type {LogAddress} from '../../base/contracts/log-client.ts'
import type {NodeId, Offset} from '../../base/ids.ts'
import {type Access, clientPorts} from '../../base/io/node/client-ports.ts'
import type {Address} from '../../base/io/ports.ts'
import {KafkaConnection} from '../../protocol/client/connection.ts'
import {type Fetched, fetchOver} from '../../protocol/client/consumer.ts'
import type {Recorder} from '../recorder.ts'

/** Sends reads to a single node. */
export interface NodeFetcher {
  read(log: LogAddress, from: Offset, withinMs: number): Promise<Fetched | {error: string}>
  close(): unknown
}

/** Uses one connection, because kafkajs would look for the leader by itself. */
export function kafkaNodeFetcher(access: Access, to: Address, name: string): NodeFetcher {
  const connection = new KafkaConnection(clientPorts(access), to, `chronik-verify-${name}`)
  return {
    read: ({partition, topic}, from, withinMs) => fetchOver(connection, topic, partition, from, {withinMs, waitMs: 0}),
    close: () => connection.close(),
  }
}

/** What each of a reader's operations records about it. */
type Reader = LogAddress & {process: string; node?: NodeId}

/** Reads one partition from one node, whether it leads or not. */
export class OneNodeReader {
  readonly #fetcher: NodeFetcher
  readonly #history: Recorder
  readonly #at: Reader
  #from: Offset

  constructor(fetcher: NodeFetcher, history: Recorder, at: Reader, from: Offset) {
    this.#fetcher = fetcher
    this.#history = history
    this.#at = at
    this.#from = from
  }

  async read({withinMs}: {withinMs: number}): Promise<string> {
    const from = this.#from
    const operation = this.#history.invoke({...this.#at, do: 'read', from})
    const response = await this.#fetcher.read(this.#at, from, withinMs)
    if ('error' in response) {
      this.#history.ended(operation, 'info', response.error)
      return response.error
    }
    this.#history.read(operation, response.records, response.highWatermark)
    this.#from = (response.records.at(-1)?.offset ?? from - 1) + 1
    // Labs recognize a successful read by this text.
    return `high watermark ${response.highWatermark}`
  }

  close(): void {
    this.#fetcher.close()
  }
}
