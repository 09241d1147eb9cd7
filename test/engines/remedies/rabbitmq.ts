import {cpSync, mkdirSync, readFileSync, writeFileSync} from 'node:fs'
import {dirname, join} from 'node:path'
import {type ConfirmChannel, connect} from 'amqplib'
import {expect} from 'vitest'
import {takeAny} from '../../../src/cluster/supervisor/files/ports.ts'
import {findServer} from '../../../src/engines/rabbitmq/program.ts'
import {LOST_FSYNC} from '../../../src/engines/remedies/loss.ts'
import {installRabbitMq, RABBITMQ_SERVER} from '../../helpers/installed-rabbitmq.ts'
import {kindOf} from '../rabbitmq/disk/workload.ts'
import {type Deployment, type Scenario, whileRunning} from './carry-out.ts'
import {edit, empty, find, flip, flipText} from './files.ts'
import {runScript} from './printed.ts'
import {type NodeProcess, startProcess} from './processes.ts'

const QUEUES = {orders: 'quorum', classic: 'classic'}
const MESSAGES = 40
const wal = (dir: string, system = 'quorum'): string => find(dir, new RegExp(`${system}/.*\\.wal$`)).at(-1)!
const inWal = (dir: string) => flipText([wal(dir)], 'orders 31 ')
const smallFiles = (dir: string): void => {
  edit(find(dir, /rabbit_serial$/)[0], () => '\0\0')
  empty(find(dir, /persistent\/msg_store_index.ets$/)[0])
  empty(find(dir, /feature_flags$/)[0])
  flip(wal(dir), 0)
  edit(wal(dir, 'coordination'), bytes => Buffer.concat([bytes, bytes.subarray(5, 30)]))
}
const OF_SMALL_FILES = 'start+remove-file+copy-flags+write-wal-header'

export const RABBITMQ_SCENARIOS: Scenario[] = [
  {name: 'five files', size: 1, steps: [OF_SMALL_FILES], damage: smallFiles},
  {name: 'a message in the WAL', size: 1, steps: ['truncate-wal'], damage: inWal, lost: 10},
  {name: 'an empty WAL', size: 1, steps: ['truncate-wal'], damage: dir => empty(wal(dir)), lost: MESSAGES / 2},
  {
    name: 'both tables',
    size: 1,
    steps: ['remove-terms'],
    damage: dir => find(dir, /meta\.dets$/).map(file => flip(file, 5)),
  },
  {name: 'five files', size: 3, steps: [OF_SMALL_FILES], damage: smallFiles},
  {
    name: 'a message in a segment',
    size: 3,
    steps: ['replace-member'],
    damage: dir => flipText(find(dir, /quorum\/.*\.segment$/), 'orders 7 '),
  },
  {name: 'a message in the WAL', size: 3, steps: ['truncate-wal', 'replace-node'], damage: inWal, lost: MESSAGES},
  {name: 'a message in the WAL, then the leader', size: 3, steps: ['truncate-wal'], damage: inWal, losesLeader: true},
]

