import {Flags, type Interfaces} from '@oclif/core'
import {APP_STEPS} from '../../../app/steps.ts'
import {CHAOS_FAULTS} from '../../../cluster/faults/nemesis.ts'
import {duration, integer} from '../../base.ts'
import {controllersFlag, engineFlags, settingFlags} from '../../engine-choice.ts'
import {rateFlag} from '../../rate.ts'
import {seedFlag} from '../../seed.ts'

/** `final` cannot be selected: it runs whenever the service has an aggregate. */
export const STEP_NAMES = Object.keys(APP_STEPS).filter(name => name !== 'final')

const text = (helpValue: string, summary: string) => Flags.string({helpValue, summary})
const repeatable = (helpValue: string, summary: string) =>
  Flags.string({helpValue, summary, multiple: true, multipleNonGreedy: true})

export const INSTANCES = 2
export const RATE = 200

export const appFlags = {
  options: text('FILE', 'TypeScript or JavaScript file with these options, and functions to encode, decode and feed'),
  input: repeatable('TOPIC', 'topic that the service reads'),
  output: repeatable('TOPIC', 'topic that it writes'),
  aggregate: repeatable('TOPIC', 'output to compare by final value per key, even if it carries ids'),
  feed: text('CMD|URL', 'deliver each input by a command or a POST request instead of a topic'),
  done: text('CMD', 'command that prints the stored results, one row per line'),
  sent: text('CMD', 'for a service without inputs: command that prints the values it meant to send'),
  reset: text('CMD', 'command that clears external state before the service starts from scratch'),
  value: repeatable('TEXT', 'template of an input, with {id}, {uuid} or {int}'),
  values: repeatable('FILE', 'file with one such template per line, or indented JSON'),
  key: repeatable('TEXT', 'template of the key (default: key-{key})'),
  header: repeatable('NAME=TEXT', 'template of a header'),
  ignore: repeatable('FIELD', 'JSON field to leave out when outputs are compared'),
  'ignore-topic': repeatable('TOPIC', 'topic that the service writes and that may lose records'),
  'dead-letters': repeatable('TOPIC', "topic in which a record with only the input's id counts as its dead letter"),
  schema: repeatable('[TOPIC=]FILE', 'Avro or Protobuf schema of the values'),
  'schema-id': repeatable('[TOPIC=]N', "schema id for Confluent's framing"),
  registry: text('URL', 'schema registry that assigns the schema ids'),
  env: repeatable('NAME=TEXT', 'variable for the service, with {bootstrap}, {broker}, {instance}, {port} or {dir}'),
  port: integer({min: 1, max: 65_535, summary: 'also serve the brokers at localhost:N, for a hard-coded address'}),
  instances: integer({min: 1, max: 9, default: INSTANCES, summary: 'number of instances (default: 2; 1 with --port)'}),
  rate: rateFlag({
    helpValue: 'R',
    whole: true,
    max: 10_000,
    default: RATE,
    summary: 'inputs per second (default: 200; 50 with --feed)',
  }),
  duplicates: Flags.string({
    helpValue: 'WORD',
    options: ['allowed', 'refused'],
    default: 'refused',
    summary: 'allowed: at-least-once delivery is intended (default: refused)',
  }),
  order: Flags.string({
    helpValue: 'WORD',
    options: ['key', 'any'],
    summary: 'any: outputs need not be ordered per key (default: key)',
  }),
  steps: text('LIST', `comma-separated steps to run: ${STEP_NAMES.join(', ')}`),
  outage: duration({summary: 'length of the outage in the steps all, cut, refuse and reject'}),
  within: duration({summary: 'how long the service may make no progress while inputs are pending (default: 1m)'}),
  faults: text('LIST', `comma-separated fault types, as for nemesis (default: ${CHAOS_FAULTS.join(', ')})`),
  for: duration({summary: 'how long to inject random faults (default: 30s)'}),
  ...engineFlags,
  ...settingFlags,
  nodes: integer({char: 'n', min: 1, max: 9, summary: 'number of brokers (default: 3)'}),
  controllers: controllersFlag,
  seed: seedFlag(),
  out: text('DIR', "folder for the reports and the service's logs"),
}

export type AppFlags = Partial<Interfaces.InferredFlags<typeof appFlags>>

/** Removes the defaults that the parser filled in, which a config file, `--port` or `--feed` may replace. */
export function withoutDefaults(flags: AppFlags, isGiven: (name: string) => boolean): AppFlags {
  const filled = Object.entries(appFlags).flatMap(([name, flag]) => (flag.default === undefined ? [] : [name]))
  return Object.fromEntries(Object.entries(flags).filter(([name]) => !filled.includes(name) || isGiven(name)))
}
