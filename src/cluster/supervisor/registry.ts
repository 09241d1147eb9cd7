import {existsSync, readdirSync, readFileSync, renameSync, writeFileSync} from 'node:fs'
import {homedir} from 'node:os'
import {basename, join, resolve} from 'node:path'
import type {Requester} from '../../base/contracts/action.ts'
import {SUPERVISOR_GONE} from '../../base/contracts/node-config.ts'
import {ChronikError, EXIT, UsageError} from '../../base/errors.ts'
import {readFileEnd} from '../../base/io/node/file-end.ts'
import {timeoutClock} from '../../base/io/node/timeout-clock.ts'
import {shellWord} from '../../base/shell-word.ts'
import {SupervisorClient} from './client.ts'
import {isOfFolder, type OfFolder} from './files/folder-id.ts'
import {migrateStateFile} from './files/migration.ts'
import {type ClusterSpec, readSpec} from './files/spec.ts'
import {isAlive} from './processes/process-id.ts'

const TAIL_BYTES = 16_384

type Env = Record<string, string | undefined>

/** `chronik` below the XDG state directory: where clusters and runs live. */
function stateRoot(env: Env = process.env): string {
  const base = env.XDG_STATE_HOME
  return join(base?.startsWith('/') ? base : join(env.HOME || homedir(), '.local', 'state'), 'chronik')
}

export function clustersRoot(env: Env = process.env): string {
  return join(stateRoot(env), 'clusters')
}

/** Keeps the nodes' logs of the last `engine check` of each engine, if it failed. */
export function engineChecksRoot(env: Env = process.env): string {
  return join(stateRoot(env), 'engine-checks')
}

/** Names the engine files that runs have used. */
export function engineFilesRoot(env: Env = process.env): string {
  return join(stateRoot(env), 'engine-files')
}

export function lastFailuresFile(env: Env = process.env): string {
  return join(stateRoot(env), 'last-failures.json')
}

export function runsRoot(env: Env = process.env): string {
  return join(stateRoot(env), 'runs')
}

export interface ClusterPlace {
  name: string
  dir: string
  /** The flags that select it: ` -c five`, ` --dir /srv/five`; empty for the default. */
  here?: string
}

export interface SupervisorRecord extends OfFolder {
  pid: number
  startTime: string
  socket: string
  version: string
  startedWallMs: number
  /** Present while its nodes are being started. */
  starting?: boolean
}

export interface ClusterEntry extends ClusterPlace {
  spec?: ClusterSpec
  supervisor?: SupervisorRecord
  state: 'up' | 'starting' | 'stopped' | 'LOST' | 'none'
}

/** Selects a cluster by --dir, -c, CHRONIK_CLUSTER or the default, in that order. */
export function locate(o: {cluster?: string; dir?: string}, env: Env = process.env): ClusterPlace {
  if (o.dir !== undefined) {
    const dir = resolve(o.dir)
    const spec = readSpec(dir)
    return {name: spec?.name ?? o.cluster ?? 'default', dir, here: ` --dir ${shellWord(o.dir)}`}
  }
  const name = o.cluster ?? env.CHRONIK_CLUSTER ?? 'default'
  if (!/^[a-z0-9][a-z0-9-]{0,62}$/.test(name))
    throw new UsageError(
      `Invalid cluster name "${name}": use 1 to 63 lowercase letters, digits or hyphens; do not start with a hyphen.`,
    )
  return {name, dir: join(clustersRoot(env), name), here: name === 'default' ? '' : ` -c ${name}`}
}

export function readCluster(place: ClusterPlace): ClusterEntry {
  const spec = readSpec(place.dir)
  if (!spec) return {...place, state: 'none'}
  const supervisor = readSupervisor(place.dir)
  if (!supervisor) return {...place, spec, state: 'stopped'}
  return {...place, spec, supervisor, state: !isAlive(supervisor) ? 'LOST' : supervisor.starting ? 'starting' : 'up'}
}

