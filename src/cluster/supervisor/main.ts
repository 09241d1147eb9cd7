import {lstatSync, rmSync, writeSync} from 'node:fs'
import net from 'node:net'
import {join} from 'node:path'
import type {Requester} from '../../base/contracts/action.ts'
import {describeFact, withoutLeader} from '../../base/contracts/describe-facts.ts'
import type {Fact} from '../../base/contracts/fact.ts'
import {ChronikError, type ErrorShape, EXIT, type ExitCode, environmentError, messageOf} from '../../base/errors.ts'
import {nodeNames} from '../../base/node-names.ts'
import {packageVersion} from '../../base/package-root.ts'
import {SeededRandom} from '../../base/random.ts'
import {secretsInValues} from '../../base/redaction/collect.ts'
import {redactData} from '../../base/redaction/data.ts'
import {knownSecrets} from '../../base/redaction/known-secrets.ts'
import {printError} from '../../base/source-lines.ts'
import {attached} from '../../engines/attached/index.ts'
import {readBrokerSettings, requireKnown, settingNotes} from '../../engines/broker-settings.ts'
import type {EngineCluster} from '../../engines/engine.ts'
import {contractOf, engineOf} from '../../engines/index.ts'
import {keepLogs} from '../output/kept-logs.ts'
import {accessTo} from './access.ts'
import {accounted} from './accounted.ts'
import {attachedConfigs} from './attached/attached.ts'
import {Controller} from './controller.ts'
import {forgetLeftFaults, leftFaults} from './faults/list.ts'
import {writeClientFiles} from './files/client-files.ts'
import {checkClientHost, withRequestedHost} from './files/client-host.ts'
import {withCurrentEngineFile} from './files/engine-file.ts'
import {freeReserve, keepReserve, ownFolder, removeSockets, socketFolder} from './files/folder.ts'
import {folderId} from './files/folder-id.ts'
import {freeLock, takeLock} from './files/lock.ts'
import {checkFolders, create, newSpec, nodeConfigs, type SpecRequest} from './files/plan.ts'
import {claimPorts, needPorts, takePorts, withNewPorts} from './files/ports.ts'
import {removeCluster} from './files/remove.ts'
import {listSecretsIn} from './files/secrets-file.ts'
import {type ClusterSpec, readSpec, writeSpec} from './files/spec.ts'
import {takeOver} from './files/take-over.ts'
import {Journal} from './journal.ts'
import {showsLeader} from './leaders.ts'
import {Links} from './links/links.ts'
import {isAlive, startTimeOf} from './processes/process-id.ts'
import {listedProcesses} from './processes/process-list.ts'
import {diedStarting} from './processes/started.ts'
import {recordSupervisor} from './registry.ts'
import {areAllDead, getsLeader, unserved} from './served.ts'
import {Server} from './server.ts'

/** The supervisor program's only argument, as JSON. */
export interface SupervisorOptions {
  dir: string
  request: SpecRequest
  wait: boolean
  /**
   * The owner of a temporary cluster. The cluster is removed when the owner disconnects, or exits before it has
   * connected.
   */
  ownerPid?: number
  /** Where a scratch cluster leaves the nodes' logs if it does not start. Failures name the logs there. */
  logDir?: string
  /**
   * For a temporary cluster on lossy disks: every engine's file operations are traced, and the nodes are not started.
   */
  traced?: boolean
}

/** The lines that a starting supervisor writes to descriptor 3. The last is `ready` or `failed`. */
export type SupervisorMessage =
  | {progress: string}
  | {note: string}
  | {ready: {socket: string; created: boolean}}
  | {busy: {pid: number}}
  | {failed: ErrorShape}

const LEADER_MS = 30_000
const ALL_FOLLOW_MS = 2_000
const OWNER_POLL_MS = 250
/** How long an exiting process may keep a node's port. */
const PORT_MS = 3_000

/** Runs the supervisor of one cluster until it is shut down, or a temporary cluster loses its owner. */
export async function runSupervisor(options: SupervisorOptions): Promise<void> {
  const report = (line: SupervisorMessage): void => {
    try {
      writeSync(3, `${JSON.stringify('ready' in line ? line : redactData(line))}\n`)
    } catch {
      // The parent has exited; the start continues.
    }
  }
  let dir: string
  try {
    dir = ownFolder(options.dir)
    freeReserve(dir)
    const owner = takeLock(dir)
    if (owner) {
      report({busy: {pid: owner.pid}})
      process.exit(EXIT.labState)
    }
  } catch (error) {
    const failed = shapeOf(error, options.dir)
    report({failed})
    process.exit(failed.exitCode)
  }
  await new Supervisor(options, dir, report).run()
}

