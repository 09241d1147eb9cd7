import {cpSync, lstatSync, realpathSync} from 'node:fs'
import {join} from 'node:path'
import {takeAny} from '../../../src/cluster/supervisor/files/ports.ts'
import {call} from '../../../src/engines/etcd/http.ts'
import {ETCD, SEGMENT_BYTES_VARIABLE} from '../../../src/engines/etcd/program.ts'
import {sh} from '../../../src/engines/remedies/commands.ts'
import {MemberFiles} from '../etcd/damage.ts'
import {type Deployment, type Scenario, whileRunning} from './carry-out.ts'
import {empty, find, flip, flipText, moveBehindLink, remove} from './files.ts'
import {type PrintedStep, runScript} from './printed.ts'
import {type NodeProcess, startProcess} from './processes.ts'
import {ETCD_TOOLS, installed} from './tools.ts'

const [KEYS, IN_BACKUP, EARLY] = [60, 40, 30]
const base64 = (text: string): string => Buffer.from(text).toString('base64')
const segments = (dir: string): string[] => find(dir, /\.wal$/)
const database = (dir: string): string => join(dir, 'member/snap/db')
const inEntry = (key: number) => (dir: string) => flipText(segments(dir), `value ${key} `)
/** The copy is older than the WAL, like the database of a member that was killed under load. */
const olderDatabase = (dir: string): void => cpSync(join(dir, '../../older/member/snap/db'), database(dir))
/** etcd then runs with --wal-dir, which member/wal stands for. */
function withWalDir(dir: string): void {
  inEntry(KEYS)(dir)
  moveBehindLink(join(dir, 'member/wal'), join(dir, '../fast disk'))
}

/** With snapshots, as after 10,000 entries. */
export const ETCD_SCENARIOS: Scenario[] = [
  {name: 'torn write', size: 1, steps: ['start'], damage: dir => new MemberFiles(dir).tear(40)},
  {name: 'oldest segment', size: 1, steps: ['remove-old-segments'], damage: inEntry(2)},
  {name: 'last entry', size: 1, steps: ['restore-database'], damage: inEntry(KEYS)},
  {name: '--wal-dir', size: 1, steps: ['restore-database'], damage: withWalDir},
  {name: 'no WAL', size: 1, steps: ['find-wal', 'restore-database'], damage: dir => remove(join(dir, 'member/wal'))},
  {
    name: 'entry after an older database',
    size: 1,
    steps: ['truncate-wal'],
    damage: dir => [olderDatabase(dir), inEntry(KEYS - 2)(dir)],
    lost: 3,
  },
  {
    name: 'entry after an older database',
    size: 1,
    steps: ['truncate-wal', 'restore-database'],
    damage: dir => [olderDatabase(dir), inEntry(KEYS - 2)(dir)],
    lost: 5,
  },
  {name: 'database', size: 1, steps: ['restore-backup'], damage: dir => empty(database(dir)), lost: KEYS - IN_BACKUP},
  {name: 'torn write', size: 3, steps: ['start'], damage: dir => new MemberFiles(dir).tear(40)},
  {name: 'oldest segment', size: 3, steps: ['remove-old-segments'], damage: inEntry(2)},
  {name: 'last entry', size: 3, steps: ['replace-member'], damage: inEntry(KEYS)},
  {name: '--wal-dir', size: 3, steps: ['replace-member'], damage: withWalDir},
  {
    name: 'database, then the leader',
    size: 3,
    steps: ['replace-member'],
    damage: dir => empty(database(dir)),
    losesLeader: true,
  },
  {name: 'last entry', size: 3, steps: ['replace-member', 'restore-database'], damage: inEntry(KEYS)},
  {
    name: 'database',
    size: 3,
    steps: ['replace-member', 'restore-backup'],
    damage: dir => empty(database(dir)),
    lost: KEYS - IN_BACKUP,
  },
]

/** Before the first snapshot. */
export const YOUNG_ETCD_SCENARIOS = ([1, 3] as const).flatMap((size): Scenario[] => [
  {name: 'changed value', size, steps: ['rebuild-database'], damage: dir => flipText([database(dir)], 'value 60 ')},
  {
    name: 'meta pages',
    size,
    steps: ['rebuild-database'],
    damage: dir => [16, 4_112].map(at => flip(database(dir), at)),
  },
])

/** Before 3.7, etcd reads its snapshot files. */
export const OLD_ETCD_RELEASE = '3.5.33'
export const OLD_ETCD_SCENARIOS = ([1, 3] as const).flatMap((size): Scenario[] => [
  {
    name: 'a database before the last snapshot',
    size,
    steps: ['remove-newer-snapshots'],
    damage: dir => cpSync(join(dir, '../../older/early.db'), database(dir)),
  },
  {name: 'empty database', size, steps: ['rebuild-database'], damage: dir => empty(database(dir))},
  {name: 'last entry', size, steps: [size > 1 ? 'replace-member' : 'restore-database'], damage: inEntry(KEYS)},
])

