import {BITNAMI, bitnamiSettings, imageNamed, leadingVersion} from '../images.ts'
import {topicSettings} from '../kafka-names.ts'
import {DESCRIBE_INSTEAD, FileProblem} from '../problem.ts'
import type {Deployment, NodeGroup, Reader, Settings, Syntax} from '../reader.ts'
import type {Source} from '../source.ts'
import type {YamlValue} from '../yaml.ts'
import {propertiesIn, propertiesSyntax} from './properties.ts'

/** Up to chart 23, these settings have values of their own, with these defaults. */
const OLD_VALUES: Readonly<Record<string, [key: string, usual: string]>> = {
  'default.replication.factor': ['defaultReplicationFactor', '1'],
  'offsets.topic.replication.factor': ['offsetsTopicReplicationFactor', '1'],
  'transaction.state.log.replication.factor': ['transactionStateLogReplicationFactor', '1'],
  'transaction.state.log.min.isr': ['transactionStateLogMinIsr', '1'],
  'log.flush.interval.messages': ['logFlushIntervalMessages', '10000'],
  'log.flush.interval.ms': ['logFlushIntervalMs', '1000'],
  'log.retention.bytes': ['logRetentionBytes', '1073741824'],
  'log.retention.hours': ['logRetentionHours', '168'],
  'log.segment.bytes': ['logSegmentBytes', '1073741824'],
  'message.max.bytes': ['maxMessageBytes', '1000012'],
  'num.partitions': ['numPartitions', '1'],
  'auto.create.topics.enable': ['autoCreateTopicsEnable', 'true'],
  'delete.topic.enable': ['deleteTopicEnable', 'false'],
}
const OLD_KEYS = Object.values(OLD_VALUES).map(([key]) => key)
/** From chart 24, these add to the generated file, in this order. Chart 32 replaced the first two with the third. */
const ADDITIONS = ['extraConfig', 'extraConfigYaml', 'overrideConfiguration', 'secretConfig']
const NEW_KEYS = ['controller', 'broker']
  .flatMap(pool => ['replicaCount', 'controllerOnly', 'persistence', ...ADDITIONS].map(key => `${pool}.${key}`))
  .concat(ADDITIONS, 'listeners.client')
const COMMON_KEYS = ['kraft.enabled', 'externalZookeeper', 'provisioning.topics', 'auth.clientProtocol']
const ELSEWHERE = ['existingConfigmap', 'existingSecretConfig']

/** The last chart of each kind of values, and the Kafka that it installs. */
const CHART_RELEASES = {23: '3.5', 31: '3.9', 32: '4.0'}

type Nodes = Pick<Deployment, 'groups' | 'syntax' | 'warnings'>

export const bitnamiChart: Reader = {
  engine: 'kafka',
  format: "Helm values of Bitnami's Kafka chart",
  recognises: source => valuesIn(source).length > 0,
  read(source) {
    const [values, second] = valuesIn(source)
    if (second) throw new FileProblem('it has several sets of values. Pass the output of helm get values --all.')
    const chart = chartOf(values)
    const isOld = chart === 23
    const {groups, syntax, warnings = []} = isOld ? oldNodes(values) : newNodes(values)
    const scopes = isOld ? [values] : groups.filter(({count}) => count).map(({name}) => values.at(name))
    if (scopes.some(scope => scope.at('persistence', 'enabled').flag === false))
      warnings.push('Persistence is off: a pod that is replaced loses its disk. The tested nodes keep theirs.')
    return {
      groups,
      topics: topicsOf(values.at('provisioning')),
      release: leadingVersion(values.at('image', 'tag').text ?? '') ?? CHART_RELEASES[chart],
      syntax: {...syntax, place: `${syntax.place} in ${source.path}`},
      warnings,
    }
  },
}

/** The values may be those of a parent chart, or part of a Flux or Argo CD resource. */
function valuesIn({documents}: Source): YamlValue[] {
  return documents
    .flatMap(root => [root, root.at('spec', 'values'), root.at('spec', 'source', 'helm', 'valuesObject')])
    .flatMap(values => [values.at('kafka'), values].find(isOfChart) ?? [])
}

function isOfChart(values: YamlValue): boolean {
  const repository = values.at('image', 'repository').text ?? values.at('image').text
  const known = imageNamed(repository ?? '')
  if (known) return known.image === BITNAMI && values.at('image', 'repository').isSet
  if (repository && !repository.endsWith('kafka')) return false
  return hasAny(values, [...NEW_KEYS, ...OLD_KEYS, ...COMMON_KEYS])
}

function hasAny(values: YamlValue, paths: readonly string[]): boolean {
  return paths.some(path => path.split('.').reduce((value, key) => value.at(key), values).isSet)
}

function chartOf(values: YamlValue): keyof typeof CHART_RELEASES {
  if (!hasAny(values, NEW_KEYS) && hasAny(values, [...OLD_KEYS, 'replicaCount'])) return 23
  return isBefore32(values) ? 31 : 32
}

