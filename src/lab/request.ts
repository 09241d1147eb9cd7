// What a run was asked to do, as data. The report stores it, and the rerun command is rendered from it.

import type {ClaimId} from '../base/contracts/claims.ts'
import type {FileSystemModel} from '../base/contracts/power-loss.ts'
import {secretsGiven, secretsInShell} from '../base/redaction/collect.ts'
import {KnownSecrets, knownSecrets} from '../base/redaction/known-secrets.ts'
import {type Redaction, redactArguments, redactText, redactWord, withoutSpans} from '../base/secrets.ts'
import {shellWord} from '../base/shell-word.ts'
import {formatRate} from '../base/units.ts'
import type {PromiseName} from '../checks/promise/names.ts'

/**
 * The flags of `verify` that decide what is tested, in camel case. A field here and a flag in src/cli/verify/flags.ts
 * are all that an option needs to reach the suite host, the report, the rerun command and `rerun-failed`.
 */
export interface RunOptions {
  nodes?: number
  controllers?: number
  /** `NAME[@VERSION]` or an engine file. Absent: the embedded broker. */
  engine?: string
  binary?: string
  kafkaHome?: string
  /** A list only if `--config` was repeated. */
  config?: string | readonly string[]
  set?: readonly string[]
  to?: string
  acks?: 'all' | '1'
  incidents?: string
  noRerun?: boolean
  /** A duration, as it was typed. */
  for?: string
  /** Files of workloads that the crash search traces too. */
  workload?: readonly string[]
  /** The shell commands that the crash search tests instead of a cluster, and the time limit of each. */
  setup?: string
  run?: string
  check?: string
  adapter?: string
  commandTimeout?: string
  /** The file of accepted findings. */
  accepted?: string
  /** The crash search may pass although its test accepts an emptied disk. */
  allowDataLoss?: boolean
  /** A file that is moved in from outside the simulated disk comes from the same file system. */
  sameFileSystem?: boolean
  /** The crash search uses none of its speed-ups. */
  noShortcuts?: boolean
  /** Only the brief form of the suite. */
  brief?: boolean
  /** Only the rapid faults of `raft`, until the leader has changed so many times. */
  leaderChanges?: number
  plant?: string
  powerLoss?: boolean
  /** The model of every power loss of the run. */
  fileSystem?: FileSystemModel
  /** Absent: the engine's own. */
  promise?: PromiseName
  /** Writes per second. */
  rate?: number
  seed?: string
  /** A partial result exits 0. */
  allowPartial?: boolean
  /** The claims that may stay untested. */
  waive?: ClaimId[]
  /** A warning fails the run. */
  strict?: boolean
}

export interface RunRequest extends RunOptions {
  /** A built-in suite, or the path of a lab as it was typed. */
  suite: string
  seed: string
  /** The name or directory of an existing cluster. Both absent: a temporary one. */
  cluster?: string
  dir?: string
  /** `verify app`: the values of its own flags, and the service's command. */
  app?: {flags: Record<string, string[]>; command: string[]}
}

export const COMMAND_PARTS = ['setup', 'run', 'check', 'adapter'] as const

/** Do these options give the search a program to run, instead of a cluster? */
export function hasCommand({run, adapter}: Pick<RunOptions, 'run' | 'adapter'>): boolean {
  return (run ?? adapter) !== undefined
}

const SHORT_FLAGS: Readonly<Record<string, string>> = {nodes: '-n', cluster: '-c'}
/** The flags of `verify app` whose values are NAME=VALUE. */
const PAIR_FLAGS: ReadonlySet<string> = new Set(['env', 'header'])

/** `powerLoss` is `--power-loss`. */
export function longFlag(option: string): string {
  return `--${option.replace(/[A-Z]/g, letter => `-${letter.toLowerCase()}`)}`
}

/** The arguments that give these options. */
export function optionArguments(options: RunOptions): string[] {
  return Object.entries(options).flatMap(([name, value]) => {
    const flag = SHORT_FLAGS[name] ?? longFlag(name)
    if (value === undefined || typeof value === 'boolean') return value ? [flag] : []
    return [value].flat().flatMap(one => [flag, name === 'rate' ? formatRate(one) : String(one)])
  })
}

