// beanstalkd, with an fsync of its binlog after each write. Its files are small, so that a short workload compacts them.
import {connect, type Socket} from 'node:net'
import {type Address, type Delivery, defineEngine, type QueueClient} from 'chronik/engine'

const BINLOG_BYTES = 16_384
/** beanstalkd delivers a reserved job again after this time. */
const TIME_TO_RUN_SECONDS = 2
const CRLF = '\r\n'

/** One connection, with one request in progress at a time. */
class Connection {
  readonly #socket: Socket
  readonly #chunks: AsyncIterator<string>
  #received = ''

  constructor({host, port}: Pick<Address, 'host' | 'port'>) {
    this.#socket = connect({host, port, noDelay: true}).setEncoding('latin1')
    // The next read reports the error.
    this.#socket.on('error', () => {})
    this.#chunks = this.#socket[Symbol.asyncIterator]()
  }

  /** Returns the words of the response, and throws unless the first one is expected. */
  async call(request: string, ...expected: string[]): Promise<string[]> {
    this.#socket.write(request + CRLF)
    while (!this.#received.includes(CRLF)) await this.#receive()
    const line = await this.read(this.#received.indexOf(CRLF))
    const words = line.split(' ')
    if (!expected.includes(words[0])) throw new Error(line)
    return words
  }

  /** Returns the next bytes, and drops the line break after them. */
  async read(bytes: number): Promise<string> {
    while (this.#received.length < bytes + CRLF.length) await this.#receive()
    const text = this.#received.slice(0, bytes)
    this.#received = this.#received.slice(bytes + CRLF.length)
    return text
  }

  close(): void {
    this.#socket.destroy()
  }

  async #receive(): Promise<void> {
    const {done, value} = await this.#chunks.next()
    if (done) throw new Error('the connection is closed')
    this.#received += value
  }
}

function clientOf(connection: Connection): QueueClient {
  let watched = 'default'
  return {
    create: async () => ({redeliveryMs: 1_000 * TIME_TO_RUN_SECONDS, acknowledgementIsFinal: true}),
    async publish({queue, value}) {
      await connection.call(`use ${queue}`, 'USING')
      await connection.call(`put 0 0 ${TIME_TO_RUN_SECONDS} ${value.length}${CRLF}${value}`, 'INSERTED')
    },
    async receive({queue, max}) {
      if (watched !== queue) {
        await connection.call(`watch ${queue}`, 'WATCHING')
        await connection.call(`ignore ${watched}`, 'WATCHING')
        watched = queue
      }
      const deliveries: Delivery[] = []
      while (deliveries.length < max) {
        // `DEADLINE_SOON` does not say that the queue is empty, so it may end only a response that has a job.
        const ends = deliveries.length > 0 ? ['TIMED_OUT', 'DEADLINE_SOON'] : ['TIMED_OUT']
        const [status, receipt, bytes] = await connection.call('reserve-with-timeout 0', 'RESERVED', ...ends)
        if (status !== 'RESERVED') break
        deliveries.push({receipt, value: await connection.read(Number(bytes))})
      }
      return deliveries
    },
    async acknowledge({deliveries}) {
      for (const {receipt} of deliveries) await connection.call(`delete ${receipt}`, 'DELETED')
      return {confirmed: true}
    },
    async reject({deliveries, requeue}) {
      for (const {receipt} of deliveries) {
        if (requeue) await connection.call(`release ${receipt} 0 0`, 'RELEASED')
        else await connection.call(`delete ${receipt}`, 'DELETED')
      }
    },
    close: () => connection.close(),
  }
}

export default defineEngine({
  maxNodes: 1,
  command: ({dir, listen}) => [
    './root/usr/bin/beanstalkd',
    ...['-l', listen.client.host, '-p', listen.client.port],
    ...['-b', dir, '-s', BINLOG_BYTES, '-f', 0],
  ],
  durability: {acknowledged: 'fsynced'},
  workloads: {queue: ([node]) => clientOf(new Connection(node))},
})