export async function deployEtcd(
  dirs: string[],
  work: string,
  snapshotCount: number,
  latest = ETCD.latest,
): Promise<Deployment> {
  const ports = await takeAny(2 * dirs.length)
  const [clients, peers] = [0, 1].map(kind => dirs.map((_, i) => `http://127.0.0.1:${ports[2 * i + kind]}`))
  const env = {
    PATH: await installed([{...ETCD, latest}, ...ETCD_TOOLS]),
    [SEGMENT_BYTES_VARIABLE]: '8192',
    BACKUP: join(work, 'backup.db'),
    ENDPOINTS: clients.slice(1).join(),
    INITIAL_CLUSTER: peers.map((url, i) => `n${i + 1}=${url}`).join(),
    NAME: 'n1',
    PEER_URLS: peers[0],
  }
  const running: NodeProcess[] = []
  /** Of the entry that wrote each key. */
  const raftIndexes: number[] = []
  const launch = (i: number, state = 'new'): void => {
    const wal = join(dirs[i], 'member/wal')
    const flags = {
      ...(lstatSync(wal, {throwIfNoEntry: false})?.isSymbolicLink() && {'wal-dir': realpathSync(wal)}),
      name: `n${i + 1}`,
      'data-dir': dirs[i],
      'listen-client-urls': clients[i],
      'advertise-client-urls': clients[i],
      'listen-peer-urls': peers[i],
      'initial-advertise-peer-urls': peers[i],
      'initial-cluster': env.INITIAL_CLUSTER,
      'initial-cluster-state': state,
      'snapshot-count': snapshotCount,
      'max-wals': 0,
      'election-timeout': dirs.length > 1 ? 1_000 : 100,
      'heartbeat-interval': dirs.length > 1 ? 100 : 10,
      // It refuses to add a member during the first 5 s of a connection.
      'strict-reconfig-check': false,
    }
    const args = Object.entries(flags).map(([name, value]) => `--${name}=${value}`)
    running[i] = startProcess('etcd', args, {env: {PATH: env.PATH, [SEGMENT_BYTES_VARIABLE]: '8192'}})
  }
  const send = <T>(i: number, method: string, body: object): Promise<T> =>
    whileRunning(running[i], () =>
      call({host: '127.0.0.1', port: ports[2 * i]}, method, body, AbortSignal.timeout(2_000)),
    ) as Promise<T>
  const others = dirs.map((_, i) => i).slice(1)
  const isRestore = ({id}: PrintedStep): boolean => id.startsWith('restore')
  const read = async (): Promise<string[]> => {
    const range = {key: base64('key'), range_end: base64('kez')}
    const {kvs = []} = await send<{kvs?: Array<{value: string}>}>(0, 'kv/range', range)
    return kvs.map(({value}) => Buffer.from(value, 'base64').toString())
  }
  return {
    dirs,
    env,
    async write(older) {
      for (const i of dirs.keys()) launch(i)
      const values = Array.from({length: KEYS}, (_, i) => `value ${i + 1} `.padEnd(400, '.'))
      for (const [i, value] of values.entries()) {
        await send(0, 'kv/put', {key: base64(`key ${i + 1}`), value: base64(value)})
        raftIndexes.push(Number((await send<{raftIndex: string}>(0, 'maintenance/status', {})).raftIndex))
        if (i + 1 === IN_BACKUP) await runScript(`etcdctl --endpoints ${clients[0]} snapshot save "$BACKUP"`, env)
        if (![EARLY, KEYS - 5, KEYS].includes(i + 1)) continue
        // This commits the database's open transaction.
        await send(0, 'maintenance/hash', {})
        if (i + 1 === EARLY && latest !== ETCD.latest) cpSync(database(dirs[0]), join(older, 'early.db'))
        if (i + 1 === KEYS - 5) cpSync(dirs[0], older, {recursive: true})
      }
      return values
    },
    async prepare(step) {
      if (isRestore(step) || others.length === 0) return
      for (const i of others) launch(i)
      await send(1, 'kv/range', {key: base64('key')})
    },
    async start(step) {
      // "Restore the same file on each other member, with its own directory, name and URL."
      for (const i of isRestore(step) ? others : []) {
        const source = step.id === 'restore-backup' ? env.BACKUP : `${dirs[0]}.copy/member/snap/db`
        const token = /--initial-cluster-token (\S+)/.exec(step.scripts[0])?.[1] ?? ''
        const identity = sh`--name n${i + 1} --initial-advertise-peer-urls ${peers[i]}`
        const cluster = sh`--initial-cluster ${env.INITIAL_CLUSTER} --initial-cluster-token ${token}`
        const flags = sh`--skip-hash-check --bump-revision 1000000000 --mark-compacted`
        remove(dirs[i])
        await runScript(
          sh`etcdutl snapshot restore ${source} --data-dir ${dirs[i]} ${identity} ${cluster} ${flags}`.text,
          env,
        )
        launch(i)
      }
      launch(0, step.id === 'replace-member' ? 'existing' : 'new')
    },
    async startWithoutLeader() {
      type Status = {header: {member_id: string}; leader: string}
      const {header, leader} = await send<Status>(1, 'maintenance/status', {})
      const failed = header.member_id === leader ? 1 : 2
      await running[failed].stop()
      launch(0, 'existing')
      await send(0, 'kv/put', {key: base64('elected'), value: base64('write')})
      launch(failed)
    },
    async read() {
      await send(0, 'kv/put', {key: base64('new'), value: base64('write')})
      return read()
    },
    includes(loss, record) {
      const key = Number(record.split(' ')[1])
      if (loss.kind === 'since-backup') return key > IN_BACKUP
      return loss.kind === 'tail' && raftIndexes[key - 1] >= loss.from
    },
    async stop() {
      await Promise.all(running.splice(0).map(node => node.stop()))
    },
    kindOf: file => (file.endsWith('.tmp') ? undefined : file.replace(/.*\./, '')),
  }
}
