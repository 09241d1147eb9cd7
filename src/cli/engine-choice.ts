import {Flags} from '@oclif/core'
import {ALL_VOTE_MAX} from '../base/contracts/first-members.ts'
import {UsageError} from '../base/errors.ts'
import {accepts, DEFAULT_ENGINE, ENGINE_NAMES, notAccepted, resolveEngine, type UserOptions} from '../engines/index.ts'
import {configuredEngine, type EngineChoice, type TypedSettings} from '../engines/settings.ts'
import {integer} from './base.ts'

/** Flags that select the engine of a new cluster, and its installation. */
export const engineFlags = {
  engine: Flags.string({
    char: 'e',
    helpValue: 'ENGINE',
    summary: `broker to run: ${ENGINE_NAMES.join(', ')}, NAME@VERSION or an engine file (default: ${DEFAULT_ENGINE})`,
  }),
  binary: Flags.string({
    helpValue: 'PATH',
    summary: "path of the broker's program (CHRONIK_SERVER for chronik-server)",
  }),
  'kafka-home': Flags.string({
    helpValue: 'DIR',
    summary: 'directory of Apache Kafka or its jars (KAFKA_HOME, otherwise the one from `engine install kafka`)',
  }),
} as const

/** Flags that configure the brokers of a new cluster. */
export const settingFlags = {
  set: Flags.string({
    helpValue: 'K=V',
    multiple: true,
    multipleNonGreedy: true,
    summary: 'broker setting or topic default, such as min.insync.replicas=1 or timing=calm',
  }),
  config: Flags.string({
    helpValue: 'FILE',
    multiple: true,
    multipleNonGreedy: true,
    summary:
      'server.properties, Compose, env, Strimzi or Helm values file, or nats-server.conf; it chooses the engine, and flags override it; repeat it to merge Compose files',
  }),
} as const

interface EngineFlags extends TypedSettings {
  engine?: string
  binary?: string
  'kafka-home'?: string
}

export function optionsOf(flags: EngineFlags): UserOptions {
  return {binary: flags.binary, kafkaHome: flags['kafka-home']}
}

/** The engine that the flags select. Throws if it is not installed. */
export function chosenEngine(flags: EngineFlags): Promise<EngineChoice> {
  return configuredEngine(flags.engine, optionsOf(flags), flags)
}

/** The engines of a list such as `embedded,kafka`, each with the options that it accepts. */
export async function chosenEngines(flags: EngineFlags): Promise<EngineChoice[]> {
  if (flags.engine === undefined && flags.config !== undefined) return [await chosenEngine(flags)]
  const words = [...new Set((flags.engine ?? DEFAULT_ENGINE).split(','))]
  const engines = await Promise.all(words.map(async word => (await resolveEngine(word)).engine))
  const twice = engines.find(engine => engines.some(other => other !== engine && other.name === engine.name))
  if (twice) throw new UsageError(`Two engine files are named ${twice.name}. Rename one of them.`)
  const given = Object.entries(optionsOf(flags)) as Array<[keyof UserOptions, string | undefined]>
  for (const [option, value] of given)
    if (value !== undefined && !engines.some(engine => accepts(engine, option))) throw notAccepted(option)
  return Promise.all(
    words.map((word, at) => {
      const options = Object.fromEntries(given.filter(([option]) => accepts(engines[at], option)))
      // The default is left out of the command that repeats a run.
      return configuredEngine(word === DEFAULT_ENGINE && flags.config === undefined ? undefined : word, options, flags)
    }),
  )
}

export const controllersFlag = integer({
  min: 0,
  max: ALL_VOTE_MAX - 1,
  summary: 'number of separate controllers, in addition to the -n brokers (0: combined nodes)',
})
