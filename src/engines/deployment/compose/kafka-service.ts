// Derives the settings of a service that runs a Kafka node.
import {posix} from 'node:path'
import {shownValues} from '../dotenv.ts'
import {BITNAMI, type Image, imageNamed, imageUsing} from '../images.ts'
import {DESCRIBE_INSTEAD, FileProblem} from '../problem.ts'
import type {NodeGroup, Settings, Syntax} from '../reader.ts'
import {propertiesIn, propertiesSyntax} from '../readers/properties.ts'
import type {Source} from '../source.ts'
import {decisiveNameIn} from '../unread.ts'
import {fullyKnown, withPlaceholders} from '../variables.ts'
import {contentAt, isWithin, mountAt, mountsOf} from './container-files.ts'
import type {Service} from './service.ts'
import {textAt} from './tree.ts'

/** Variables that no client has. */
const OF_NODE = /^KAFKA_(CFG_)?(PROCESS_ROLES|(ADVERTISED_)?LISTENERS|ADVERTISED_HOST_NAME)$/
const STARTS_NODE = /kafka-server-start|\/docker\/(run|launch)|\/run\.sh|start-kafka/
const RUNS_TOOL = /kafka-(topics|configs|acls|console)|zookeeper-server-start|connect-distributed/
const STARTED_WITH = /kafka-server-start\S*\s+(?:-daemon\s+)?["']?([^\s"';]+)/
/** A command that does nothing but start the node. */
const ONLY_STARTS = /^(\S*sh -\w*c ["']?)?(exec )?\S*(kafka-server-start|\/docker\/run|\/run\.sh|start-kafka)[^;&|\n]*$/
/** The scripts and templates with which the images write server.properties. */
const START_SCRIPTS = [
  ...['/etc/kafka/docker', '/etc/confluent/docker', '/opt/bitnami/scripts', '/docker-entrypoint-initdb.d'],
  '/usr/bin/start-kafka.sh',
]

export interface KafkaService extends NodeGroup {
  release?: string
  syntax: Syntax
  warnings: string[]
}

/** Kafka's images also run one-off tools, and other images may contain Kafka. */
export function isKafkaNode(service: Service): boolean {
  const {command, image} = service
  if (command.includes('kafka-server-start')) return true
  const isConfigured = Object.keys(service.environment({skipMissing: true})).some(name => OF_NODE.test(name))
  if (command === '' || STARTS_NODE.test(command)) return isConfigured || imageNamed(image) !== undefined
  return isConfigured && !RUNS_TOOL.test(command)
}

/** `others` are the services that are no Kafka nodes. */
export function kafkaService(service: Service, others: readonly Service[]): KafkaService {
  const {name, count} = service
  requireReadable(service)
  const command = withPlaceholders(service.command)
  const variables = variablesOf(service)
  const known = imageNamed(withPlaceholders(service.image))
  const image = known?.image ?? imageUsing(variables)
  const started = STARTED_WITH.exec(command)?.[1]
  const {file, warnings = []} = started
    ? {file: startedFile(service, started, others)}
    : mountedProperties(service, image, others)
  const mounted = file && propertiesIn(file.text)
  const settings = started ? {...mounted, ...optionsIn(command, 'override')} : image.settings(variables, mounted)
  if (!known && !started)
    warnings.push(`The image ${withPlaceholders(service.image)} is unknown. Settings built into it are not tested.`)
  warnings.push(...commandWarnings(service, started), ...storageWarnings(service, settings, image))
  return {
    name,
    count,
    settings,
    release: known?.image.release(known.tag),
    // The other images let variables override a mounted file.
    syntax:
      file && (started || image === BITNAMI)
        ? propertiesSyntax(`in ${file.path}`)
        : environmentSyntax(service, image, variables),
    warnings,
  }
}

/** The pairs of a repeated option, such as `--override NAME=VALUE`. */
export function optionsIn(command: string, option: string): Settings {
  return Object.fromEntries([...command.matchAll(optionPattern(option))].map(([, name, value]) => [name, value]))
}

function optionPattern(option: string): RegExp {
  return new RegExp(`--${option}[\\s=]+["']?([\\w.-]+)=["']?([^\\s"';]*)`, 'g')
}

function requireReadable(service: Service): void {
  const {name, image, refusedKey} = service
  if (refusedKey)
    throw new FileProblem(
      `${name} has ${refusedKey}. chronik does not implement that key. Pass a copy without it, or ${DESCRIBE_INSTEAD}.`,
    )
  if (!image)
    throw new FileProblem(`${name} has no image. If this file overrides another, pass --config BASE --config THIS.`)
  for (const {target} of mountsOf(service)) {
    fullyKnown(target, `the target of a mount of ${name}`)
    if (START_SCRIPTS.some(path => isWithin(target, path)))
      throw new FileProblem(
        `${name} has a mount at ${target}, which changes how its image writes the settings. Pass ${DESCRIBE_INSTEAD}.`,
      )
  }
}

function variablesOf(service: Service): Settings {
  const environment = service.environment()
  // --set cannot supply the roles.
  for (const [name, value] of Object.entries(environment))
    if (/^KAFKA_(CFG_)?PROCESS_ROLES$/.test(name)) fullyKnown(value ?? '', `${name} of ${service.name}`)
  return shownValues(environment)
}

function environmentSyntax({listsVariables, project}: Service, image: Image, variables: Settings): Syntax {
  return {
    place: `in the environment of each Kafka service in ${project.files[project.files.length - 1].path}`,
    spell: (name, value) => image.variable(name, variables) + (listsVariables ? `=${value}` : `: "${value}"`),
  }
}

/** A service that starts Kafka itself bypasses the image's handling of variables. */
function startedFile(service: Service, path: string, writers: readonly Service[]): Source {
  const dir = path.startsWith('/') ? '/' : service.workingDir
  const {file, unknown} = dir ? contentAt(service, posix.resolve(dir, path), writers) : {}
  if (file) return file
  const where = unknown ? `from ${unknown}` : 'which exists only in its container'
  throw new FileProblem(`${service.name} starts Kafka with ${path}, ${where}. Pass that file, or ${DESCRIBE_INSTEAD}.`)
}

function mountedProperties(
  service: Service,
  {configDirs}: Image,
  writers: readonly Service[],
): {file?: Source; warnings?: string[]} {
  const paths = configDirs.map(dir => `${dir}/server.properties`)
  const warnings: string[] = []
  for (const path of paths) {
    const {file, unknown, isFarAbove} = contentAt(service, path, writers)
    if (file) return {file, warnings}
    if (unknown && !isFarAbove)
      throw new FileProblem(`${service.name} may get ${path} from ${unknown}. Pass that file, or ${DESCRIBE_INSTEAD}.`)
    if (unknown) warnings.push(`${service.name} may get ${path} from ${unknown}. Such a file is not tested.`)
  }
  const other = mountsOf(service).find(({target}) => /\/(server|kafka|broker)\.properties$/.test(target))
  if (!other) return {warnings}
  const mount = `${withPlaceholders(other.source ?? 'a volume')} at ${other.target}`
  const cause = paths.includes(other.target) ? 'but that is a directory, not a file' : 'where its image may not read it'
  throw new FileProblem(`${service.name} mounts ${mount}, ${cause}. Pass that file, or ${DESCRIBE_INSTEAD}.`)
}

/** chronik runs no shell, so it refuses a command or a mounted script that mentions a durability setting. */
function commandWarnings(service: Service, started?: string): string[] {
  const {name, command} = service
  const unread = started ? command.replace(optionPattern('override'), '') : command
  const paths = [...new Set(unread.match(/(?<![\w.:/])\/[\w./-]+/g))].filter(path => path !== started)
  const scripts = paths.filter(path => path.endsWith('.sh')).flatMap(path => contentAt(service, path).file ?? [])
  for (const {path, text} of [{path: `the command or entrypoint of ${name}`, text: unread}, ...scripts]) {
    const setting = decisiveNameIn(text)
    if (setting)
      throw new FileProblem(`${path} may change ${setting}, and chronik runs no scripts. Pass ${DESCRIBE_INSTEAD}.`)
  }
  const isPlain = unread === '' || (ONLY_STARTS.test(unread.trim()) && !unread.includes('--override'))
  return isPlain && scripts.length === 0
    ? []
    : ['A broker has its own command or entrypoint. Settings that it changes are not tested.']
}

function storageWarnings(service: Service, settings: Settings, {dataDir}: Image): string[] {
  const dirs = [settings['log.dirs'] ?? settings['log.dir'] ?? dataDir, settings['metadata.log.dir'] ?? ''].join(',')
  const isInMemory = (dir: string): boolean => {
    const {type, source = ''} = (dir.startsWith('/') && mountAt(service, dir)) || {}
    return type === 'tmpfs' || textAt(service.project.model, 'volumes', source, 'driver_opts', 'type') === 'tmpfs'
  }
  return dirs.split(',').some(dir => isInMemory(dir.trim()))
    ? ['The data is on a tmpfs: a container that stops loses its disk. The tested nodes keep theirs.']
    : []
}
