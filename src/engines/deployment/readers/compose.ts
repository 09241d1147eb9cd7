// Finds the Kafka cluster among the services of a Compose file.
import {posix} from 'node:path'
import {hostFileAt} from '../compose/container-files.ts'
import {isKafkaNode, kafkaService, optionsIn} from '../compose/kafka-service.ts'
import {Project} from '../compose/project.ts'
import type {Service} from '../compose/service.ts'
import {topicSettings} from '../kafka-names.ts'
import {FileProblem} from '../problem.ts'
import type {Deployment, NodeGroup, Reader} from '../reader.ts'
import {withPlaceholders} from '../variables.ts'
import type {YamlValue} from '../yaml.ts'

const NATS_IMAGE = /(^|\/)nats(-server)?([:@]|$)/

export const compose: Reader = {
  engine: 'kafka',
  format: 'a Compose file',
  mergesFiles: true,
  recognises: ({documents}) => documents.some(isComposeDocument),
  whyNotFor(engine, source) {
    const {services} = new Project(source)
    const hasKafka = services.some(isKafkaNode)
    const server = services.find(({image}) => NATS_IMAGE.test(image))
    if (server && (engine === 'nats' || !hasKafka)) return askForNatsConf(server)
    if (hasKafka) return undefined
    return whyNoKafka(services)
  },
  read(source) {
    const {services, files} = new Project(source)
    const all = services.filter(isKafkaNode)
    const others = services.filter(service => !all.includes(service))
    const {nodes, warnings} = enabledNodes(all)
    const started = nodes.filter(node => node.count > 0)
    if (started.length === 0) throw new FileProblem('scale or deploy.replicas is 0 for every Kafka service.')
    const groups = started.map(node => kafkaService(node, others))
    requireUndisputed(groups, new Project(source, 'kept'))
    requireOneCluster(groups)
    const releases = [...new Set(groups.flatMap(group => group.release ?? []))]
    if (files.length > 1 && source.overrides.length === 0)
      warnings.push(
        `${files.map(file => file.path).join(' and ')} are merged, as by docker compose up. To test one alone, pass <(docker compose -f FILE config).`,
      )
    return {
      groups,
      topics: services.filter(service => service.isEnabled || nodes.includes(service)).flatMap(createdTopics),
      release: releases[0],
      releaseProblem: releaseProblem(releases, started),
      merged: files,
      syntax: groups[0].syntax,
      warnings: [...warnings, ...groups.flatMap(group => group.warnings)],
    }
  },
}

/** In the first version of the format, the services are at the top level. */
function isComposeDocument(root: YamlValue): boolean {
  const hasServices = (parent: YamlValue, marks: string[]): boolean =>
    parent.keys.some(name => marks.every(mark => parent.at(name, mark).isSet))
  const marks = ['image', 'build', 'extends', 'environment', 'env_file', 'deploy', 'provider']
  if (root.at('kind').isSet) return false
  if (root.at('include').isSet || marks.some(mark => hasServices(root.at('services'), [mark]))) return true
  return root.keys.some(name => root.at(name, 'image').text !== undefined && root.at(name, 'environment').isSet)
}

function whyNoKafka(services: readonly Service[]): string {
  const built = services.filter(service => service.isBuilt).map(service => service.name)
  const images = [...new Set(services.filter(service => !service.isBuilt).map(({image, name}) => image || name))]
  const facts = [
    "no service has a known image of Apache Kafka or a broker's variables",
    ...(images.length > 0 ? [`it runs ${withPlaceholders(images.join(', '))}`] : []),
    ...(built.length > 0 ? [`chronik does not read the build of ${built.join(', ')}`] : []),
  ]
  const mayBeOverride = services.some(service => !service.isBuilt && !service.image)
  const ifOverride = mayBeOverride ? ' If this file overrides another, pass --config BASE --config THIS.' : ''
  return `${facts.join('; ')}. Pass the broker's own server.properties or nats-server.conf.${ifOverride}`
}

