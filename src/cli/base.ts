import {createInterface} from 'node:readline'
import {Command, Flags, type Interfaces} from '@oclif/core'
import type {Requester} from '../base/contracts/action.ts'
import {ChronikError, EXIT, type ExitCode, systemCode, UsageError} from '../base/errors.ts'
import {timeoutClock} from '../base/io/node/timeout-clock.ts'
import {shellWord} from '../base/shell-word.ts'
import {formatDuration, parseDuration, wholeNumber} from '../base/units.ts'
import {withCommand, wrapText} from '../base/wrap.ts'
import type {SupervisorClient} from '../cluster/supervisor/client.ts'
import type {ClusterSpec} from '../cluster/supervisor/files/spec.ts'
import {type ClusterEntry, type ClusterPlace, connect, locate, readCluster} from '../cluster/supervisor/registry.ts'
import {explained, flagValue} from './errors.ts'
import {withInvocation} from './invocation.ts'
import type {Screen} from './live-run.ts'
import {showProgress, whileWaiting} from './progress.ts'
import {terminalColumns, wantsColour} from './terminal.ts'

const POLL_MS = 100

/** A duration with its unit (250ms, 5s, 2m), parsed to milliseconds. */
export const duration = Flags.custom<number>({
  helpValue: 'DUR',
  parse: async (text, _context, {name}) => flagValue(name, () => parseDuration(text)),
})

/** An integer in `min`..`max`. */
export const integer = Flags.custom<number, {min?: number; max?: number}>({
  helpValue: 'N',
  parse: async (text, _context, {min = 0, max = Number.MAX_SAFE_INTEGER, name}) =>
    flagValue(name, () => wholeNumber(text, min, max)),
})

/** Flags that every command takes. */
const COMMON = {
  cluster: Flags.string({
    char: 'c',
    helpValue: 'NAME',
    summary: 'cluster name (default: $CHRONIK_CLUSTER, or "default")',
  }),
  dir: Flags.string({helpValue: 'DIR', summary: 'cluster directory, instead of a name'}),
  json: Flags.boolean({summary: 'print JSON'}),
  quiet: Flags.boolean({char: 'q', summary: 'print results only'}),
  yes: Flags.boolean({char: 'y', summary: 'do not ask for confirmation'}),
  timeout: duration({summary: 'time limit; see chronik help timeouts'}),
  'no-color': Flags.boolean({summary: 'disable colour'}),
}

export type Given = Record<string, unknown>

/** The base of every command. It parses the common flags, and turns any error into a short message and an exit code. */
export abstract class BaseCommand extends Command {
  static override baseFlags = COMMON
  static override enableJsonFlag = false

  protected readonly requester: Requester = {name: 'chronik', pid: process.pid}
  protected timeoutMs = 30_000
  /** The flags that were given explicitly, even with their default value. Repeatable flags are not included. */
  protected typed: ReadonlySet<string> = new Set()
  /** Positional arguments, for commands that take any number of them. */
  protected words: string[] = []
  protected asJson = false
  protected quiet = false
  protected colour = false
  #yes = false
  #place: {cluster?: string; dir?: string} = {}
  #interrupted: ((signal: NodeJS.Signals, times: number) => void) | undefined
  #signals = 0

  // biome-ignore lint/suspicious/noConfusingVoidType: a command that just ends has succeeded
  protected abstract execute(flags: Given, args: Given): Promise<ExitCode | void>

  override async run(): Promise<void> {
    const type = this.ctor as typeof BaseCommand
    for (const word of this.argv) if (word.includes('\0')) throw new UsageError('An argument contains a NUL byte.')
    requireTwoDashes(this.argv, {...type.baseFlags, ...type.flags})
    const {flags, args, argv, raw} = await this.parse({
      // Listed explicitly: the parser copies only own properties, and some of these are inherited.
      args: type.args,
      flags: type.flags,
      baseFlags: type.baseFlags,
      strict: type.strict,
    })
    this.typed = typedOnce(raw, type)
    const common = flags as Interfaces.InferredFlags<typeof COMMON>
    this.timeoutMs = common.timeout ?? this.timeoutMs
    this.asJson = common.json
    this.quiet = common.quiet
    this.#yes = common.yes
    this.#place = {cluster: common.cluster, dir: common.dir}
    this.words = argv as string[]
    this.colour = wantsColour(process.stdout, process.argv, process.env)
    ;(this.requester as {name: string}).name = `chronik ${(type.id ?? '').replaceAll(':', ' ')}`
    for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => this.#signalled(signal))
    process.exitCode = (await this.execute(flags, args)) ?? EXIT.ok
  }

