import {cpSync, readFileSync, rmSync, writeFileSync} from 'node:fs'
import {basename, join} from 'node:path'
import type {ChannelModel, ConfirmChannel} from 'amqplib'
import {directoriesIn} from '../../../../src/base/io/node/live-files.ts'
import {timeoutClock} from '../../../../src/base/io/node/timeout-clock.ts'
import type {Outcome} from '../../../helpers/damage-agreement.ts'
import {type Broker, NODE, type RealRabbitMq} from './broker.ts'

/** By queue, the messages that were confirmed and not consumed. */
export type Backlog = Record<string, string[]>

/** Directories that RabbitMQ has written, each with an earlier copy named `NAME-older`. */
export const STATES = ['young', 'stopped', 'killed'] as const
export type State = (typeof STATES)[number]

const TYPES: Record<string, string> = {classic: 'classic', events: 'stream'}
/** Khepri takes a snapshot after 4,096 commands. */
const BINDINGS = 2_060
/** A classic queue keeps larger messages in the shared message store. */
const LARGE_BYTES = 4_200
const ANSWER_MS = 3_000

/**
 * Has RabbitMQ write its directory in three runs.
 * - `young` is killed in the first. Its Raft logs are still in the WALs.
 * - `stopped` has shut down after the second, with segments, checkpoints and snapshots, also one of Khepri.
 * - `killed` is from the third, in which a queue is deleted and declared again.
 */
export async function writeStates(rabbitmq: RealRabbitMq, work: string): Promise<void> {
  const {dir} = rabbitmq
  const backlog: Backlog = {}
  let sent = 0
  async function publish(channel: ConfirmChannel, counts: Record<string, number>): Promise<void> {
    for (const [queue, count] of Object.entries(counts)) {
      if (!backlog[queue])
        await channel.assertQueue(queue, {durable: true, arguments: {'x-queue-type': TYPES[queue] ?? 'quorum'}})
      backlog[queue] ??= []
      for (let n = 0; n < count; n++) {
        const body = `${queue} ${++sent}`.padEnd(queue === 'classic' && n === 0 ? LARGE_BYTES : 0, '.')
        channel.sendToQueue(queue, Buffer.from(body), {persistent: true})
        await channel.waitForConfirms()
        backlog[queue].push(body)
      }
    }
  }
  async function consume(channel: ConfirmChannel, queue: string, count: number): Promise<void> {
    for (let n = 0; n < count; n++) await channel.get(queue, {noAck: true})
    backlog[queue].splice(0, count)
  }
  async function run(state: State, ...steps: Array<(channel: ConfirmChannel) => Promise<void>>): Promise<void> {
    const broker = await rabbitmq.start()
    try {
      const channel = await (await broker.connect()).createConfirmChannel()
      await steps[0](channel)
      broker.vm.signal('SIGSTOP')
      cpSync(dir, join(work, `${state}-older`), {recursive: true})
      broker.vm.signal('SIGCONT')
      await steps[1](channel)
      await timeoutClock.until(() => areNamesSaved(dir), {withinMs: 30_000, everyMs: 100})
    } catch (cause) {
      throw new Error(broker.output().slice(-6_000), {cause})
    } finally {
      await broker.vm.end(state === 'stopped' ? 'SIGTERM' : 'SIGKILL')
    }
    cpSync(dir, join(work, state), {recursive: true})
    writeFileSync(join(work, `${state}.json`), JSON.stringify(backlog))
  }

  await run(
    'young',
    channel => publish(channel, {orders: 10, classic: 4, events: 4}),
    channel => publish(channel, {jobs: 10, orders: 10, classic: 4, events: 4}),
  )
  await run(
    'stopped',
    async channel => {
      // A queue takes frequent checkpoints only after it has once been empty.
      await publish(channel, {jobs: 30})
      await consume(channel, 'jobs', 40)
      await publish(channel, {jobs: 150})
      for (let n = 0; n < BINDINGS; n++) {
        await channel.bindQueue('orders', 'amq.direct', 'key')
        await channel.unbindQueue('orders', 'amq.direct', 'key')
      }
    },
    async channel => {
      await publish(channel, {orders: 150, jobs: 100, mail: 5, classic: 4, events: 4})
      await consume(channel, 'jobs', 80)
    },
  )
  await run(
    'killed',
    channel => publish(channel, {orders: 10, mail: 5}),
    async channel => {
      await channel.deleteQueue('mail')
      delete backlog.mail
      await publish(channel, {mail: 5, audit: 5, orders: 80, jobs: 10, classic: 4, events: 4})
    },
  )
}

