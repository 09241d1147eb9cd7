import {execFileSync} from 'node:child_process'
import {mkdirSync, readFileSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {freePorts} from '../../../src/cluster/supervisor/files/ports.ts'
import {type Home, projectRoot} from '../../helpers/chronik.ts'
import {settingsFor, type Use} from './uses.ts'

const KEPT = join(projectRoot, 'test/fixtures/compat/0e96de8/cluster-kept.tgz')
const TOPIC = 'orders'
const RECORDS = {new: 1_000, 'two million records': 2_000_000}

/** A cluster as a user has it: named, with topics and records that were there before. */
export interface OwnCluster {
  name: string
  /** Runs `chronik ARGS -c NAME`; throws what it printed unless it exits 0. */
  run(args: readonly string[], input?: string): Promise<string>
  /** Every topic, as `topic ls --json` tells it. */
  topics(): Promise<string[]>
  health(): Promise<string>
  purge(): Promise<void>
}

export async function ownCluster(home: Home, use: Use, env: NodeJS.ProcessEnv): Promise<OwnCluster> {
  const name = use.cluster === 'kept from 0e96de8' ? 'kept' : 'own'
  const run = async (args: readonly string[], input?: string): Promise<string> => {
    const done = await home.run([...args, '-c', name], {env, input})
    if (done.code !== 0)
      throw new Error(`chronik ${args.join(' ')} exited ${done.code}\n${done.stdout.slice(-4_000)}${done.stderr}`)
    return done.stdout
  }
  const cluster: OwnCluster = {
    name,
    run,
    topics: async () => (await run(['topic', 'ls', '--json'])).split('\n').filter(Boolean).sort(),
    health: async () => (JSON.parse(await run(['status', '--json'])) as {health: string}).health,
    purge: async () => {
      await home.run(['cluster', 'purge', '--yes', '-c', name], {env})
    },
  }
  if (use.cluster === 'kept from 0e96de8') {
    await unpackKept(home)
    await run(['cluster', 'up'])
    for (let n = 3; n < use.nodes; n++) await run(['cluster', 'add'])
    return cluster
  }
  const disk = use.power === 'can be cut' ? ['--disk', 'lossy'] : []
  await run([
    'cluster',
    'up',
    '-n',
    String(use.nodes),
    '--engine',
    use.engine,
    '--new-ports',
    ...disk,
    ...settingsFor(use),
  ])
  await run(['topic', 'create', TOPIC, '--replication-factor', String(use.replication)])
  const records = use.cluster === 'two million records' ? RECORDS[use.cluster] : RECORDS.new
  await run(['produce', TOPIC], lines(records))
  return cluster
}

/** What a user types in an afternoon; each has to succeed, and what was written has to be there in the end. */
export async function tryCommands({run, topics}: OwnCluster, use: Use): Promise<void> {
  const before = await topics()
  const topic = `tried-${use.nodes}`
  await run(['topic', 'create', topic, '--replication-factor', String(use.replication)])
  await run(['produce', topic], lines(500))
  const survives = use.replication > 1
  if (survives) {
    await run(['kill', '--leader'])
    await run(['produce', topic], lines(500))
    await run(['start'])
  } else await run(['restart', '1'])
  await run(['load', '--for', '2s'])
  for (const look of [['status'], ['hardstate'], ['quorum', 'describe'], ['topic', 'describe', topic], ['events']])
    await run(look)
  for (const look of [
    ['wal', 'ls'],
    ['wal', 'verify'],
  ])
    await run(look)
  await run(['cluster', 'down'])
  await run(['cluster', 'up'])
  const expected = survives ? 1_000 : 500
  const read = await run(['consume', topic, '--from-beginning', '--max', String(expected), '--timeout', '60s'])
  const found = read.split('\n').filter(Boolean).length
  if (found !== expected) throw new Error(`${expected} records were written to ${topic}, ${found} are read`)
  await run(['topic', 'delete', topic, '--yes'])
  // What `load` wrote stays for a look at the disks; whoever wants it away deletes its topic.
  if (!before.some(isLoad)) await run(['topic', 'delete', 'load', '--yes'])
}

const isLoad = (row: string): boolean => (JSON.parse(row) as {name: string}).name === 'load'

const lines = (count: number): string => Array.from({length: count}, (_, n) => `${n + 1}\n`).join('')

/** Its ports may be in use here: they are a matter of the machine, not of what is stored. */
async function unpackKept(home: Home): Promise<void> {
  mkdirSync(home.clusters, {recursive: true, mode: 0o700})
  execFileSync('tar', ['-xzf', KEPT, '-C', home.clusters])
  const file = join(home.clusters, 'kept', 'cluster.json')
  const cluster = JSON.parse(readFileSync(file, 'utf8')) as {nodes: Array<{kafkaPort: number; raftPort: number}>}
  const ports = await freePorts(cluster.nodes.length * 2)
  for (const node of cluster.nodes) [node.kafkaPort, node.raftPort] = ports.splice(0, 2)
  writeFileSync(file, JSON.stringify(cluster))
}
