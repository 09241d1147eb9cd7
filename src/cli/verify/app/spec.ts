import {resolve} from 'node:path'
import {isUrl} from '../../../app/http.ts'
import {fill} from '../../../app/placeholders.ts'
import type {AppSpec, InputKind, SchemaSpec} from '../../../app/spec.ts'
import {UsageError} from '../../../base/errors.ts'
import {oneLine} from '../../../base/one-line.ts'
import {wholeNumber} from '../../../base/units.ts'
import {flagValue} from '../../errors.ts'
import {topicProblem} from '../../kafka.ts'
import {readUserText} from '../../user-file.ts'
import type {AppOptions} from './config-file.ts'
import {INSTANCES, RATE} from './flags.ts'
import {templatesIn} from './values-file.ts'

const FEED_RATE = 50
/** Clients back off for up to half of this time before they retry. */
const STALL_MS = 60_000
const GRACE_MS = 10_000

export const EXAMPLE = 'chronik verify app --input orders --output invoices -- node billing.js'

/** Validates the options of `verify app`, and fills in the defaults. */
export function appSpecOf(o: AppOptions): AppSpec {
  const {command, options: config, done, feed, port, registry, reset, sent, aggregate: aggregates = [], ignore = []} = o
  const inputs = [...new Set(o.input)]
  const outputs = [...new Set([...(o.output ?? []), ...aggregates])]
  const isFed = feed !== undefined || o.hasFeedFunction === true
  if (command.length === 0) throw new UsageError("Give the service's command after --", EXAMPLE)
  if (inputs.length + outputs.length === 0 && done === undefined) {
    if (isFed) throw new UsageError('With --feed, also give --output TOPIC or --done CMD')
    throw new UsageError('Name the topics of the service with --input, --output or both', EXAMPLE)
  }
  const problem = problemOf(o, {inputs, outputs, isFed})
  if (problem !== undefined) throw new UsageError(oneLine(problem))
  return {
    command,
    cwd: process.cwd(),
    env: Object.fromEntries(Object.entries(process.env).flatMap(([k, v]) => (v === undefined ? [] : [[k, v]]))),
    extraEnv: pairsOf('env', o.env),
    config,
    inputs,
    outputs,
    aggregates,
    kinds: (isFed ? [''] : inputs).flatMap(topic => kindsOf(topic, inputs, o)),
    feed,
    done,
    sent,
    reset,
    ignore,
    ignoredTopics: o['ignore-topic'] ?? [],
    deadLetterTopics: o['dead-letters'],
    schemas: schemasOf(o, inputs, outputs, isFed),
    registry,
    port,
    instances: o.instances ?? (port === undefined ? INSTANCES : 1),
    rate: o.rate ?? (isFed ? FEED_RATE : RATE),
    duplicatesAllowed: o.duplicates === 'allowed',
    anyOrder: o.order === 'any',
    outageMs: o.outage,
    standsMs: o.within ?? STALL_MS,
    graceMs: o.within ?? GRACE_MS,
  }
}

