// Implements the supervisor's `Engine` for a definition of `chronik/engine`.
import {closeSync, existsSync, mkdirSync, openSync, readSync, rmSync, statSync, writeFileSync} from 'node:fs'
import {dirname, join, resolve} from 'node:path'
import type {NodeConfig} from '../../base/contracts/node-config.ts'
import {ChronikError, EXIT, messageOf, UsageError} from '../../base/errors.ts'
import {isProgram, onPath} from '../../base/io/node/on-path.ts'
import {knownSecrets} from '../../base/redaction/known-secrets.ts'
import {shellWord} from '../../base/shell-word.ts'
import {TraceControl} from '../../disk/tracer/control.ts'
import type {EngineNode, Repair} from '../api.ts'
import type {Engine, EngineCluster, EngineRepair, NodeLaunch} from '../engine.ts'
import {contractFor} from './contract.ts'
import type {Definition} from './definition.ts'
import {injectionOf} from './injection.ts'
import {withInterception} from './interception.ts'
import {LeaderReports} from './leader-reports.ts'
import {membershipOf, reconfigurationOf, transferOf} from './membership.ts'
import {MonitoredProcess} from './monitored-process.ts'
import {dataFolderOf, nodeOf, portsFrom, portsOf, tracksOwnWrites, workingDirectoryOf} from './node.ts'
import {learnSecrets} from './node-secrets.ts'

/** `file`: the engine file that the definition comes from. */
export function engineFrom<Port extends string>(name: string, typed: Definition<Port>, file?: string): Engine {
  const definition = typed as Definition
  // Built-in engines give their nodes only advertised addresses, so they run without a tracer.
  const intercept = file === undefined ? undefined : (definition.intercept ?? true)
  const contract = contractFor(definition)
  const {membership, reconfiguration, repair, simulatedDisk} = definition
  const monitoring = {definition, metadataGroup: contract.metadataGroup, leaders: new LeaderReports()}
  return {
    name,
    definition,
    dataFolder: dataFolderOf(definition),
    contract,
    ports: portsOf(definition),
    portOffsets: portsFrom(definition, 0),
    intercepts: intercept,
    async availability(options) {
      try {
        return {name, available: true, found: (await definition.locate?.(options)) ?? file ?? name, missing: ''}
      } catch (error) {
        if (error instanceof UsageError) throw error
        const next = error instanceof ChronikError ? error.next : undefined
        return {name, available: false, found: '', missing: messageOf(error), next: next ?? install(definition, file)}
      }
    },
    prepare: (config, cluster) => format(definition, nodeOf(definition, config, cluster), file),
    async launch(config, cluster) {
      const node = nodeOf(definition, config, cluster)
      const files = writeConfiguration(definition, node, file)
      const launch = await (reusableLaunch(definition, node, config) ?? launchOf(definition, node, file))
      const traced = tracksOwnWrites(definition, cluster) ? {...config, unsyncedDir: undefined} : config
      return withInterception({intercept, membership}, cluster, {config: traced, node, launch, files})
    },
    async loneLaunch(node) {
      writeConfiguration(definition, node, file)
      const words = await (definition.alone?.command ?? definition.command)(node)
      return words && launchOf({...definition, command: () => words}, node, file)
    },
    monitor: (config, incarnation, cluster) =>
      new MonitoredProcess(monitoring, nodeOf(definition, config, cluster), config, incarnation),
    inject: injectionOf(definition),
    losePower:
      simulatedDisk &&
      ((config, options, cluster) => simulatedDisk.losePower(nodeOf(definition, config, cluster), options)),
    membership: membership && (cluster => membershipOf(definition, membership, cluster)),
    reconfiguration: reconfiguration && (cluster => reconfigurationOf(definition, reconfiguration, cluster)),
    transfer: definition.transferLeadership && (cluster => transferOf(definition, cluster)),
    repair: repair && (cluster => repairOf(definition, repair, cluster)),
  }
}

