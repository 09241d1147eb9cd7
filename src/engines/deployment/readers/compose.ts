// Finds the Kafka nodes among the services of a Compose file.
import {basename, posix} from 'node:path'
import {BITNAMI, type Image, imageNamed, imageUsing} from '../images.ts'
import {topicSettings} from '../kafka-names.ts'
import {DESCRIBE_INSTEAD, FileProblem} from '../problem.ts'
import type {Deployment, NodeGroup, Reader, Settings, Syntax} from '../reader.ts'
import type {Source} from '../source.ts'
import {definitionsIn, type Service, servicesOf} from './compose-services.ts'
import {propertiesIn, propertiesSyntax} from './properties.ts'

/** Variables that no client has. */
const OF_NODE = /^KAFKA_(CFG_)?(PROCESS_ROLES|(ADVERTISED_)?LISTENERS|ADVERTISED_HOST_NAME)$/
const STARTS_NODE = /kafka-server-start|\/docker\/(run|launch)|\/run\.sh|start-kafka/
const RUNS_TOOL = /kafka-(topics|configs|acls|console)|zookeeper-server-start|connect-distributed/

interface KafkaService extends NodeGroup {
  release?: string
  syntax: Syntax
  warnings: string[]
}

export const compose: Reader = {
  engine: 'kafka',
  format: 'a Compose file',
  recognises: source => definitionsIn(source) !== undefined,
  read(source) {
    const services = servicesOf(source)
    const nodes = services.filter(isKafkaNode)
    if (nodes.length === 0) throw withoutKafka(services)
    const enabled = nodes.filter(node => node.isEnabled)
    const groups = (enabled.length > 0 ? enabled : nodes).map(node => kafkaService(node, source.path))
    requireOneCluster(groups)
    const releases = [...new Set(groups.flatMap(group => group.release ?? []))]
    return {
      groups,
      topics: services.flatMap(createdTopics),
      release: releases[0],
      releaseProblem: releaseProblem(releases, nodes),
      syntax: groups[0].syntax,
      warnings: [...groups.flatMap(group => group.warnings), ...overrideWarnings(source)],
    }
  },
}

/** Kafka's images also run one-off tools, and other images may contain Kafka. */
function isKafkaNode(service: Service): boolean {
  const {command, image} = service
  if (command.includes('kafka-server-start')) return true
  const isConfigured = Object.keys(service.environment({skipMissing: true})).some(name => OF_NODE.test(name))
  if (command === '' || STARTS_NODE.test(command)) return isConfigured || imageNamed(image) !== undefined
  return isConfigured && !RUNS_TOOL.test(command)
}

function withoutKafka(services: Service[]): FileProblem {
  const images = [...new Set(services.map(({image, name}) => image || name))].join(', ')
  return new FileProblem(
    `no service has a known image of Apache Kafka or a broker's variables; it runs ${images}. Pass the broker's own server.properties or nats-server.conf.`,
  )
}