/** Helm accepts values that the chart does not use. */
function ignoredValues(values: YamlValue): string[] {
  const outdated = [...OLD_KEYS, 'replicaCount', 'persistence'].filter(key => values.at(key).isSet)
  return [
    ...(outdated.length > 0 ? [`From chart 24, these values have no effect: ${outdated.join(', ')}.`] : []),
    ...(hasExtraConfig(values) ? ['extraConfig is tested, but has no effect from chart 32.'] : []),
  ]
}

function hasExtraConfig(values: YamlValue): boolean {
  return scopesOf(values).some(scope => hasAny(scope, ['extraConfig', 'extraConfigYaml']))
}

function isBefore32(values: YamlValue): boolean {
  return hasExtraConfig(values) || usesZooKeeper(values)
}

function scopesOf(values: YamlValue): YamlValue[] {
  return [values, values.at('controller'), values.at('broker')]
}

function usesZooKeeper(values: YamlValue): boolean {
  return values.at('zookeeper', 'enabled').flag || values.at('externalZookeeper', 'servers').isSet
}

function requireInline(scope: YamlValue, keys: readonly string[]): void {
  const reference = keys.map(key => scope.at(key)).find(value => value.isSet)
  if (reference) throw new FileProblem(`${reference.path} keeps settings outside the file. Pass ${DESCRIBE_INSTEAD}.`)
}

/** A mapping, or the text of a properties file. */
function settingsIn(value: YamlValue): Settings {
  return value.text === undefined ? value.settings : propertiesIn(value.text)
}

/** From chart 24, the chart writes server.properties, and the image then ignores the KAFKA_CFG_ variables. */
function newNodes(values: YamlValue): Nodes {
  for (const scope of scopesOf(values)) requireInline(scope, ELSEWHERE)
  const isOlder = isBefore32(values)
  if (isOlder && scopesOf(values).some(scope => scope.at('overrideConfiguration').isSet))
    throw new FileProblem(
      'it mixes overrideConfiguration (chart 32) with extraConfig or ZooKeeper (up to 31). Remove what your chart ignores.',
    )
  const layersOf = (pool: YamlValue): YamlValue[] => {
    const config = pool.at('config').isSet ? pool.at('config') : values.at('config')
    const additions = config.isSet && isOlder ? ['secretConfig'] : ADDITIONS
    return [config, ...additions.flatMap(key => [values.at(key), pool.at(key)])].filter(layer => layer.isSet)
  }
  const group = (name: string, usual: number, roles: string): NodeGroup => ({
    name,
    count: values.at(name, 'replicaCount').count ?? usual,
    settings: Object.assign(quorumOf(values, roles), ...layersOf(values.at(name)).map(settingsIn)),
  })
  const controllerRoles = values.at('controller', 'controllerOnly').flag ? 'controller' : 'controller,broker'
  const groups = [group('controller', usesZooKeeper(values) ? 0 : 3, controllerRoles), group('broker', 0, 'broker')]
  const last = layersOf(values.at(groups[1].count ? 'broker' : 'controller')).at(-1)
  const place = last ? `under ${last.path}` : `under ${isOlder ? 'extraConfigYaml' : 'overrideConfiguration'}`
  return {
    groups,
    syntax: last?.text ? propertiesSyntax(place) : {place, spell: (name, value) => `${name}: ${value}`},
    warnings: ignoredValues(values),
  }
}

/** Up to chart 23, the values become variables of the image, unless `config` replaces them all. */
function oldNodes(values: YamlValue): Nodes {
  requireInline(values, [...ELSEWHERE, 'extraEnvVarsCM', 'extraEnvVarsSecret'])
  // A leading underscore keeps Helm from writing a large number as a float.
  const own = Object.entries(OLD_VALUES).map(([name, [key, usual]]) => [
    name,
    values.at(key).text?.replace('_', '') ?? usual,
  ])
  const variables = values.at('extraEnvVars').items.map(item => [item.at('name').text, item.at('value').text ?? ''])
  const config = values.at('config')
  const settings = config.isSet
    ? settingsIn(config)
    : {...Object.fromEntries(own), ...bitnamiSettings(Object.fromEntries(variables))}
  const asValues: Syntax = {
    place: 'among the values',
    spell: (name, value) =>
      name in OLD_VALUES
        ? `${OLD_VALUES[name][0]}: "${value}"`
        : `extraEnvVars: [{name: ${BITNAMI.variable(name, {})}, value: "${value}"}]`,
  }
  const count = values.at('replicaCount').count ?? 1
  return {
    groups: [{name: 'kafka', count, settings: {...quorumOf(values, 'controller,broker'), ...settings}}],
    syntax: config.isSet ? propertiesSyntax(`under ${config.path}`) : asValues,
    warnings: [
      'The values are read as those of chart 23. Later charts ignore replicaCount and the settings beside it.',
    ],
  }
}

function quorumOf(values: YamlValue, roles: string): Settings {
  return usesZooKeeper(values) ? {'zookeeper.connect': 'zookeeper'} : {'process.roles': roles}
}

function topicsOf(provisioning: YamlValue): Deployment['topics'] {
  if (!provisioning.at('enabled').flag) return []
  const usual = provisioning.at('replicationFactor').text ?? '1'
  return provisioning.at('topics').items.map(topic => ({
    name: topic.at('name').text ?? topic.path,
    settings: topicSettings(topic.at('config').settings, topic.at('replicationFactor').text ?? usual),
  }))
}