/** The request as it may be written out, and its own secrets. */
export function redactRequest<Request extends Partial<RunRequest>>(request: Request): Redaction<Request> {
  const {set, app} = request
  const flags = Object.entries(app?.flags ?? {})
  const commands = COMMAND_PARTS.flatMap(part => (request[part] ? {part, text: request[part]} : []))
  const byName = (flag: string, value: string): Redaction =>
    PAIR_FLAGS.has(flag) ? redactWord(value) : redactText(value)
  const secrets = [
    ...secretsGiven({words: [...(set ?? []), ...(app?.command ?? [])]}),
    ...flags.flatMap(([flag, values]) => values.flatMap(value => byName(flag, value).secrets)),
    ...commands.flatMap(({text}) => secretsInShell(text)),
  ]
  // A secret may be repeated where nothing marks it as one.
  const own = new KnownSecrets()
  own.add(secrets)
  const redact = (text: string): string => withoutSpans(text, [...own.spansIn(text), ...knownSecrets.spansIn(text)])
  const shown = {
    ...request,
    ...Object.fromEntries(commands.map(({part, text}) => [part, redact(text)])),
    set: set?.map(pair => redactWord(redact(pair)).shown),
    app: app && {
      flags: Object.fromEntries(
        flags.map(([flag, values]) => [flag, values.map(value => byName(flag, redact(value)).shown)]),
      ),
      command: redactArguments(app.command.map(redact)).shown,
    },
  }
  return {shown, secrets}
}

/** The command that repeats a run, without its secrets. */
export function rerunCommand(request: RunRequest, {hasSeed = true} = {}): string {
  const {suite, seed, app, ...options} = redactRequest(request).shown
  // A suite of `verify all --for` is repeated without a time limit.
  if (options.for === undefined) options.allowPartial = undefined
  const appFlags = Object.entries(app?.flags ?? {}).flatMap(([name, values]) => values.flatMap(v => [`--${name}`, v]))
  // A command has no seed.
  if (suite === 'crash-points' && hasCommand(options) && !options.powerLoss)
    return `chronik crash ${optionArguments(options).map(shellArgument).join(' ')}`
  const words = [
    suite,
    ...optionArguments(options),
    ...appFlags,
    ...(hasSeed ? ['--seed', seed] : []),
    ...(app ? ['--', ...app.command] : []),
  ]
  return `chronik verify ${words.map(shellArgument).join(' ')}`
}

/** The options that say which program a run has tested, and how that was set up. */
const OF_PROGRAM = [
  'controllers',
  'engine',
  'binary',
  'kafkaHome',
  'config',
  'set',
  'workload',
  'sameFileSystem',
  'noShortcuts',
  'plant',
  'powerLoss',
  'fileSystem',
  'promise',
  'rate',
  'waive',
  'strict',
] as const

/**
 * The command that runs a regression test on the program of a run. The test has its own size and commands, needs a
 * temporary cluster, and fails for its bug even if that is accepted. `seed` is for a test that has none of its own.
 */
export function testCommand(test: string, run: RunOptions, seed?: string): string {
  const request = {suite: test, ...optionsOfProgram(run), seed: seed ?? ''}
  return rerunCommand(request, {hasSeed: seed !== undefined && !hasCommand(run)})
}

/** Those that say what is tested, and not how. */
export function optionsOfProgram(run: RunOptions): RunOptions {
  return Object.fromEntries(OF_PROGRAM.map(name => [name, run[name]]))
}

/** Quotes an argument for a shell. Unlike in the first word of a command, NAME=VALUE needs no quotes. */
export function shellArgument(word: string): string {
  // A command of several lines must stay on one, to be copied from a terminal.
  if (word.includes('\n')) return `$'${word.replace(/[\\']/g, '\\$&').replaceAll('\n', '\\n')}'`
  return /^\w[\w./@:=+-]*$/.test(word) ? word : shellWord(word)
}

/** `recovery`, `recovery --brief`, or `raft --leader-changes 30` */
export function runName({
  suite,
  request,
}: {
  suite: string
  request?: Pick<RunRequest, 'brief' | 'leaderChanges'>
}): string {
  if (request?.leaderChanges !== undefined) return `${suite} --leader-changes ${request.leaderChanges}`
  return request?.brief ? `${suite} --brief` : suite
}
