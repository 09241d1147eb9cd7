// `crashStates` of a lab that tests a command.

import type {Continuation, CrashProgram, CrashSelector} from '../../../base/contracts/crash-search.ts'
import {optimiseNow} from '../../../base/tuning/optimise-later.ts'
import {whyNoTracing} from '../../../disk/tracer/tracer.ts'
import type {CrashStates} from '../../../lab/crash-states-api.ts'
import {CrashSearch, type SearchHost} from '../search.ts'
import {Untraceable} from '../subject.ts'
import {GeneratedNames} from '../trace/generated-names.ts'
import {AdapterSubject, type Learned} from './adapter/adapter-subject.ts'
import {WrittenFiles} from './adapter/written-files.ts'
import {CommandSubject} from './command/command-subject.ts'
import type {Calibration} from './directory/directory-subject.ts'
import {identityOf} from './directory/program.ts'
import {TracedDirectory} from './directory/traced-directory.ts'

export interface CommandContext extends SearchHost {
  env: NodeJS.ProcessEnv
  /** Present if the search stores its progress for later runs. */
  recorded?: {continuation?: Continuation}
}

export class CommandCrashStates implements CrashStates {
  readonly command: CrashProgram
  readonly #context: CommandContext
  readonly #search: CrashSearch
  readonly #directories: TracedDirectory[] = []
  readonly #calibration: Calibration = {
    names: new GeneratedNames(),
    longestMs: {setup: 0, run: 0, check: 0},
    background: {isEndless: false},
  }
  readonly #learned: Learned = {
    longestResponseMs: 0,
    writtenFiles: new WrittenFiles(),
    notes: new Set(),
    refused: new Map(),
    failing: [],
  }

  constructor(command: CrashProgram, context: CommandContext) {
    optimiseNow()
    this.command = command
    this.#context = context
    this.#search = new CrashSearch(() => this.#newSubject(), {
      ...context,
      // The user's check has taken the place of a client history.
      judged: (title, judgement, number) => context.judged(title, {...judgement, source: undefined}, number),
    })
  }

  /** Observations for the report that are no verdicts. */
  get findings(): string[] {
    const {writtenFiles, notes} = this.#learned
    return [...(writtenFiles.note ? [writtenFiles.note] : []), ...notes, ...this.#search.notes]
  }

  trace(): Promise<boolean> {
    return this.#search.trace()
  }

  check(only?: CrashSelector): Promise<void> {
    return this.#search.check(only)
  }

  /** Kills the commands, and removes their directories. */
  async close(): Promise<void> {
    await Promise.all(this.#directories.map(directory => directory.close()))
  }

  async #newSubject(): Promise<CommandSubject | AdapterSubject> {
    const {signal, env, noShortcuts, sameFileSystem} = this.#context
    const why = process.platform === 'linux' ? await whyNoTracing() : 'tracing needs Linux'
    if (why !== undefined) throw new Untraceable(`the run cannot be crashed: ${why}`)
    await this.#openRecord()
    signal.throwIfAborted()
    const directory = new TracedDirectory(env, this.#calibration.names, {noShortcuts, sameFileSystem})
    this.#directories.push(directory)
    const {command} = this
    const options = {...this.#calibration, signal, noShortcuts, isFirst: this.#directories.length === 1}
    return command.adapter === undefined
      ? new CommandSubject(command, directory, options)
      : new AdapterSubject(command, directory, options, this.#learned)
  }

  async #openRecord(): Promise<void> {
    const {recorded, fileSystem} = this.#context
    if (!recorded || this.#search.record) return
    const identity = await identityOf(this.command, fileSystem ? {'--file-system': fileSystem} : {})
    this.#search.openRecord(identity, recorded.continuation)
  }
}