function repairOf(definition: Definition, repair: Repair<string>, cluster: EngineCluster): EngineRepair {
  const node = (config: NodeConfig): EngineNode<string> => nodeOf(definition, config, cluster)
  return {
    listing: async (config, context) => definition.repairListing?.(node(config), context),
    findDamage: config => repair.findDamage(node(config)),
    bytesOf: (config, group) => repair.bytesOf(node(config), group),
    reset: (config, replica, options) => repair.reset(node(config), replica, options),
  }
}

function install(definition: Definition, file: string | undefined): string | undefined {
  return file && definition.install && `chronik engine install ${shellWord(file)}`
}

/** A directory is formatted once. The marker makes the next start repeat a format step that did not finish. */
async function format(definition: Definition, node: EngineNode<string>, file?: string): Promise<void> {
  const marker = `${node.dir}.formatting`
  if (existsSync(node.dir) && !existsSync(marker)) return
  mkdirSync(dirname(node.dir), {recursive: true, mode: 0o700})
  writeFileSync(marker, '')
  rmSync(node.dir, {recursive: true, force: true})
  mkdirSync(node.dir, {mode: 0o700})
  writeConfiguration(definition, node, file)
  await definition.format?.(node)
  rmSync(marker)
}

/** Returns the texts that it has written. */
function writeConfiguration({config, files}: Definition, node: EngineNode<string>, file?: string): string[] {
  const main = config?.(node)
  if (main !== undefined) writeFileSync(node.configFile, main, {mode: 0o600})
  const further = files?.(node) ?? {}
  for (const [name, text] of Object.entries(further)) {
    mkdirSync(node.configDir, {recursive: true, mode: 0o700})
    writeFileSync(join(node.configDir, name), text, {mode: 0o600})
  }
  const configurations = [main ?? '', ...Object.values(further)]
  learnSecrets(node, file, {configurations})
  return configurations
}

/** The crash search asks for a reused process in the control file of the node's trace. */
function reusableLaunch(
  definition: Definition,
  node: EngineNode<string>,
  {unsyncedDir}: NodeConfig,
): Promise<NodeLaunch> | undefined {
  const {reusable} = definition
  if (!reusable || unsyncedDir === undefined || !new TraceControl(unsyncedDir).isReused) return undefined
  const startReusable: NodeLaunch['startReusable'] = program => reusable.start(program, node)
  return launchOf({...definition, command: reusable.command}, node).then(launch => ({...launch, startReusable}))
}

async function launchOf(definition: Definition, node: EngineNode<string>, file?: string): Promise<NodeLaunch> {
  const words = (await definition.command(node))
    .map(String)
    .map(word => (file && /^\.\.?\//.test(word) ? resolve(dirname(file), word) : word))
  const [command, ...args] = words
  const env = Object.fromEntries(
    Object.entries(definition.env?.(node) ?? {}).map(([name, value]) => [name, String(value)]),
  )
  const cwd = workingDirectoryOf(definition, node, file)
  learnSecrets(node, file, {words, values: env, cwd})
  const shown = knownSecrets.redactCommand(words).map(shellWord).join(' ')
  const program = command.includes('/') ? command : onPath(command)
  if (!program || !isProgram(program)) {
    const why = program ? (existsSync(program) ? 'is not executable' : 'does not exist') : 'is not on PATH'
    const message = `Cannot start n${node.number}: ${command} ${why}.\nCommand: ${shown}`
    throw new ChronikError('CHRONIK_ENGINE_MISSING', EXIT.environment, message, {next: install(definition, file)})
  }
  const guarded = !definition.exitsWithStdin
  // A user's command may be any wrapper, such as `go run`.
  const launcher = guarded && (file !== undefined || isScript(program))
  if (cwd !== undefined && !statSync(cwd, {throwIfNoEntry: false})?.isDirectory()) {
    const message = `Cannot start n${node.number}: cwd() returned ${cwd}, which is no directory. format() can create it.`
    throw new ChronikError('CHRONIK_ENGINE_MISSING', EXIT.environment, message)
  }
  return {command, args, cwd, env, guarded, launcher, shown}
}

function isScript(program: string): boolean {
  const fd = openSync(program, 'r')
  try {
    const head = Buffer.alloc(2)
    readSync(fd, head, 0, 2, 0)
    return head.toString('latin1') === '#!'
  } finally {
    closeSync(fd)
  }
}