/** The supervisor once it holds the lock. */
class Supervisor {
  readonly #options: SupervisorOptions
  readonly #dir: string
  readonly #report: (line: SupervisorMessage) => void
  #controller: Controller | undefined
  #server: Server | undefined
  #socket: string | undefined
  #spec: ClusterSpec | undefined
  #created = false
  #ready = false
  #ending = false
  /** The first connection of the owner's process: it may have others. */
  #owner: Requester | undefined
  /** It is stopped and deleted with its owner. */
  #isTemporary: boolean

  constructor(options: SupervisorOptions, dir: string, report: (line: SupervisorMessage) => void) {
    this.#options = options
    this.#isTemporary = options.ownerPid !== undefined
    this.#dir = dir
    this.#report = report
  }

  async run(): Promise<void> {
    for (const signal of ['SIGTERM', 'SIGINT'] as const)
      process.on(signal, () => void this.#end(`supervisor ended by ${signal}`))
    process.on('SIGHUP', () => undefined)
    this.#watchOwner()
    try {
      await accounted(
        () => this.#start(),
        text => this.#report({note: `${this.#spec?.name} was slow to start: ${text}.`}),
      )
    } catch (error) {
      if (this.#ending) return
      this.#ending = true
      await this.#controller?.end('kill', 'the start failed')
      const failed = shapeOf(error, this.#dir)
      this.#leave(failed.exitCode, {keepLogs: true, failed})
    }
  }

  async #start(): Promise<void> {
    const {wait, ownerPid, logDir, traced} = this.#options
    const dir = this.#dir
    const interrupted = listedProcesses(dir).length > 0
    const ended = await takeOver(dir)
    const stored = readSpec(dir)
    this.#learnSecrets(stored)
    this.#spec = stored
    const spec = stored ? await this.#reopen(stored, interrupted ? PORT_MS : 0) : await this.#create()
    this.#spec = spec
    // A finding's script must have the value of a temporary cluster's secret, which is of no use afterwards.
    if (ownerPid === undefined && spec.engineOptions?.file) knownSecrets.add([{name: 'secret', value: spec.secret}])
    const {attached: foreign} = spec.engineOptions ?? {}
    if (!foreign) claimPorts(spec)
    writeClientFiles(dir, spec.security)
    const {plant} = spec
    const engine = foreign ? attached : await engineOf(spec)
    const temporary = ownerPid === undefined ? undefined : {logDir, traced}
    const routesFile = join(dir, 'routes')
    const cluster: EngineCluster = {
      dir,
      options: spec.engineOptions ?? {},
      ...(plant ? {plant} : {}),
      temporary,
      routesFile,
    }
    const journal = new Journal(dir)
    for (const p of ended)
      journal.add('healed', `n${p.node} pid ${p.pid} was left by the previous supervisor: killed with SIGKILL`, {
        node: p.node,
      })
    for (const fault of leftFaults(dir))
      journal.add('healed', `${fault.name} ${fault.kind} ${fault.what} ended when the previous supervisor exited`, {
        data: {fault: fault.name},
      })
    forgetLeftFaults(dir)
    journal.add(
      'cluster',
      `up: ${spec.nodes.length} nodes, ${spec.engine}${plant ? `, PLANTED ${plant}` : ''}${spec.disk ? `, disks ${spec.disk}` : ''}, seed ${spec.seed}`,
      {data: {version: packageVersion(), pid: process.pid}},
    )
    const sockets = socketFolder(dir)
    this.#socket = join(sockets, 'supervisor.sock')
    const configs = foreign ? attachedConfigs(dir, spec, foreign) : nodeConfigs(dir, spec, sockets)
    const {portOffsets, intercepts} = 'launch' in engine ? engine : {}
    const controller = new Controller(
      spec,
      dir,
      configs,
      {engine, cluster},
      journal,
      new SeededRandom(spec.seed),
      Links.of(configs, new SeededRandom(`${spec.seed} links`), {
        portOffsets,
        routesFile: intercepts ? routesFile : undefined,
      }),
    )
    this.#controller = controller
    if (!temporary) controller.beginSession()
    await this.#listen(controller, cluster, this.#socket)
    this.#record({starting: true})
    if (traced && 'prepare' in engine) await Promise.all(configs.map(config => engine.prepare(config, cluster)))
    else await controller.startAll(progress => this.#report({progress}))
    // An attached cluster may be in any state, so it is not waited for.
    if (wait && !foreign && !traced) {
      if (!(await getsLeader(controller, LEADER_MS))) throw noLeader(controller)
      if (showsLeader(spec)) this.#report({progress: 'leader elected'})
      await this.#finishAdd(controller)
      if (showsLeader(spec)) await controller.allFollow(ALL_FOLLOW_MS)
      const without = await unserved(controller, LEADER_MS)
      if (areAllDead(controller) && !this.#ending) throw noLeader(controller)
      if (without.length > 0) this.#report({note: withoutLeader(without)})
    }
    if (this.#ending) return
    if (!traced) await this.#checkSettings(controller)
    this.#record({})
    this.#ready = true
    keepReserve(this.#dir)
    this.#report({ready: {socket: this.#socket, created: this.#created}})
  }

  /** Of the environment's secrets, only those that a node is given are listed. */
  #learnSecrets(stored: ClusterSpec | undefined): void {
    knownSecrets.setEnvironment(process.env)
    const {properties, file} = (stored ?? this.#options.request).engineOptions ?? {}
    knownSecrets.add(secretsInValues(properties))
    if (file) listSecretsIn(this.#dir)
  }

  async #checkSettings(controller: Controller): Promise<void> {
    const {engineOptions: options} = controller.spec
    if (!this.#created || !options?.origin) return
    const snapshot = controller.snapshot()
    const canRead = this.#options.wait && contractOf(controller.spec).rules.describesConfigs
    const configs = canRead ? await readBrokerSettings(snapshot, accessTo(snapshot)) : undefined
    requireKnown(configs ?? [], options)
    for (const note of [...settingNotes(configs, options), ...(options.origin.warnings ?? [])]) this.#report({note})
  }

  /** Completes a `cluster add` that the exit of the previous supervisor interrupted. */
  async #finishAdd(controller: Controller): Promise<void> {
    const half = controller.spec.nodes.find(n => n.joining)
    if (!half) return
    const report = (fact: Fact): void => {
      for (const progress of describeFact(fact)) this.#report({progress})
    }
    try {
      await controller.act({do: 'add'}, {name: 'cluster up', pid: process.pid}, report)
      this.#report({note: `Finished adding n${half.id}.`})
    } catch (error) {
      this.#report({
        note: `n${half.id} is only partly added: ${messageOf(error)} Run "cluster add" to resume.`,
      })
    }
  }

  /** Polls the owner's process until it has connected, because it may die before that. */
  #watchOwner(): void {
    const pid = this.#options.ownerPid
    if (pid === undefined) return
    const owner = {pid, startTime: startTimeOf(pid) ?? ''}
    const timer = setInterval(() => {
      if (this.#owner) clearInterval(timer)
      else if (!isAlive(owner)) void this.#end('its parent process exited')
    }, OWNER_POLL_MS)
  }

  /** A stored cluster keeps its ports, which its clients know, unless they are taken and new ones are allowed. */
  async #reopen(stored: ClusterSpec, timeoutMs: number): Promise<ClusterSpec> {
    if (stored.engineOptions?.attached) return stored
    const current = await withCurrentEngineFile(this.#dir, stored, this.#options.request.engineOptions?.file)
    const spec = withRequestedHost(current, this.#options.request)
    await checkClientHost(spec)
    if (spec !== current) writeSpec(this.#dir, spec)
    checkFolders(this.#dir, spec)
    if (!this.#options.request.newPorts) await needPorts(spec, timeoutMs)
    else if (!(await takePorts(spec, timeoutMs))) {
      const moved = await withNewPorts(spec)
      writeSpec(this.#dir, moved)
      this.#report({note: `The ports of ${spec.name} are in use, so new ports were assigned.`})
      return moved
    }
    return spec
  }

  async #create(): Promise<ClusterSpec> {
    const made = await newSpec(this.#options.request)
    await checkClientHost(made.spec)
    for (const note of made.notes) this.#report({note})
    create(this.#dir, made.spec)
    this.#created = true
    return made.spec
  }

  async #listen(controller: Controller, cluster: EngineCluster, socket: string): Promise<void> {
    const {ownerPid} = this.#options
    this.#server = new Server(controller, {
      ended: who => {
        if (this.#ready) return this.#leave(0)
        // It was shut down during the start.
        this.#ending = true
        const message = `${controller.spec.name} was stopped by ${who.name} (pid ${who.pid}) during startup.`
        this.#leave(EXIT.labState, {failed: {code: 'CHRONIK_TAKEN_DOWN', message, exitCode: EXIT.labState}})
      },
      said: who => {
        if (who.pid === ownerPid) this.#owner ??= who
      },
      left: who => {
        if (who === this.#owner && this.#isTemporary) void this.#end('its parent process exited')
      },
      keep: who => {
        if (who !== this.#owner || !this.#isTemporary) return
        this.#isTemporary = false
        cluster.temporary = undefined
        controller.journal.add('cluster', `kept by ${who.name} (pid ${who.pid})`, {data: {kept: true}})
        controller.beginSession()
      },
    })
    await removeStaleSocket(socket)
    await this.#server.listen(socket)
  }

  #record(more: {starting?: true}): void {
    recordSupervisor(this.#dir, {
      pid: process.pid,
      startTime: startTimeOf(process.pid) ?? '',
      socket: this.#socket ?? '',
      version: packageVersion(),
      startedWallMs: this.#controller?.startedWallMs ?? Date.now(),
      folder: folderId(this.#dir),
      ...more,
    })
  }

  async #end(why: string): Promise<void> {
    if (this.#ending) return
    this.#ending = true
    this.#controller?.journal.add('cluster', why)
    await this.#controller?.end(this.#isTemporary ? 'kill' : 'stop', why)
    this.#leave(0)
  }

  #keepLogs(): void {
    const {logDir} = this.#options
    try {
      if (logDir && this.#controller)
        keepLogs(
          logDir,
          this.#controller.nodes.map(n => ({id: n.config.node, logFile: n.logFile})),
        )
    } catch (error) {
      printError(error)
    }
  }

  /** `failed` is written last, so that its reader finds the cleanup complete. */
  #leave(code: ExitCode, o: {keepLogs?: boolean; failed?: ErrorShape} = {}): never {
    const dir = this.#dir
    this.#server?.close()
    // A killed node leaves its socket behind.
    if (this.#socket) removeSockets(this.#socket, dir)
    if (!this.#ready) this.#keepLogs()
    try {
      rmSync(join(dir, 'supervisor.json'), {force: true})
      freeLock(dir)
      if (this.#isTemporary) rmSync(dir, {recursive: true, force: true})
      // An incomplete first start leaves no cluster behind. After a failure, its logs are kept.
      else if (this.#created && !this.#ready && this.#spec) removeCluster(dir, this.#spec.clusterId, o)
    } catch (error) {
      printError(error)
    }
    if (o.failed) this.#report({failed: o.failed})
    process.exit(code)
  }
}

/** Removes a socket file that no process listens on. One with a listener is in use, whatever the lock says. */
async function removeStaleSocket(path: string): Promise<void> {
  const there = lstatSync(path, {throwIfNoEntry: false})
  if (!there) return
  if (!there.isSocket() || (await responses(path)))
    throw new ChronikError(
      'CHRONIK_SOCKET',
      EXIT.environment,
      `${path} ${there.isSocket() ? 'is in use by another process' : 'is not a socket'}.`,
    )
  rmSync(path)
}

function responses(path: string): Promise<boolean> {
  return new Promise<boolean>(settle => {
    const resolve = (there: boolean): void => void settle(there)
    const socket = net.connect(path)
    socket.once('connect', () => {
      socket.destroy()
      resolve(true)
    })
    socket.once('error', () => resolve(false))
  })
}

/** A full or read-only disk is an environment error; anything unexplained is an internal one. */
function shapeOf(error: unknown, dir: string): ErrorShape {
  if (error instanceof ChronikError) return error.toShape()
  const environment = environmentError(error, dir)
  if (environment) return environment.toShape()
  printError(error)
  return {code: 'CHRONIK_BUG', message: messageOf(error), exitCode: EXIT.bug}
}

function noLeader(controller: Controller): ChronikError {
  const crashed = controller.nodes.find(n => n.failure)
  if (crashed) return diedStarting(crashed)
  const unread = controller.nodes.find(n => n.stateError?.isMistake) ?? controller.nodes.find(n => n.stateError)
  if (unread) {
    const message = `The state of n${unread.config.node} cannot be read: ${unread.stateError?.message}`
    return new ChronikError('CHRONIK_NO_LEADER', EXIT.environment, message)
  }
  const waiting = controller.nodes.flatMap(n => (n.live?.topicsUnknown ? n.config.node : []))
  if (controller.spec.controllers && controller.leader(controller.metadataGroup) && waiting.length > 0) {
    const message = `The controllers have a leader, but ${nodeNames(waiting)} did not start to serve clients.`
    return new ChronikError('CHRONIK_NO_LEADER', EXIT.environment, message)
  }
  if (!showsLeader(controller.spec)) {
    const message = `No response from ${nodeNames(waiting)} to Kafka's Metadata request. An engine with another protocol needs a \`client\`.`
    return new ChronikError('CHRONIK_NO_LEADER', EXIT.environment, message)
  }
  return new ChronikError('CHRONIK_NO_LEADER', EXIT.environment, `${controller.leaderless()}.`)
}