export async function deployRabbitMq(dirs: string[], work: string): Promise<Deployment> {
  await installRabbitMq()
  const {script, erlangDir} = findServer({binary: RABBITMQ_SERVER})
  const [epmdPort, toolPort, ...ports] = await takeAny(2 + 2 * dirs.length)
  const config = join(work, 'config')
  mkdirSync(config)
  writeFileSync(join(config, 'enabled_plugins'), '[].')
  writeFileSync(join(config, '.erlang.cookie'), 'remedies', {mode: 0o400})
  const env = {
    PATH: [dirname(script), erlangDir, process.env.PATH].join(':'),
    HOME: config,
    LANG: 'C.UTF-8',
    ERL_AFLAGS: '+S 1 +sbwt none -start_epmd false -kernel inet_dist_use_interface {127,0,0,1}',
    ERL_CRASH_DUMP_BYTES: '0',
    ERL_EPMD_ADDRESS: '127.0.0.1',
    ERL_EPMD_PORT: `${epmdPort}`,
    RABBITMQ_CONF_ENV_FILE: join(config, 'rabbitmq-env.conf'),
    RABBITMQ_CTL_DIST_PORT_MIN: `${toolPort}`,
    RABBITMQ_CTL_DIST_PORT_MAX: `${toolPort}`,
    FLAGS: join(work, 'flags'),
    OTHER_NODE: 'n2@localhost',
  }
  const epmd = startProcess(join(erlangDir, 'epmd'), [], {env})
  const running: NodeProcess[] = []
  async function launch(...all: number[]): Promise<void> {
    for (const i of all) {
      const own = {
        // The script then replaces itself with the VM.
        RUNNING_UNDER_SYSTEMD: 'true',
        RABBITMQ_SCHEDULER_BIND_TYPE: 'u',
        RABBITMQ_NODENAME: `n${i + 1}@localhost`,
        RABBITMQ_NODE_IP_ADDRESS: '127.0.0.1',
        RABBITMQ_NODE_PORT: `${ports[2 * i]}`,
        RABBITMQ_DIST_PORT: `${ports[2 * i + 1]}`,
        RABBITMQ_MNESIA_BASE: dirs[i],
        RABBITMQ_CONFIG_FILE: join(config, 'rabbitmq'),
        RABBITMQ_CONFIG_FILES: join(config, 'conf.d'),
        RABBITMQ_ADVANCED_CONFIG_FILE: join(config, 'advanced.config'),
        RABBITMQ_ENABLED_PLUGINS_FILE: join(config, 'enabled_plugins'),
        RABBITMQ_PLUGINS_EXPAND_DIR: join(config, `plugins${i}`),
        RABBITMQ_PID_FILE: join(config, `pid${i}`),
        RABBITMQ_LOG_BASE: config,
        RABBITMQ_LOGS: '-',
      }
      running[i] = startProcess(script, [], {env: {...env, ...own}, cwd: config})
    }
    for (const i of all)
      await whileRunning(running[i], async () =>
        expect(running[i].output().includes('Server startup complete')).toBe(true),
      )
  }
  const stop = async (signal?: NodeJS.Signals): Promise<void> => {
    await Promise.all(running.splice(0).map(node => node.stop(signal)))
  }
  const withChannel = <T>(use: (channel: ConfirmChannel) => Promise<T>): Promise<T> =>
    whileRunning(running[0], async () => {
      const connection = (await connect({hostname: '127.0.0.1', port: ports[0]}, {noDelay: true})).on('error', () => {})
      try {
        return await use((await connection.createConfirmChannel()).on('error', () => {}))
      } finally {
        await connection.close().catch(() => {})
      }
    })
  async function publish(queue: string, bodies: string[]): Promise<void> {
    await withChannel(async channel => {
      await channel.assertQueue(queue, {durable: true, arguments: {'x-queue-type': QUEUES[queue as 'orders']}})
      for (const body of bodies) {
        channel.sendToQueue(queue, Buffer.from(body), {persistent: true})
        await channel.waitForConfirms()
      }
    })
  }
  async function quorumStatus(i: number): Promise<Array<Record<string, unknown>>> {
    const status = await runScript(
      `rabbitmq-queues -n n${i + 1}@localhost -q quorum_status orders --formatter json`,
      env,
    )
    return JSON.parse(status).map((row: object) => (Array.isArray(row) ? Object.fromEntries(row) : row))
  }
  /** The first node is a voter of the quorum queue, and has all entries. */
  const untilCurrent = (): Promise<void> =>
    whileRunning(running[0], async () => {
      if (dirs.length === 1) return
      const rows = await quorumStatus(0)
      const states = rows.map(row => [row.Membership, row['Last Log Index']])
      expect(states).toEqual(dirs.map(() => ['voter', states[0][1] || 'an index']))
    })
  const bodies = (queue: string): string[] => Array.from({length: MESSAGES}, (_, i) => `${queue} ${i + 1} `)
  return {
    dirs,
    env,
    async write(older) {
      await launch(...dirs.keys())
      for (const i of [...dirs.keys()].slice(1))
        await runScript(`rabbitmqctl -n n${i + 1}@localhost join_cluster n1@localhost`, env)
      for (const queue of Object.keys(QUEUES)) await publish(queue, bodies(queue).slice(0, MESSAGES / 2))
      // The next start moves the WAL to segments.
      await stop('SIGTERM')
      cpSync(dirs[0], older, {recursive: true})
      await launch(...dirs.keys())
      for (const queue of Object.keys(QUEUES)) await publish(queue, bodies(queue).slice(MESSAGES / 2))
      await untilCurrent()
      await stop('SIGTERM')
      writeFileSync(env.FLAGS, readFileSync(find(dirs.at(-1)!, /feature_flags$/)[0]))
      return Object.keys(QUEUES).flatMap(bodies)
    },
    prepare: () => launch(...[...dirs.keys()].slice(1)),
    start: () => launch(0),
    async startWithoutLeader() {
      const leader = (await quorumStatus(1)).find(row => row['Raft State'] === 'leader')
      const failed = leader?.['Node Name'] === 'n2@localhost' ? 1 : 2
      await running[failed].stop()
      await launch(0)
      await publish('orders', ['elected'])
      await launch(failed)
    },
    async read() {
      const found: string[] = []
      for (const queue of Object.keys(QUEUES)) {
        await publish(queue, ['new'])
        if (queue === 'orders') await untilCurrent()
        await withChannel(async channel => {
          for (let message = await channel.get(queue); message; message = await channel.get(queue))
            found.push(`${message.content}`)
        })
      }
      return found
    },
    includes(loss, record) {
      // The WAL has the second half of the messages, and only a disk that loses fsynced data cuts those off.
      const isInWal = record.startsWith('orders') && Number(record.split(' ')[1]) > MESSAGES / 2
      if (loss.kind === 'none') return isInWal && loss.unless === LOST_FSYNC
      if (loss.kind !== 'unbounded') return false
      return record.startsWith('classic')
        ? loss.what.includes('classic queue')
        : isInWal && loss.what.includes('entries')
    },
    stop: () => stop(),
    close: () => epmd.stop(),
    kindOf,
  }
}
