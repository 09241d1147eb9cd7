// `crashStates` of a lab that tests a command.

import {existsSync} from 'node:fs'
import {some} from '../../base/lists.ts'
import {optimiseNow} from '../../base/tuning/optimise-later.ts'
import type {Continuation, CrashProgram, CrashSelector} from '../../contracts/crash-search.ts'
import {DEFAULT_FILE_SYSTEM} from '../../contracts/power-loss.ts'
import {KNOWN_FINDINGS} from '../../engines/known-findings.ts'
import type {CrashStates} from '../../lab/crash-states-api.ts'
import {CrashSearch, type SearchHost} from '../search.ts'
import {Untraceable} from '../subject.ts'
import {GeneratedNames} from '../trace/generated-names.ts'
import {whyNoTracing} from '../tracer/tracer.ts'
import {AdapterSubject, type Learned} from './adapter/adapter-subject.ts'
import {WrittenFiles} from './adapter/written-files.ts'
import {CommandSubject} from './command/command-subject.ts'
import type {Calibration} from './directory/directory-subject.ts'
import {memoryFolder} from './directory/memory-disk.ts'
import {identityOf} from './directory/program.ts'
import {TracedDirectory} from './directory/traced-directory.ts'

const PATHS_MAX = 8

export interface CommandContext extends Omit<SearchHost, 'known'> {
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
    memory: {isUsable: false},
  }
  readonly #learned: Learned = {longestResponseMs: 0, writtenFiles: new WrittenFiles(), notes: new Set()}
  #first: CommandSubject | AdapterSubject | undefined

  constructor(command: CrashProgram, context: CommandContext) {
    optimiseNow()
    this.command = command
    this.#context = context
    this.#search = new CrashSearch(() => this.#newSubject(), {
      ...context,
      known: KNOWN_FINDINGS,
      // The user's check has taken the place of a client history.
      judged: (title, judgement, number) => context.judged(title, {...judgement, source: undefined}, number),
    })
  }

  /** Observations for the report that are no verdicts. */
  get findings(): string[] {
    const outside = this.#first?.outside.filter(existsSync) ?? []
    const note = `The run also changed ${some(outside, PATHS_MAX)}, outside its directory. No crash state reverts that.`
    const {writtenFiles, notes} = this.#learned
    return [
      ...(outside.length > 0 ? [note] : []),
      ...(writtenFiles.note ? [writtenFiles.note] : []),
      ...notes,
      ...this.#search.notes,
    ]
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
    const {signal, redact} = this.#context
    const why = process.platform === 'linux' ? await whyNoTracing() : 'tracing needs Linux'
    if (why !== undefined) throw new Untraceable(`the run cannot be crashed: ${why}`)
    await this.#openRecord()
    signal.throwIfAborted()
    const newDirectoryInMemory = (): TracedDirectory | undefined => {
      const folder = memoryFolder(this.#context.env)
      return folder === undefined ? undefined : this.#newDirectory(folder)
    }
    const directory = (this.#calibration.memory.isUsable && newDirectoryInMemory()) || this.#newDirectory()
    const {command} = this
    const options = {...this.#calibration, signal, redact, isFirst: !this.#first, newDirectoryInMemory}
    const subject =
      command.adapter === undefined
        ? new CommandSubject(command, directory, options)
        : new AdapterSubject(command, directory, options, this.#learned)
    this.#first ??= subject
    return subject
  }

  #newDirectory(parent?: string): TracedDirectory {
    const directory = new TracedDirectory(this.#context.env, this.#calibration.names, parent)
    this.#directories.push(directory)
    return directory
  }

  async #openRecord(): Promise<void> {
    const {recorded, fileSystem = DEFAULT_FILE_SYSTEM} = this.#context
    if (!recorded || this.#search.record) return
    const identity = await identityOf(this.command, {'--file-system': fileSystem})
    this.#search.openRecord(identity, recorded.continuation)
  }
}