/** The current or last supervisor of a cluster. A record in a copied directory belongs to the original. */
export function readSupervisor(dir: string): SupervisorRecord | undefined {
  try {
    const record = JSON.parse(readFileSync(join(dir, 'supervisor.json'), 'utf8')) as SupervisorRecord
    const whole = typeof record?.pid === 'number' && typeof record.socket === 'string'
    return whole && isOfFolder(dir, migrateStateFile(dir, record)) ? record : undefined
  } catch {
    return undefined
  }
}

/** Atomic, because a reader of a partial file would take a running cluster for a stopped one. */
export function recordSupervisor(dir: string, record: SupervisorRecord): void {
  const path = join(dir, 'supervisor.json')
  writeFileSync(`${path}.new`, `${JSON.stringify(record)}\n`, {mode: 0o600})
  renameSync(`${path}.new`, path)
}

export function listClusters(env: Env = process.env): ClusterEntry[] {
  const root = clustersRoot(env)
  if (!existsSync(root)) return []
  const found: ClusterEntry[] = []
  for (const name of readdirSync(root).sort()) {
    try {
      const entry = readCluster({name: basename(name), dir: join(root, name)})
      if (entry.state !== 'none') found.push(entry)
    } catch {
      // Not a cluster, or damaged: `doctor` reports it, and a listing skips it.
    }
  }
  return found
}

/** Connects to the supervisor of a running cluster. `anyVersion`: for calls that are the same in all versions. */
export async function connect(
  place: ClusterPlace,
  who: Requester,
  o: {anyVersion?: boolean} = {},
): Promise<SupervisorClient> {
  const entry = readCluster(place)
  if (entry.state !== 'up' || !entry.supervisor) throw notUp(entry)
  timeoutClock.waitsFor(entry.supervisor.pid)
  return SupervisorClient.connect(entry.supervisor.socket, who, {...o, here: place.here})
}

/** The error for a cluster that is not running: why, since when, and the command to run next. */
export function notUp(entry: ClusterEntry): ChronikError {
  const {name, dir, here = name === 'default' ? '' : ` -c ${name}`} = entry
  const is = (message: string, next = `chronik cluster up${here}`): ChronikError =>
    new ChronikError('CHRONIK_NOT_UP', EXIT.labState, message, {next})
  if (entry.state === 'starting')
    return is(`${name} is being started by pid ${entry.supervisor?.pid}.`, `chronik cluster up${here}`)
  if (entry.state === 'LOST') {
    if (entry.spec?.engineOptions?.attached)
      return is(`${name}: its supervisor died; its nodes are managed externally.`)
    const at = lostSince(dir, entry.spec)
    return is(
      `${name}: its supervisor died${at === undefined ? '' : ` at ${clock(at)}`}; nodes went down with it, data is kept.`,
    )
  }
  if (entry.state === 'none') return is(`Cluster ${name} is not running.`)
  const since = stoppedSince(dir)
  return is(`Cluster ${name} is not running (stopped${since === undefined ? '' : ` at ${clock(since).slice(0, 5)}`}).`)
}

/** 12:41:07 */
function clock(wallMs: number): string {
  return new Date(wallMs).toTimeString().slice(0, 8)
}

/** When a node logged that its supervisor was gone. */
function lostSince(dir: string, spec: ClusterSpec | undefined): number | undefined {
  const times = (spec?.nodes ?? []).flatMap(({id}) => {
    const last = tail(join(dir, `node${id}.log`)).findLast(line => line.includes(SUPERVISOR_GONE))
    const at = Date.parse(last?.split(' ')[0] ?? '')
    return Number.isNaN(at) ? [] : [at]
  })
  return times.length > 0 ? Math.max(...times) : undefined
}

/** The time of the journal's last event. */
function stoppedSince(dir: string): number | undefined {
  for (const line of tail(join(dir, 'events.jsonl')).reverse())
    try {
      const {wallMs} = JSON.parse(line) as {wallMs?: unknown}
      if (typeof wallMs === 'number') return wallMs
    } catch {
      // A torn line, or one that the read window has cut.
    }
  return undefined
}

/** The lines in the last 16 KB of a file. */
function tail(path: string): string[] {
  try {
    return readFileEnd(path, TAIL_BYTES).bytes.toString().split('\n').filter(Boolean)
  } catch {
    return []
  }
}
