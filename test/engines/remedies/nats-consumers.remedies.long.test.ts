// The remedy for a consumer's lost state, with each retention and deliver policy, on a real NATS server.

import {readFileSync, truncateSync} from 'node:fs'
import {join} from 'node:path'
import {type ConsumerConfig, type JetStreamManager, jetstreamManager, type RetentionPolicy} from '@nats-io/jetstream'
import {connect} from '@nats-io/transport-node'
import {afterAll, beforeAll, describe, expect, it} from 'vitest'
import {takeAny} from '../../../src/cluster/supervisor/files/ports.ts'
import {NATS_SERVER} from '../../../src/engines/nats/program.ts'
import {Home} from '../../helpers/chronik.ts'
import {sampled} from '../../helpers/sized.ts'
import {tempDir} from '../../helpers/temp-dir.ts'
import {whileRunning} from './carry-out.ts'
import {edit, empty, remove} from './files.ts'
import {printedSteps, runScript, verified} from './printed.ts'
import {startProcess} from './processes.ts'
import {installed} from './tools.ts'

const MESSAGES = 10
const ACKNOWLEDGED = 2
const POLICIES: Array<Partial<ConsumerConfig>> = [
  {deliver_policy: 'all'},
  {deliver_policy: 'new'},
  {deliver_policy: 'last'},
  {deliver_policy: 'last_per_subject', filter_subject: 'orders'},
  {deliver_policy: 'by_start_sequence', opt_start_seq: 1},
  {deliver_policy: 'by_start_time', opt_start_time: '2020-01-01T00:00:00Z'},
]
const DAMAGE: Record<string, (file: string) => void> = {
  zeroed: file => edit(file, bytes => bytes.fill(0)),
  empty,
  missing: remove,
}
/** A work queue accepts only consumers that deliver all messages. */
const SETUPS = (['limits', 'interest', 'workqueue'] as const).flatMap(retention =>
  POLICIES.slice(0, retention === 'workqueue' ? 1 : undefined).map(policy => ({retention, policy})),
)

const home = new Home()
let PATH: string
beforeAll(async () => {
  PATH = await installed([NATS_SERVER])
}, 600_000)
afterAll(() => home.remove())

const streamFile = (store: string, name: string): string => join(store, 'jetstream/$G/streams/orders', name)

async function withServer<T>(store: string, use: (manager: JetStreamManager) => Promise<T>): Promise<T> {
  const [port] = await takeAny(1)
  const server = startProcess('nats-server', ['-js', '-sd', store, '-a', '127.0.0.1', '-p', `${port}`], {env: {PATH}})
  try {
    const connection = await whileRunning(server, () => connect({servers: `127.0.0.1:${port}`, reconnect: false}))
    try {
      return await use(await jetstreamManager(connection))
    } finally {
      await connection.close()
    }
  } finally {
    await server.stop('SIGTERM')
  }
}

/** Acknowledges the consumer's next messages, at most `count`, and returns their sequences. */
async function consume(manager: JetStreamManager, count: number): Promise<number[]> {
  const consumer = await manager.jetstream().consumers.get('orders', 'worker')
  const sequences: number[] = []
  while (sequences.length < count && sequences.at(-1) !== MESSAGES) {
    const message = await consumer.next({expires: 20_000})
    if (!message) break
    await message.ackAck()
    sequences.push(message.seq)
  }
  return sequences
}

async function filledStore(retention: RetentionPolicy, policy: Partial<ConsumerConfig>, read: number): Promise<string> {
  const store = join(tempDir(home.dir), 'store')
  await withServer(store, async manager => {
    await manager.streams.add({name: 'orders', subjects: ['orders'], retention})
    await manager.consumers.add('orders', {durable_name: 'worker', ack_policy: 'explicit', ...policy})
    for (let n = 1; n <= MESSAGES; n++) await manager.jetstream().publish('orders', `order ${n}`)
    expect(await consume(manager, read)).toHaveLength(read)
  })
  return store
}

describe.each(sampled(SETUPS))('$retention retention, deliver policy $policy.deliver_policy', ({retention, policy}) => {
  it.each(Object.keys(DAMAGE))('keeps the backlog if o.dat is %s', async damage => {
    const store = await filledStore(retention, policy, ACKNOWLEDGED)
    DAMAGE[damage](streamFile(store, 'obs/worker/o.dat'))
    const [step] = await printedSteps(store)
    expect(step.losses.map(({kind}) => kind)).toEqual(['none', 'state'])
    // While the server of another test starts or exits, the script cannot tell which directory that one uses.
    await runScript(step.scripts[0], {NODE_IS_STOPPED: 'yes'})
    const delivered = await withServer(store, manager => consume(manager, MESSAGES))
    expect(delivered.filter(sequence => sequence > ACKNOWLEDGED)).toHaveLength(MESSAGES - ACKNOWLEDGED)
  })
})

it('NATS starts without a consumer whose state is zeroed', async () => {
  const store = await filledStore('limits', {}, ACKNOWLEDGED)
  DAMAGE.zeroed(streamFile(store, 'obs/worker/o.dat'))
  expect(await withServer(store, manager => manager.consumers.list('orders').next())).toEqual([])
})

describe.each(['limits', 'interest', 'workqueue'] as const)('a consumer has read all, with %s retention', retention => {
  it('shows that the stream has lost its end, and only then', async () => {
    const store = await filledStore(retention, {}, MESSAGES)
    remove(streamFile(store, 'msgs/index.db'))
    expect((await verified(store)).code).toBe(0)

    const {files} = await verified(store)
    const block = files.findLast(({file}) => file.endsWith('.blk'))?.file ?? ''
    // Each record begins with its length. A stream that has deleted all messages keeps only one tombstone.
    truncateSync(block, retention === 'limits' ? readFileSync(block).readUInt32LE(0) : 0)
    const from = retention === 'limits' ? 2 : 1
    expect((await verified(store)).code).toBe(1)
    expect((await printedSteps(store))[0].losses).toMatchObject([{kind: 'tail', from, known: MESSAGES - from + 1}])
  })
})
