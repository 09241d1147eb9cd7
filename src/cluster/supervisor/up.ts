import {closeSync, realpathSync, rmSync} from 'node:fs'
import {dirname, join} from 'node:path'
import {createInterface} from 'node:readline'
import type {Requester} from '../../base/contracts/action.ts'
import {brokersOf, describeSize} from '../../base/contracts/layout.ts'
import type {NodeSettings} from '../../base/contracts/node-config.ts'
import type {ClusterSnapshot} from '../../base/contracts/supervisor-protocol.ts'
import {ChronikError, EXIT} from '../../base/errors.ts'
import {openChildLog} from '../../base/io/node/child-log.ts'
import {diskFolder} from '../../base/io/node/disk-folder.ts'
import {makeFolder, makeTemporaryFolder} from '../../base/io/node/make-folder.ts'
import {CLOCK_FILE, isOnClock} from '../../base/io/node/shared-clock.ts'
import {timeoutClock} from '../../base/io/node/timeout-clock.ts'
import {endWithoutVerdict} from '../../base/no-verdict.ts'
import {programArgs} from '../../base/package-root.ts'
import {NO_TUNING} from '../../base/tuning/switch.ts'
import {WRITE_TRACKING} from '../../disk/power-loss/undo/mechanism.ts'
import {withReaper} from '../../disk/tracer/tracer-path.ts'
import {contractOf} from '../../engines/index.ts'
import {plannedSize} from '../../engines/layout.ts'
import {SupervisorClient} from './client.ts'
import {changesHost, withRequestedHost} from './files/client-host.ts'
import {lockHolder} from './files/lock.ts'
import {requireFreeNames} from './files/names.ts'
import {newSpec, type SpecRequest} from './files/plan.ts'
import {followSecretsOf} from './files/secrets-file.ts'
import type {ClusterSpec} from './files/spec.ts'
import {otherOption} from './files/stored-options.ts'
import {startingNodes} from './last-heard.ts'
import type {SupervisorMessage, SupervisorOptions} from './main.ts'
import {planLines} from './plan-lines.ts'
import {type ClusterEntry, type ClusterPlace, clustersRoot, connect, readCluster} from './registry.ts'
import {withStartLimit} from './start-limit.ts'

/** The name prefix of a temporary cluster's directory. */
export const SCRATCH_PREFIX = 'chronik-scratch-'

const BUSY_MS = 60_000
const NUMBERS = ['zero', 'one', 'two', 'three', 'four', 'five', 'six', 'seven', 'eight', 'nine']

/** The only environment variables that a supervisor inherits: it outlives this terminal, and so would a secret. */
const ENVIRONMENT = [
  'PATH',
  'HOME',
  'JAVA_HOME',
  'XDG_CACHE_HOME',
  'TMPDIR',
  'TZ',
  'LANG',
  'LC_ALL',
  'XDG_STATE_HOME',
  'XDG_RUNTIME_DIR',
  'CHRONIK_TEST_RUN',
  CLOCK_FILE,
  NO_TUNING,
  WRITE_TRACKING,
]

function passedOn(env: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  return Object.fromEntries(ENVIRONMENT.flatMap(name => (env[name] === undefined ? [] : [[name, env[name]]])))
}

export interface UpRequest extends Omit<SpecRequest, 'name'> {
  place: ClusterPlace
  wait?: boolean
  /** A start that takes longer is aborted. Absent: no limit. */
  withinMs?: number
  onProgress?(line: string): void
  /** Reports that another process is starting or stopping the cluster, and is being waited for. */
  onWait?(line: string): void
  signal?: AbortSignal
}

export interface UpResult {
  client: SupervisorClient
  snapshot: ClusterSnapshot
  created: boolean
  alreadyUp: boolean
  tookMs: number
  notes: string[]
}

/** What `up` would do, a line each; creates nothing. */
export async function dryRun(r: UpRequest): Promise<string[]> {
  const {spec} = readCluster(r.place)
  if (spec) await checkAsked(r, spec)
  const plan = spec ? withRequestedHost(spec, r) : (await newSpec({name: r.place.name, ...r})).spec
  return [`${spec ? 'start again' : 'create'} ${plan.name} in ${r.place.dir}`, ...(await planLines(plan, r.place.dir))]
}

