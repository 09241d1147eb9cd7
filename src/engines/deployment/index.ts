// Reads the file of `--config` for a built-in engine.

import type {EngineOptions, EngineRules, FileOrigin} from '../../base/contracts/engine.ts'
import {describeSize} from '../../base/contracts/layout.ts'
import {UsageError} from '../../base/errors.ts'
import {parseProperties} from '../../base/java-properties.ts'
import {oneLine} from '../../base/one-line.ts'
import {releaseInSeries} from '../kafka/find.ts'
import {isOlder} from '../releases.ts'
import {planKafka} from './kafka.ts'
import {usesZooKeeper} from './kafka-layout.ts'
import {REPLICAS} from './kafka-names.ts'
import {planNats} from './nats.ts'
import {FileProblem} from './problem.ts'
import type {Deployment, Layout, Overrides, Reader, Settings, Syntax} from './reader.ts'
import {readerOf} from './readers/index.ts'
import type {Source} from './source.ts'
import {unreadSettings} from './unread.ts'

const PLANNERS = {kafka: planKafka, nats: planNats}

export interface FileRequest extends Overrides {
  engine: string
  rules: EngineRules
  source: Source
  /** What runs if neither the flags nor the file name a release. */
  defaultRelease?: string
  /** Those of an existing cluster that is started again. */
  stored?: EngineOptions
}

export interface FileConfiguration {
  format: string
  settings: Settings
  layout: Layout
  /** The file's, unless the flags name one. */
  release?: string
  notes: string[]
  origin: FileOrigin
}

/** The engine that a file configures. Throws a `UsageError` for an unknown format. */
export function engineOfSource(source: Source): string {
  try {
    return readerOf(source).engine
  } catch (error) {
    if (!(error instanceof FileProblem)) throw error
    throw new UsageError(oneLine(`${source.path}: ${error.message}`))
  }
}

/** Throws a `UsageError` that names the cause if the file cannot be tested. */
export function readDeployment(request: FileRequest): FileConfiguration {
  const {source} = request
  let reader: Reader | undefined
  try {
    reader = readerOf(source, request.engine)
    if (source.overrides.length > 0 && !reader.mergesFiles)
      throw new FileProblem('only Compose files can be merged. Pass --config once, and change settings with --set.')
    const cause = reader.whyNotFor?.(request.engine, source)
    if (cause) throw new FileProblem(cause)
    if (reader.engine !== request.engine) throw new FileProblem(`it needs --engine ${reader.engine}.`)
    const configuration = configurationOf(reader, source, request)
    const {origin, properties = {}} = request.stored ?? {}
    return origin?.isLiteral ? literally(configuration, properties, source) : configuration
  } catch (error) {
    if (!(error instanceof FileProblem)) throw error
    throw new UsageError(oneLine(`${source.path}${reader ? ` (${reader.format})` : ''}: ${error.message}`))
  }
}

function configurationOf(reader: Reader, source: Source, request: FileRequest): FileConfiguration {
  const deployment = reader.read(source)
  const {releaseProblem, syntax, warnings = []} = deployment
  const stated = statedRelease(deployment)
  if (releaseProblem && !request.release)
    throw new FileProblem(`${releaseProblem}. Name the release with --engine ${request.engine}@VERSION.`)
  const release = stated && !request.release ? releaseInSeries(stated) : undefined
  const tested = request.release ?? release ?? request.defaultRelease
  if (!stated && !request.release)
    warnings.push(`The file names no release, and results differ by release. Add --engine ${request.engine}@VERSION.`)
  const plan = PLANNERS[reader.engine](deployment, {...request, release: tested})
  const omitted = `chronik overrides or omits these keys of ${source.path}: ${plan.omitted.join(', ')}.`
  const lines = (texts: string[]): string[] => [...new Set(texts)].map(text => oneLine(text))
  return {
    format: reader.format,
    settings: plan.settings,
    layout: plan.layout,
    release,
    notes: lines([...(plan.omitted.length > 0 ? [omitted] : []), ...plan.notes]),
    origin: {
      summary: lines([
        `Read ${source.path} as ${reader.format}${describeOverrides(source)}.`,
        `Release: ${describeRelease(tested, stated)}`,
        `Cluster: ${describeLayout(plan.layout)}`,
        `Settings: ${plan.decisive.join(', ')}`,
      ]),
      warnings: lines([...warnings, ...unreadSettings(source, deployment), ...plan.warnings]),
      place: syntax.place,
      spelled: spelledAdvice(syntax, request),
    },
  }
}

/** The configuration without the release, the size and the replication factor that the file only implies. */
function literally(read: FileConfiguration, stored: Settings, {text}: Source): FileConfiguration {
  const stated = parseProperties(text)
  const settings = Object.fromEntries([
    ...Object.entries(stored).filter(([name]) => stated.has(name)),
    ...Object.entries(read.settings).filter(([name]) => name !== REPLICAS || stated.has(name)),
  ])
  return {...read, settings, layout: {}, release: undefined, origin: {...read.origin, summary: [], warnings: []}}
}

function statedRelease({release, groups}: Deployment): string | undefined {
  // Kafka 4 has no ZooKeeper mode.
  return usesZooKeeper(groups) && !(release && isOlder(release, '4')) ? '3' : release
}

function describeOverrides({overrides}: Source): string {
  return overrides.length > 0 ? `, overridden by ${overrides.map(file => file.path).join(', then ')}` : ''
}

function describeRelease(tested = 'the default', stated?: string): string {
  if (stated === undefined || stated === tested) return tested
  return `${tested} (the file implies ${stated}${stated.split('.').length < 3 ? '.x' : ''})`
}

function describeLayout({nodes, controllers}: Layout): string {
  if (nodes !== undefined) return describeSize(nodes + (controllers ?? 0), controllers)
  return `the default number of brokers (not in the file; set it with -n)${controllers ? `, controllers: ${controllers}` : ''}`
}

/** Every change that chronik may advise, in the syntax of the file. */
function spelledAdvice({spell}: Syntax, {rules, set}: FileRequest): Settings {
  const {safeSettings = [], syncsOnlyWith: sync} = rules
  const changes = safeSettings.map(({name, safe}) => [name, String(safe)])
  if (rules.describesConfigs) changes.push([REPLICAS, '3'])
  if (sync) changes.push([sync.brokerName ?? sync.name, sync.value])
  const inFile = changes.filter(([name]) => !(name in set))
  return Object.fromEntries(inFile.map(([name, value]) => [`${name}=${value}`, spell(name, value)]))
}