function problemOf(
  o: AppOptions,
  {inputs, outputs, isFed}: {inputs: string[]; outputs: string[]; isFed: boolean},
): string | undefined {
  const hasInputs = isFed || inputs.length > 0
  const both = inputs.find(topic => outputs.includes(topic))
  const idle = (['done', 'aggregate', 'key', 'header'] as const).find(name => o[name] !== undefined)
  const empty = (['feed', 'done', 'sent', 'reset'] as const).find(name => o[name]?.trim() === '')
  if (both !== undefined) return `${both} is both --input and --output`
  if (o['ignore-topic']?.some(topic => outputs.includes(topic))) return '--ignore-topic names an --output'
  if (o['dead-letters']?.some(topic => inputs.includes(topic) || o['ignore-topic']?.includes(topic)))
    return '--dead-letters names an --input or an --ignore-topic'
  if (empty) return `--${empty} is empty`
  if (isFed && inputs.length > 0) return 'Inputs come from --feed or from --input, not from both'
  if (!hasInputs && idle) return `--${idle} needs --input or --feed`
  if (hasInputs && o.sent !== undefined) return '--sent is for a service without --input or --feed'
  if (o.port !== undefined && (o.instances ?? 1) > 1)
    return '--port runs one instance, because instances are told apart by the address that they connect to'
  if (o.feed !== undefined && isUrl(o.feed) && !URL.canParse(fill(o.feed, {port: 1, instance: 1})))
    return '--feed is not a valid URL'
  if (o.registry !== undefined && !(isUrl(o.registry) && URL.canParse(o.registry)))
    return '--registry must be an http or https URL'
  if (!o.schema && (o.registry !== undefined || o['schema-id'])) return '--registry and --schema-id need --schema'
  return [...inputs, ...outputs].map(topicProblem).find(Boolean)
}

function kindsOf(topic: string, inputs: readonly string[], o: AppOptions): InputKind[] {
  // With one input topic, a template may itself start with `TOPIC=`.
  const own = (all: readonly string[] | undefined): string[] => forTopic(topic, inputs.length > 1 ? inputs : [], all)
  const values = [...own(o.value), ...own(o.values).flatMap(templatesIn)]
  const [key = 'key-{key}', second] = own(o.key)
  if (second !== undefined) throw new UsageError('--key is given twice for one topic')
  const headers = pairsOf('header', o.header)
  return (values.length > 0 ? values : [`${topic || 'input'}-{id}`]).map(value => ({topic, key, value, headers}))
}

/** The values that start with `TOPIC=`, or else those that name none of the topics. */
function forTopic(topic: string, topics: readonly string[], values: readonly string[] = []): string[] {
  const named = (value: string): string | undefined => topics.find(one => value.startsWith(`${one}=`))
  const own = values.filter(value => named(value) === topic).map(value => value.slice(topic.length + 1))
  return own.length > 0 ? own : values.filter(value => named(value) === undefined)
}

/** A schema without a topic is that of the inputs. */
function schemasOf(o: AppOptions, inputs: readonly string[], outputs: readonly string[], isFed: boolean): SchemaSpec[] {
  const topics = [...inputs, ...outputs]
  const unnamed = o.schema?.find(value => !topics.some(topic => value.startsWith(`${topic}=`)))
  if (unnamed !== undefined && isFed)
    throw new UsageError('--schema does not encode the inputs of --feed. For an output, write --schema TOPIC=FILE')
  if (unnamed !== undefined && (inputs.length === 0 || /^[\w.-]+=/.test(unnamed)))
    throw new UsageError(`--schema ${oneLine(unnamed)}: write TOPIC=FILE, with one of ${topics.join(', ')}`)
  return topics.flatMap(topic => {
    const given = o.schema?.filter(value => inputs.includes(topic) || value.startsWith(`${topic}=`))
    const [schema, second] = forTopic(topic, topics, given)
    if (schema === undefined) return []
    if (second !== undefined) throw new UsageError(`--schema is given twice for ${topic}`)
    const [, file = schema, message] = /^(.*\.proto)#([\w.]+)$/.exec(schema) ?? []
    readUserText(file)
    const [id] = forTopic(topic, topics, o['schema-id']).map(text =>
      flagValue('schema-id', () => wholeNumber(text, 0, 2 ** 31 - 1)),
    )
    return [{topic, file: resolve(file), message, id}]
  })
}

function pairsOf(flag: string, pairs: readonly string[] = []): Record<string, string> {
  return Object.fromEntries(
    pairs.map(pair => {
      const at = pair.indexOf('=')
      if (at < 1) throw new UsageError(`--${flag} ${oneLine(pair)}: write NAME=TEXT`)
      return [pair.slice(0, at), pair.slice(at + 1)]
    }),
  )
}