/** Creates a cluster, restarts a stopped one, or finds it running. */
export function up(r: UpRequest, who: Requester): Promise<UpResult> {
  return withStartLimit(r, who, signal => bringUp({...r, signal}, who))
}

async function bringUp(r: UpRequest, who: Requester): Promise<UpResult> {
  const begun = performance.now()
  const entry = readCluster(r.place)
  if (entry.spec) await checkAsked(r, entry.spec)
  else if (r.controllers) plannedSize(r)
  if (entry.state === 'up' && entry.supervisor) {
    if (entry.spec && changesHost(entry.spec, r))
      throw new ChronikError(
        'CHRONIK_OTHER_SETTINGS',
        EXIT.labState,
        `Stop ${entry.name} before you change its host.`,
        {next: 'chronik cluster down'},
      )
    const client = await connect(r.place, who)
    const since = new Date(entry.supervisor.startedWallMs).toTimeString().slice(0, 5)
    return {
      client,
      snapshot: await client.snapshot(),
      created: false,
      alreadyUp: true,
      tookMs: performance.now() - begun,
      notes: [`${r.place.name} is already up (by pid ${entry.supervisor.pid} since ${since}).`],
    }
  }
  if (!entry.spec && dirname(r.place.dir) !== clustersRoot())
    requireFreeNames(r.place.dir, {hasSecurity: r.security !== undefined})
  const notes: string[] = []
  const messages = await startSupervisor(supervisorOptionsOf(r, r.place.dir), r, notes)
  if ('busy' in messages) return waitForOther(r, who, messages.busy.pid, begun)
  const client = await SupervisorClient.connect(messages.ready.socket, who)
  return {
    client,
    snapshot: await client.snapshot(),
    created: messages.ready.created,
    alreadyUp: false,
    tookMs: performance.now() - begun,
    notes,
  }
}

/** A temporary cluster of this process. It is stopped and deleted when the connection closes. */
export async function scratch(
  r: Omit<UpRequest, 'place'> & {dir?: string; name?: string} & Pick<SupervisorOptions, 'logDir' | 'traced'>,
  who: Requester,
): Promise<{client: SupervisorClient; snapshot: ClusterSnapshot; dir: string; tookMs: number; notes: string[]}> {
  const begun = performance.now()
  r.signal?.throwIfAborted()
  if (r.controllers) plannedSize(r)
  const dir = r.dir ?? realpathSync(makeTemporaryFolder(SCRATCH_PREFIX, diskFolder()))
  const request = {...r, place: {name: r.name ?? 'scratch', dir}, newPorts: r.basePort === undefined}
  const {logDir, traced} = r
  if (r.engineOptions?.file) followSecretsOf(dir)
  const supervisorOptions = {...supervisorOptionsOf(request, dir), ownerPid: process.pid, logDir, traced}
  const notes: string[] = []
  const messages = await withStartLimit(request, who, signal =>
    startSupervisor(supervisorOptions, {...request, signal}, notes),
  ).catch((error: unknown) => {
    // The supervisor removes its folder, unless it was interrupted before it had started.
    if (r.dir === undefined && r.signal?.aborted && !lockHolder(dir)) rmSync(dir, {recursive: true, force: true})
    throw error
  })
  if ('busy' in messages)
    throw new ChronikError('CHRONIK_BUSY', EXIT.labState, `${dir} is in use by pid ${messages.busy.pid}.`)
  const client = await SupervisorClient.connect(messages.ready.socket, {...who, pid: process.pid})
  void client.lost.then(endWithoutVerdict)
  return {client, snapshot: await client.snapshot(), dir, notes, tookMs: performance.now() - begun}
}

function supervisorOptionsOf(r: UpRequest, dir: string): SupervisorOptions {
  const {nodes, engine, engineOptions, plant, disk, security, noTls, seed, basePort, newPorts, settings} = r
  return {
    dir,
    wait: r.wait ?? true,
    request: {
      name: r.place.name,
      nodes,
      controllers: r.controllers,
      standalone: r.standalone,
      engine,
      engineOptions,
      plant,
      disk,
      security,
      noTls,
      seed,
      basePort,
      newPorts,
      host: r.host,
      advertisedHost: r.advertisedHost,
      settings,
    },
  }
}