  protected override async catch(thrown: Error): Promise<void> {
    const type = this.ctor as typeof BaseCommand
    const names = Object.keys({...type.baseFlags, ...type.flags, help: 0})
    const error = explained(thrown, names, (type.id ?? '').replaceAll(':', ' '))
    if (error.next === undefined) throw error
    throw error.reworded({next: this.withClusterFlag(error.next)})
  }

  /** The selected cluster: -c, --dir, CHRONIK_CLUSTER or "default". */
  protected place(): ClusterPlace {
    return locate(this.#place)
  }

  /** The selected cluster, which must exist but need not be running. */
  protected existing(): ClusterEntry & {spec: ClusterSpec} {
    const entry = readCluster(this.place())
    if (entry.spec) return {...entry, spec: entry.spec}
    throw new ChronikError('CHRONIK_NO_CLUSTER', EXIT.labState, `Cluster ${entry.name} does not exist.`, {
      next: 'chronik cluster ls',
    })
  }

  /** Connects to the supervisor of the selected cluster, which must be running. */
  protected supervisor(): Promise<SupervisorClient> {
    return this.waitingFor('the supervisor', this.within(connect(this.place(), this.requester), 'the supervisor'))
  }

  /** True when the cluster was named on this command line (environment and default do not count). */
  protected get placeTyped(): boolean {
    return this.#place.cluster !== undefined || this.#place.dir !== undefined
  }

  /** `-c` and `--dir`, as they were typed. */
  protected get typedPlace(): {cluster?: string; dir?: string} {
    return this.#place
  }

  /** The flag that selects the same cluster in a printed command, such as ` -c five`. May be empty. */
  protected get clusterFlag(): string {
    if (this.#place.dir !== undefined) return ` --dir ${shellWord(this.#place.dir)}`
    return this.#place.cluster !== undefined ? ` -c ${this.#place.cluster}` : ''
  }

  /**
   * Exits as soon as the reader closes the output pipe (`| head`). Call this only if the output is long or has no end,
   * and the exit code is not a verdict. Other commands run to their end, so that a closed pipe cannot hide a failure.
   */
  protected exitOnClosedPipe(): void {
    for (const stream of [process.stdout, process.stderr])
      stream.on('error', error => {
        if (systemCode(error) === 'EPIPE') process.exit()
      })
  }

  /** Prints a result, wrapped to the terminal, and optionally a command for the user to run. */
  protected out(text: string, command?: string): void {
    this.verbatim(withCommand(text, command && this.hint(command), terminalColumns()))
  }

  /** Like `out`, on stderr. */
  protected err(text: string, command?: string): void {
    const wrapped = withCommand(text.trimEnd(), command && this.hint(command), terminalColumns(process.stderr))
    process.stderr.write(`${wrapped}\n`)
  }

  /** Prints without wrapping: records, log lines, and text that is already laid out. */
  protected verbatim(text: string): void {
    process.stdout.write(text.endsWith('\n') ? text : `${text}\n`)
  }

  /** One line of JSON on stdout. */
  protected json(value: unknown): void {
    process.stdout.write(`${JSON.stringify(value)}\n`)
  }

  /** The output settings, for renderers that several commands share. */
  protected get screen(): Screen {
    const {asJson, colour, quiet} = this
    return {asJson, colour, quiet, out: text => this.verbatim(text), json: value => this.json(value)}
  }

  /** Prints on stderr, and only to a terminal. */
  protected note(text: string, command?: string): void {
    if (this.quiet || this.asJson || !process.stderr.isTTY) return
    this.err(text, command)
  }

  /** Like `note`, but also in a pipe. */
  protected inform(lines: Iterable<string>): void {
    for (const line of lines) if (!this.quiet && !this.asJson) this.err(line)
  }

  /** Like `note`, but a pipe gets the latest text too, after ten seconds and then every minute. */
  protected progress(text: string): void {
    if (process.stderr.isTTY) this.note(text)
    else showProgress(this.screen, text)
  }

  /** Once `work` has taken ten seconds, prints "waiting for" and `awaited` on stderr. */
  protected waitingFor<T>(awaited: string | (() => string), work: Promise<T>): Promise<T> {
    return whileWaiting(this.screen, awaited, work)
  }

  /** Suggests at most two commands to run next. */
  protected next(...commands: string[]): void {
    for (const [i, command] of commands.slice(0, 2).entries()) this.note(i === 0 ? 'Next:' : '  or:', command)
  }

  /** A command that works as printed: with this cluster's -c, and `npx` where it is needed. */
  protected hint(command: string): string {
    return withInvocation(this.withClusterFlag(command))
  }

  /** Adds this cluster's flag to suggested commands, except those that take no cluster or would damage it. */
  protected withClusterFlag(text: string): string {
    if (this.clusterFlag === '' || / (-c|--dir) /.test(text)) return text
    return text
      .split(' && ')
      .map(part =>
        /^chronik (?!help\b|doctor\b|report\b|verify\b|cluster ls\b|engine\b)/.test(part)
          ? `${part}${this.clusterFlag}`
          : part,
      )
      .join(' && ')
  }

  /** Whether a confirmation is possible, by --yes or on a terminal. */
  protected get mayAsk(): boolean {
    return this.#yes || (process.stdin.isTTY === true && process.stderr.isTTY === true)
  }

  /** Asks for confirmation. Without a terminal and without --yes, it exits 2 with `refusal`. */
  protected async ask(
    question: string,
    refusal = `${question} Pass --yes to confirm without a terminal.`,
  ): Promise<boolean> {
    if (this.#yes) return true
    if (!this.mayAsk) throw new UsageError(refusal)
    const lines = createInterface({input: process.stdin, output: process.stderr})
    try {
      const response = await new Promise<string>(resolve => {
        lines.once('close', () => resolve(''))
        lines.once('SIGINT', () => process.emit('SIGINT'))
        lines.question(`${wrapText(`${question} [y/N]`, terminalColumns(process.stderr))} `, resolve)
      })
      return /^\s*y(es)?\s*$/i.test(response)
    } finally {
      lines.close()
    }
  }

  /** Handles SIGINT, SIGTERM and SIGHUP, which otherwise exit 130 at once. */
  protected onInterrupt(handler: (signal: NodeJS.Signals, times: number) => void): void {
    this.#interrupted = handler
  }

  /** Exits immediately. */
  protected leave(code: ExitCode, message?: string, command?: string): never {
    if (message && !this.asJson) this.err(message, command)
    process.exit(code)
  }

  /** Calls `print` periodically until Ctrl-C, which leaves the cluster running. */
  protected follow(print: () => void, cluster: string): Promise<never> {
    this.exitOnClosedPipe()
    this.onInterrupt(() => {
      this.leave(
        EXIT.ok,
        process.stderr.isTTY && !this.quiet ? `\nCluster ${cluster} is still running. To stop it:` : undefined,
        'chronik cluster down',
      )
    })
    return new Promise((_, reject) => {
      setInterval(() => {
        try {
          print()
        } catch (error) {
          reject(error)
        }
      }, POLL_MS)
    })
  }

  /** Rejects with exit code 3 if `work` takes longer than --timeout. */
  protected async within<T>(work: Promise<T>, what: string, ms = this.timeoutMs): Promise<T> {
    let forget = (): void => undefined
    const account = timeoutClock.account()
    const late = new Promise<never>((_, reject) => {
      const end = (): void => {
        const words = [`${what}: no response within ${formatDuration(ms)}`, account() ?? []].flat()
        reject(new ChronikError('CHRONIK_TIMEOUT', EXIT.unknown, words.join('; ')))
      }
      forget = timeoutClock.after(ms, end)
    })
    try {
      return await Promise.race([work, late])
    } finally {
      forget()
    }
  }

  #signalled(signal: NodeJS.Signals): void {
    this.#signals++
    if (this.#interrupted) this.#interrupted(signal, this.#signals)
    else this.leave(EXIT.interrupted, process.stderr.isTTY ? '\nInterrupted.' : undefined)
  }
}

/** Rejects a long flag with one dash. The parser would take `-topic` for `-t opic`. */
function requireTwoDashes(argv: readonly string[], flags: Interfaces.FlagInput): void {
  const takesValue = (word: string | undefined): boolean =>
    Object.entries(flags).some(
      ([name, {char, type}]) => type === 'option' && (word === `--${name}` || word === `-${char}`),
    )
  for (const [at, word] of argv.entries()) {
    if (word === '--') return
    const name = /^-([a-z][\w-]{2,})(=|$)/.exec(word)?.[1]
    if (name !== undefined && Object.hasOwn(flags, name) && !takesValue(argv[at - 1]))
      throw new UsageError(`Unknown flag -${name}. Did you mean: --${name}`)
  }
}

/** Rejects a repeated flag. The parser does that only for flags with a value. */
function typedOnce(
  raw: ReadonlyArray<{type: string; flag?: string; input: string}>,
  type: typeof BaseCommand,
): ReadonlySet<string> {
  const seen = new Set<string>()
  const flags = {...type.baseFlags, ...type.flags} as Record<string, {multiple?: boolean}>
  for (const token of raw) {
    if (token.type !== 'flag' || token.flag === undefined || flags[token.flag]?.multiple) continue
    if (seen.has(token.flag)) throw new UsageError(`Flag --${token.flag} can only be specified once`)
    seen.add(token.flag)
  }
  return seen
}