function askForNatsConf(server: Service): string {
  const named = /(?:^|\s)(?:-c|--?config)[\s=]+["']?([^\s"']+)/.exec(server.command)?.[1]
  const usual = ['/etc/nats/nats-server.conf', '/nats-server.conf']
  const paths = named ? [posix.resolve(server.workingDir ?? '/', named)] : usual
  const mount = paths.flatMap(path => hostFileAt(server, path) ?? [])[0]
  const file = mount ?? (named ? `the file that it has at ${named}` : 'such a file with its options')
  return `${server.name} runs NATS, whose options chronik reads only from a nats-server.conf. With --engine nats, pass ${withPlaceholders(file)}.`
}

/** If no Kafka service is active, and one profile has all of them, the user means that profile. */
function enabledNodes(all: Service[]): {nodes: Service[]; warnings: string[]} {
  const profilesOf = (services: Service[]): string[] => [...new Set(services.flatMap(service => service.profiles))]
  const shown = (services: Service[]): string => withPlaceholders(profilesOf(services).join(', '))
  const nodes = all.filter(node => node.isEnabled)
  const inactive = all.filter(node => !node.isEnabled)
  if (inactive.length === 0) return {nodes, warnings: []}
  if (nodes.length > 0) {
    const names = inactive.map(node => node.name).join(', ')
    return {nodes, warnings: [`Not tested, because COMPOSE_PROFILES has none of ${shown(inactive)}: ${names}.`]}
  }
  const common = profilesOf(all).find(profile => all.every(node => node.profiles.includes(profile)))
  if (common === undefined)
    throw new FileProblem(`its Kafka services have the profiles ${shown(all)}. Choose with COMPOSE_PROFILES=NAME.`)
  return {nodes: all, warnings: [`The profile ${withPlaceholders(common)} is tested, although it is not active.`]}
}

/** `other` is the same project, as earlier releases of Compose merge it. */
function requireUndisputed(groups: NodeGroup[], other: Project): void {
  for (const node of groups) {
    const service = other.services.find(({name}) => name === node.name)
    const earlier = service ? kafkaService(service, []).settings : {}
    const disputed = Object.keys({...node.settings, ...earlier}).find(name => node.settings[name] !== earlier[name])
    if (disputed)
      throw new FileProblem(
        `${node.name} sets ${disputed} back to a value that it inherits, and releases of Compose disagree on the result. Pass <(docker compose config).`,
      )
  }
}

/** Nodes of one cluster share an address of their controllers or ZooKeeper, and have different ids. */
function requireOneCluster(groups: NodeGroup[]): void {
  const quorumOf = ({settings}: NodeGroup): string[] =>
    ['controller.quorum.voters', 'controller.quorum.bootstrap.servers', 'zookeeper.connect'].flatMap(
      name => settings[name]?.match(/[^,\s]+/g)?.map(address => address.replace(/^\d+@/, '')) ?? [],
    )
  const chooseOne = 'the output of docker compose config SERVICE… for one of them'
  const [first, ...others] = groups.filter(group => quorumOf(group).length > 0)
  const foreign = others.find(other => !quorumOf(other).some(address => quorumOf(first).includes(address)))
  if (foreign) throw new FileProblem(`${first.name} and ${foreign.name} are in different clusters. Pass ${chooseOne}.`)
  const owners = new Map<number, string>()
  for (const {name, count = 1, settings} of groups) {
    const id = Number(settings['node.id'] ?? settings['broker.id'])
    if (!(id >= 0)) continue
    if (count > 1)
      throw new FileProblem(`the ${count} replicas of ${name} have the same id, ${id}, so only one of them can run.`)
    if (owners.has(id))
      throw new FileProblem(
        `${owners.get(id)} and ${name} have the same id, ${id}. Give each its own. If they are separate clusters, pass ${chooseOne}.`,
      )
    owners.set(id, name)
  }
}

function releaseProblem(releases: string[], nodes: Service[]): string | undefined {
  if (releases.length > 1) return `its services run Kafka ${releases.join(' and ')}`
  const open = nodes.map(({image}) => withPlaceholders(image)).find(image => /\$\{[^/]*$/.test(image))
  return open && `the image ${open} has a variable without a value`
}

/** The topics of `kafka-topics --create` commands, and of KAFKA_CREATE_TOPICS=NAME:PARTITIONS:REPLICAS. */
function createdTopics(service: Service): NonNullable<Deployment['topics']> {
  const commands = withPlaceholders(service.command)
    .split('kafka-topics')
    .filter(part => part.includes('--create'))
  const listed = service.image.includes('wurstmeister/') && service.environment({skipMissing: true}).KAFKA_CREATE_TOPICS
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