async function checkAsked(r: UpRequest, spec: ClusterSpec): Promise<void> {
  const other = (message: string, next?: string): ChronikError =>
    new ChronikError('CHRONIK_OTHER_SETTINGS', EXIT.labState, message, {next})
  const {name} = r.place
  const brokers = brokersOf(spec).length
  const controllers = spec.controllers?.length ?? 0
  const asked = {brokers: r.nodes ?? brokers, controllers: r.controllers ?? controllers}
  if (asked.controllers !== controllers || (controllers > 0 && asked.brokers !== brokers))
    throw other(
      `${name} has ${describeSize(spec.nodes.length, controllers)}; you asked for ${describeSize(asked.brokers + asked.controllers, asked.controllers)}. The layout cannot be changed: create another cluster with -c.`,
    )
  if (r.nodes !== undefined && r.nodes !== brokers)
    throw other(
      `${name} has ${spec.nodes.length} nodes; you asked for ${r.nodes}.${r.nodes > spec.nodes.length ? ' Grow it with "cluster add", or create another cluster.' : ''}`,
      `chronik cluster up -c ${NUMBERS[r.nodes] ?? 'other'} -n ${r.nodes}`,
    )
  if (r.engine !== undefined && r.engine !== spec.engine)
    throw other(`${name} runs ${spec.engine}; you asked for ${r.engine}.`)
  if (r.plant !== undefined && r.plant !== spec.plant)
    throw other(
      `${name} runs ${spec.plant ? `with ${spec.plant} planted` : 'without a planted bug'}; you asked for ${r.plant}.`,
    )
  if (r.disk !== undefined && r.disk !== (spec.disk ?? 'plain'))
    throw other(
      `${name} has ${spec.disk ?? 'plain'} disks; you asked for ${r.disk}.`,
      `chronik cluster up -c ${r.disk} --disk ${r.disk}`,
    )
  if (r.security !== undefined && r.security !== spec.security?.level)
    throw other(
      `${name} was created with ${spec.security ? `--security ${spec.security.level}` : 'no security'}; you asked for ${r.security}.`,
      `chronik cluster up -c ${r.security} --security ${r.security}`,
    )
  if (r.security !== undefined && Boolean(r.noTls) !== (spec.security?.tls === false))
    throw other(
      `${name} was created ${r.noTls ? 'with TLS; you asked for --no-tls' : 'with --no-tls; you asked for TLS'}.`,
    )
  if (r.basePort !== undefined && r.basePort !== spec.nodes[0]?.kafkaPort)
    throw other(`${name} has Kafka ports from ${spec.nodes[0]?.kafkaPort}; you asked for ${r.basePort}.`)
  const option = await otherOption(spec, r.engineOptions)
  if (option) throw other(`${name} ${option}. That is fixed at creation: purge the cluster, or create another with -c.`)
  for (const [key, value] of Object.entries(r.settings ?? {})) {
    const known = spec.settings[key as keyof NodeSettings]
    if (value !== undefined && known !== value)
      throw other(`${name} has ${key}=${String(known)}; you asked for ${String(value)}.`)
  }
}

/**
 * Waits for a concurrent `up` of the same cluster, and shares its result. If it fails, or the lock was held by a
 * `down`, this process starts the cluster.
 */
async function waitForOther(r: UpRequest, who: Requester, pid: number, begun: number): Promise<UpResult> {
  let messages = false
  timeoutClock.waitsFor(pid)
  const isOurTurn = await timeoutClock.until(
    async () => {
      const entry = readCluster(r.place)
      if (!messages && entry.state === 'starting') {
        messages = true
        r.onWait?.(`${r.place.name} is being started by pid ${pid}${await readyNodes(entry, who)}. Waiting …`)
      }
      return entry.state === 'up' || !lockHolder(r.place.dir) || r.signal?.aborted
    },
    {withinMs: BUSY_MS, everyMs: 20},
  )
  if (isOurTurn && !r.signal?.aborted) return {...(await bringUp(r, who)), tookMs: performance.now() - begun}
  throw new ChronikError(
    'CHRONIK_BUSY',
    EXIT.labState,
    `${r.place.name} is being started by pid ${pid}, and is not up after ${BUSY_MS / 1_000} s.`,
    {
      next: 'chronik doctor',
    },
  )
}