function kafkaService(service: Service, path: string): KafkaService {
  const {name, count, command} = service
  const variables = service.environment()
  const known = imageNamed(service.image)
  const image = known?.image ?? imageUsing(variables)
  const started = /kafka-server-start\S*\s+([^\s"';]+)/.exec(command)?.[1]
  const file = started ? startedFile(service, started) : mountedProperties(service, image)
  const mounted = file && propertiesIn(file.bytes)
  const warnings: string[] = []
  if (!known && !started)
    warnings.push(
      `The image ${service.image || 'that the file builds'} is unknown. Settings built into it are not tested.`,
    )
  if (command && !started) warnings.push('A broker has its own command. Settings that it changes are not tested.')
  return {
    name,
    count,
    settings: started ? {...mounted, ...optionsIn(command, 'override')} : image.settings(variables, mounted),
    release: known?.image.release(known.tag),
    // The other images let variables override a mounted file.
    syntax:
      file && (started || image === BITNAMI)
        ? propertiesSyntax(`in ${file.path}`)
        : environmentSyntax(service, image, path),
    warnings,
  }
}

function environmentSyntax(service: Service, image: Image, path: string): Syntax {
  const variables = service.environment()
  return {
    place: `in the environment of each Kafka service in ${path}`,
    spell: (name, value) => image.variable(name, variables) + (service.listsVariables ? `=${value}` : `: "${value}"`),
  }
}

/** A service that starts Kafka itself bypasses the image's handling of variables. */
function startedFile(service: Service, path: string): Source {
  const file = mountedAt(service, path)
  if (file) return file
  throw new FileProblem(
    `${service.name} starts Kafka with ${path}, which exists only in its container. Pass that file, or ${DESCRIBE_INSTEAD}.`,
  )
}

function mountedProperties(service: Service, {configDirs}: Image): Source | undefined {
  const file = configDirs.map(dir => mountedAt(service, `${dir}/server.properties`)).find(Boolean)
  const other = service.mounts.find(({target}) => /\/(server|kafka|broker)\.properties$/.test(target))
  if (file || !other) return file
  throw new FileProblem(
    `${service.name} mounts ${other.from} where its image may not read it. Pass that file, or ${DESCRIBE_INSTEAD}.`,
  )
}

/** The file of the host that appears at this path in the container. */
function mountedAt({mounts}: Service, path: string): Source | undefined {
  for (const {source, from, target} of mounts) {
    const below = posix.relative(target, path)
    if (below.startsWith('..')) continue
    const file = posix.join(from, below)
    // A mount further up is usually there for the data.
    if (!below.includes('/') || source.has(file)) return source.open(file)
  }
  return undefined
}

/** The pairs of a repeated option, such as `--override NAME=VALUE`. */
function optionsIn(command: string, option: string): Settings {
  const pairs = command.matchAll(new RegExp(`--${option}[ =]+["']?([\\w.-]+)=["']?([^\\s"';]*)`, 'g'))
  return Object.fromEntries([...pairs].map(([, name, value]) => [name, value]))
}

/** Nodes of one cluster have different ids, and share an address of their controllers or ZooKeeper. */
function requireOneCluster([first, ...others]: NodeGroup[]): void {
  const idOf = ({settings}: NodeGroup): number => Number(settings['node.id'] ?? settings['broker.id'])
  const quorumOf = ({settings}: NodeGroup): string[] =>
    ['controller.quorum.voters', 'controller.quorum.bootstrap.servers', 'zookeeper.connect'].flatMap(
      name => settings[name]?.match(/[^,\s]+/g)?.map(address => address.replace(/^\d+@/, '')) ?? [],
    )
  const quorum = quorumOf(first)
  const foreign = others.find(other => {
    const own = quorumOf(other)
    const isApart = quorum.length > 0 && own.length > 0 && !own.some(address => quorum.includes(address))
    return isApart || (idOf(first) >= 0 && idOf(first) === idOf(other))
  })
  if (foreign)
    throw new FileProblem(
      `${first.name} and ${foreign.name} are in different clusters. Pass the output of docker compose config SERVICE… for one of them.`,
    )
}

function releaseProblem(releases: string[], nodes: Service[]): string | undefined {
  if (releases.length > 1) return `its services run Kafka ${releases.join(' and ')}`
  const open = nodes.find(({image}) => /\$\{[^/]*$/.test(image))
  return open && `the image ${open.image} has a variable without a value`
}

/** The topics of `kafka-topics --create` commands, and of KAFKA_CREATE_TOPICS=NAME:PARTITIONS:REPLICAS. */
function createdTopics(service: Service): NonNullable<Deployment['topics']> {
  const commands = service.command.split('kafka-topics').filter(part => part.includes('--create'))
  const listed = service.image.includes('wurstmeister/') && service.environment().KAFKA_CREATE_TOPICS
  return [
    ...commands.map(command => ({
      name: /--topic[ =]+["']?([^\s"';]+)/.exec(command)?.[1] ?? `those of ${service.name}`,
      settings: topicSettings(optionsIn(command, 'config'), /--replication-factor[ ="']+(\d+)/.exec(command)?.[1]),
    })),
    ...[...(listed || '').matchAll(/([\w.-]+):\d+:(\d+)/g)].map(([, name, replicas]) => ({
      name,
      settings: topicSettings({}, replicas),
    })),
  ]
}

function overrideWarnings(source: Source): string[] {
  const stem = /^((?:docker-)?compose)\.ya?ml$/.exec(basename(source.path))?.[1]
  const files = stem ? [`${stem}.override.yml`, `${stem}.override.yaml`].filter(file => source.has(file)) : []
  return files.map(file => `${file} is not read. To include it, pass the output of docker compose config.`)
}