/** Ra saves the name of a new member only with a delay, and a kill before that loses the member. */
function areNamesSaved(dir: string): boolean {
  return ['quorum', 'coordination'].every(name => {
    const system = join(dir, NODE, name, NODE)
    const table = readFileSync(join(system, 'names.dets'))
    return table.readUInt32BE(8) === 1 && directoriesIn(system).every(uid => table.includes(uid))
  })
}

/** The queues that do not deliver their whole backlog, or do not confirm a new message. */
async function failingQueues(broker: Broker, backlog: Backlog): Promise<string[]> {
  const works = async (queue: string): Promise<boolean> => {
    let isDone: boolean | undefined
    void broker
      .connect()
      .then(connection => drain(connection, queue, backlog[queue]))
      .catch(() => false)
      .then(result => {
        isDone = result
      })
    await timeoutClock.until(() => isDone !== undefined, {withinMs: ANSWER_MS, everyMs: 10})
    return isDone === true
  }
  const queues = Object.keys(backlog)
  const results = await Promise.all(queues.map(works))
  return queues.filter((_, n) => !results[n])
}

/** A new message marks the end of the queue. */
async function drain(connection: ChannelModel, queue: string, expected: readonly string[]): Promise<boolean> {
  const channel = await connection.createConfirmChannel()
  const missing = new Set(expected)
  return new Promise((resolve, reject) => {
    channel.on('error', reject).on('close', () => resolve(false))
    const read = async (): Promise<void> => {
      await channel.checkQueue(queue)
      channel.sendToQueue(queue, Buffer.from('end'), {persistent: true})
      await channel.waitForConfirms()
      await channel.prefetch(1_000)
      const take = (body: string): unknown => (body === 'end' ? resolve(missing.size === 0) : missing.delete(body))
      const options = TYPES[queue] === 'stream' ? {arguments: {'x-stream-offset': 'first'}} : {}
      await channel.consume(queue, message => (message ? take(`${message.content}`) : resolve(false)), options)
    }
    read().catch(reject)
  })
}

/** Starts RabbitMQ on a copy of `dir`, and reads every queue. */
export async function outcomeOf(
  rabbitmq: RealRabbitMq,
  dir: string,
  backlog: Backlog,
  how: 'start' | 'startWarm',
): Promise<Outcome> {
  rmSync(rabbitmq.dir, {recursive: true, force: true})
  cpSync(dir, rabbitmq.dir, {recursive: true})
  const broker = await rabbitmq[how]()
  try {
    const failing = broker.started ? await failingQueues(broker, backlog) : []
    if (!broker.isRunning()) return {started: false}
    return failing.length > 0 ? {started: true, lostData: true, note: failing.join(', ')} : {started: true}
  } finally {
    await broker.stop()
  }
}

/** Files of one kind share their damage cases. Those of Khepri are kinds of their own. */
export function kindOf(file: string): string {
  const place = /coordination|quorum|stream|transient/.exec(file)
  return `${place} ${/checkpoints/.exec(file)} ${basename(file).replace(/\d+/g, '#')}`
}

/** No file tells how long a WAL was at a kill, because Ra saves its applied index only every few seconds. */
export const UNSEEN_LOSSES = /^(older|cut) \S+\.wal/