/** ` (2 of 3 nodes ready)`, when that can be seen. */
async function readyNodes(entry: ClusterEntry, who: Requester): Promise<string> {
  const nodes = await startingNodes(entry.dir, who)
  return nodes.length === 0 ? '' : ` (${nodes.filter(n => n.state === 'up').length} of ${nodes.length} nodes ready)`
}

/** Starts the supervisor, and waits until it reports the result. It outlives this process. */
async function startSupervisor(
  supervisorOptions: SupervisorOptions,
  r: UpRequest,
  notes: string[],
): Promise<{ready: {socket: string; created: boolean}} | {busy: {pid: number}}> {
  // Loaded by the few commands that start something.
  const {execa} = await import('execa')
  // A signal that is already aborted emits no event.
  r.signal?.throwIfAborted()
  makeFolder(supervisorOptions.dir)
  const log = openChildLog(join(supervisorOptions.dir, 'supervisor.log'))
  const {spec} = readCluster(r.place)
  const options = r.engineOptions ?? spec?.engineOptions
  // Arguments are visible to every user, and engine options may hold credentials.
  const {engineOptions, ...request} = supervisorOptions.request
  const command = [process.execPath, ...programArgs('supervisor'), JSON.stringify({...supervisorOptions, request})]
  // A test run has a clock already. Any other cluster gets one in real time, for its clock faults.
  const {sharedClock} = contractOf({engine: r.engine ?? spec?.engine, engineOptions: options})
  const [program, ...args] =
    sharedClock === true && !isOnClock(process.pid) ? withReaper(command, {hasClock: true}) : command
  const child = execa(program, args, {
    detached: true,
    cleanup: false,
    input: JSON.stringify({engineOptions}),
    stdio: ['pipe', log, log, 'pipe'],
    cwd: supervisorOptions.dir,
    // An engine file and the commands of an attached cluster run from the supervisor, and may read any variable.
    env: options?.file || options?.attached ? process.env : passedOn(process.env),
    extendEnv: false,
    buffer: false,
    reject: false,
    // It must stop its nodes first, each with its own grace period.
    forceKillAfterDelay: false,
  })
  closeSync(log)
  const abort = (): void => {
    child.kill('SIGTERM')
  }
  r.signal?.addEventListener('abort', abort, {once: true})
  try {
    for await (const text of createInterface({input: child.stdio[3]})) {
      const line = JSON.parse(text) as SupervisorMessage
      if ('progress' in line) r.onProgress?.(line.progress)
      else if ('note' in line) notes.push(line.note)
      else if ('failed' in line) throw ChronikError.fromShape(line.failed)
      else return line
    }
    const {exitCode, signal, originalMessage} = await child
    throw ended(r, child.pid, signal, exitCode === undefined ? originalMessage : `exit ${exitCode}`)
  } finally {
    r.signal?.removeEventListener('abort', abort)
    child.unref()
    child.stdio[3].destroy()
  }
}

/** The supervisor exited without a result: it was killed, or has crashed. */
function ended(
  r: UpRequest,
  pid: number | undefined,
  signal: string | undefined,
  how: string | undefined,
): ChronikError {
  const {name, dir, here = ''} = r.place
  if (signal === undefined)
    return new ChronikError(
      'CHRONIK_SUPERVISOR_DIED',
      EXIT.bug,
      `The supervisor exited (${how}) before it was ready: ${join(dir, 'supervisor.log')}`,
    )
  return new ChronikError(
    'CHRONIK_SUPERVISOR_KILLED',
    EXIT.labState,
    `${name}: its supervisor (pid ${pid}) got ${signal} while it was starting the nodes; they went down with it, data is kept.`,
    {next: `chronik cluster up${here}`},
  )
}
