import {cpSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {type JetStreamManager, jetstreamManager} from '@nats-io/jetstream'
import {connect} from '@nats-io/transport-node'
import {expect} from 'vitest'
import {takeAny} from '../../../src/cluster/supervisor/files/ports.ts'
import {NATS_SERVER} from '../../../src/engines/nats/program.ts'
import {streamsOf} from '../../../src/engines/nats/state.ts'
import {type Deployment, type Scenario, whileRunning} from './carry-out.ts'
import {edit, empty, find, flip, flipText, remove} from './files.ts'
import {runScript} from './printed.ts'
import {type NodeProcess, startProcess} from './processes.ts'
import {installed, NATS_CLI, withChronik} from './tools.ts'

const HOST = '127.0.0.1'
const [MESSAGES, IN_BACKUP] = [60, 40]
/** `orders` is on every server and has two consumers. `local` is on the first. */
const STREAMS = ['orders', 'local']
const of = (dir: string, stream: string, file: string): string => join(dir, 'jetstream/$G/streams', stream, file)
const blocks = (dir: string, stream: string): string[] => find(of(dir, stream, 'msgs'), /\.blk$/)
const inMessages =
  (stream: string, ...numbers: number[]) =>
  (dir: string) =>
    numbers.map(n => flipText(blocks(dir, stream), `${stream} ${n} `))
const tear = (stream: string) => (dir: string) => edit(blocks(dir, stream).at(-1)!, bytes => bytes.subarray(0, -9))
const consumer = (dir: string, file: string, name = 'billing'): string => of(dir, 'orders', `obs/${name}/${file}`)
/** `audit` has the deliver policy `new`, and has not read any message. */
const BACKLOG = 'the backlog of audit'
function inBothStates(dir: string): void {
  for (const name of ['audit', 'billing']) flip(consumer(dir, 'o.dat', name), 0)
}
const AFTER_BACKUP = MESSAGES - IN_BACKUP

export const NATS_SCENARIOS: Scenario[] = [
  {name: 'torn write', size: 1, steps: ['start'], damage: tear('orders'), lost: 1},
  {name: 'empty meta.sum', size: 1, steps: ['write-checksum'], damage: dir => empty(of(dir, 'orders', 'meta.sum'))},
  {name: "a consumer's meta.sum", size: 1, steps: ['write-checksum'], damage: dir => remove(consumer(dir, 'meta.sum'))},
  {name: 'empty meta.inf', size: 1, steps: ['create-stream'], damage: dir => empty(of(dir, 'orders', 'meta.inf'))},
  {name: 'changed meta.inf', size: 1, steps: ['create-stream'], damage: dir => flip(of(dir, 'orders', 'meta.inf'), 70)},
  {name: 'o.dat', size: 1, steps: ['reset-consumer'], damage: inBothStates},
  {name: 'no o.dat', size: 1, steps: ['reset-consumer'], damage: dir => remove(consumer(dir, 'o.dat', 'audit'))},
  {
    name: 'three messages',
    size: 1,
    steps: ['cut-out-damage'],
    damage: inMessages('orders', 3, 7, 50),
    lost: 3,
    staysReported: true,
  },
  {
    name: 'a message and meta.inf',
    size: 1,
    steps: ['create-stream+cut-out-damage'],
    damage: dir => [inMessages('orders', 3)(dir), empty(of(dir, 'orders', 'meta.inf'))],
    lost: 1,
  },
  {
    name: 'a block',
    size: 1,
    steps: ['start-without'],
    damage: dir => remove(blocks(dir, 'orders')[1]),
    lost: 'as stated',
    staysReported: true,
  },
  {
    name: 'empty meta.inf',
    size: 1,
    steps: ['create-stream', 'restore-stream'],
    damage: dir => empty(of(dir, 'orders', 'meta.inf')),
    lost: AFTER_BACKUP,
  },
  {name: 'torn write', size: 3, steps: ['start'], damage: tear('orders')},
  {name: 'snapshot', size: 3, steps: ['reset-metadata'], damage: dir => flip(find(dir, /_meta_.*snap\./).at(-1)!, 30)},
  {name: 'a message', size: 3, steps: ['reset-replica'], damage: inMessages('orders', 3)},
  {
    name: 'a message, then the leader',
    size: 3,
    steps: ['reset-replica'],
    damage: inMessages('orders', 3),
    losesLeader: true,
  },
  {name: "a stream's group", size: 3, steps: ['reset-replica'], damage: dir => flip(find(dir, /S-R3.*snap\./)[0], 30)},
  {
    name: "a consumer's group",
    size: 3,
    steps: ['reset-replica'],
    damage: dir => flip(find(dir, /C-R3.*snap\./)[0], 30),
  },
  {name: 'o.dat', size: 3, steps: ['reset-consumer'], damage: inBothStates},
  {name: 'the only replica', size: 3, steps: ['cut-out-damage'], damage: inMessages('local', 3), lost: 1},
  {
    name: 'a block',
    size: 3,
    steps: ['start-without'],
    damage: dir => remove(blocks(dir, 'local')[1]),
    lost: 'as stated',
    staysReported: true,
  },
  {
    name: 'a message',
    size: 3,
    steps: ['reset-replica', 'restore-stream'],
    damage: inMessages('orders', 3),
    lost: AFTER_BACKUP,
  },
]

export async function deployNats(dirs: string[], work: string): Promise<Deployment> {
  const ports = await takeAny(3 * dirs.length)
  const env = {
    PATH: withChronik(work, await installed([NATS_SERVER, NATS_CLI])),
    HOME: work,
    XDG_CONFIG_HOME: work,
    XDG_STATE_HOME: work,
    NATS_URL: dirs.map((_, i) => `nats://${HOST}:${ports[3 * i]}`).join(),
    NATS_TIMEOUT: '30s',
    BACKUP: join(work, 'backup'),
  }
  const running: NodeProcess[] = []
  const launch = (i: number): void => {
    const [client, peer, http] = ports.slice(3 * i).map(port => `"${HOST}:${port}"`)
    const routes = dirs.map((_, n) => `"nats://${HOST}:${ports[3 * n + 1]}"`)
    const lines = [`server_name: n${i + 1}`, `server_tags: [n${i + 1}]`, `listen: ${client}`, `http: ${http}`]
    lines.push(`jetstream {store_dir: "${dirs[i]}"}`)
    if (dirs.length > 1) lines.push(`cluster {name: remedies, listen: ${peer}, routes: [${routes}]}`)
    writeFileSync(join(work, `n${i + 1}.conf`), lines.join('\n'))
    running[i] = startProcess('nats-server', ['--config', join(work, `n${i + 1}.conf`)], {env})
  }
  const ask = <T>(i: number, use: (manager: JetStreamManager) => Promise<T>): Promise<T> =>
    whileRunning(running[i], async () => {
      const connection = await connect({servers: `${HOST}:${ports[3 * i]}`, reconnect: false})
      try {
        return await use(await jetstreamManager(connection, {timeout: 2_000}))
      } finally {
        await connection.close()
      }
    })
  const stop = async (signal?: NodeJS.Signals): Promise<void> => {
    await Promise.all(running.splice(0).map(node => node.stop(signal)))
  }
  /** The first server has what the leader of the stream has. */
  const untilCurrent = (name: string) =>
    ask(0, async manager => {
      const {state} = await manager.streams.info(name)
      const own = await streamsOf({host: HOST, port: ports[2]}, AbortSignal.timeout(5_000))
      expect(own.find(one => one.name === name)?.state.messages).toBe(state.messages)
    })
  const body = (name: string, n: number): string => `${name} ${n} `.padEnd(1_400, '.')
  async function publish(from: number, to: number): Promise<void> {
    for (const name of STREAMS) {
      await ask(0, async manager => {
        for (let n = from; n <= to; n++)
          await manager.jetstream().publish(`${name}.${n % 4}`, body(name, n), {msgID: `${n}`})
      })
      await untilCurrent(name)
    }
  }
  return {
    dirs,
    env,
    async write(older) {
      for (const i of dirs.keys()) launch(i)
      // The limit makes the blocks small.
      const configs = [{num_replicas: dirs.length}, {placement: {cluster: '', tags: ['n1']}}]
      for (const [i, name] of STREAMS.entries())
        await ask(0, ({streams}) => streams.add({name, subjects: [`${name}.*`], max_bytes: 120_000, ...configs[i]}))
      await ask(0, ({consumers}) => consumers.add('orders', {durable_name: 'billing', ack_policy: 'explicit'}))
      const audit = {durable_name: 'audit', ack_policy: 'explicit', deliver_policy: 'new'} as const
      await ask(0, ({consumers}) => consumers.add('orders', audit))
      await publish(1, IN_BACKUP)
      await ask(0, async manager =>
        (await (await manager.jetstream().consumers.get('orders', 'billing')).next())?.ackAck(),
      )
      await runScript('nats backup stream orders "$BACKUP"', env)
      // A clean stop leaves snapshots and indexes.
      await stop('SIGTERM')
      cpSync(dirs[0], older, {recursive: true})
      for (const i of dirs.keys()) launch(i)
      await publish(IN_BACKUP + 1, MESSAGES)
      return [BACKLOG, ...STREAMS.flatMap(name => Array.from({length: MESSAGES}, (_, i) => `${name} ${i + 1}`))]
    },
    async prepare() {
      if (dirs.length === 1) return
      for (const i of [1, 2]) launch(i)
      await ask(1, async ({streams}) => expect((await streams.info('orders')).cluster?.leader).toBeTruthy())
    },
    async start({id}) {
      launch(0)
      await ask(0, manager => manager.getAccountInfo())
      // All servers are online once a stream can be placed on them.
      if (id === 'restore-stream') await ask(0, ({streams}) => streams.add({name: 'probe', num_replicas: dirs.length}))
    },
    async startWithoutLeader() {
      const {cluster} = await ask(1, ({streams}) => streams.info('orders'))
      const failed = cluster?.leader === 'n2' ? 1 : 2
      await running[failed].stop()
      launch(0)
      // An empty replica may refuse to vote, so this waits only for the leader of the metadata.
      await ask(0, manager => manager.getAccountInfo())
      launch(failed)
    },
    async finish({id}) {
      if (!id.includes('create-stream')) return
      await stop('SIGTERM')
      launch(0)
      await ask(0, ({consumers}) => consumers.info('orders', 'billing'))
    },
    async read() {
      const found: string[] = []
      for (const name of STREAMS) {
        const {seq: end} = await ask(0, manager => manager.jetstream().publish(`${name}.0`, 'new', {msgID: 'new'}))
        await untilCurrent(name)
        await ask(0, async ({streams}) => {
          for (let seq = 1; seq < end; seq++) {
            const text = (await streams.getMessage(name, {seq}))?.string()
            if (text === body(name, seq)) found.push(`${name} ${seq}`)
          }
        })
      }
      const {delivered} = await ask(0, ({consumers}) => consumers.info('orders', 'audit'))
      return delivered.stream_seq === 0 ? [BACKLOG, ...found] : found
    },
    includes(loss, record) {
      const [name, sequence] = record.split(' ')
      if (loss.kind === 'since-backup') return name === 'orders' && Number(sequence) > IN_BACKUP
      return loss.kind === 'tail' && loss.log === name && Number(sequence) >= loss.from
    },
    stop: () => stop(),
    kindOf: file => file.replace(/([SC])-R\d\w-\w+/, '$1').replace(/\d+/g, '#'),
  }
}
