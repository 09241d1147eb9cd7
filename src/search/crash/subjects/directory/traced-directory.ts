// The simulated disk of a command: a temporary directory that can be set to any crash state.

import {mkdirSync, realpathSync} from 'node:fs'
import {join} from 'node:path'
import {systemCode} from '../../../../base/errors.ts'
import {diskFolder} from '../../../../base/io/node/disk-folder.ts'
import {makeTemporaryFolder} from '../../../../base/io/node/make-folder.ts'
import type {DiskHistory} from '../../../../disk/power-loss/states/disk-history.ts'
import {readFileIfAny} from '../../../../disk/power-loss/states/file-contents.ts'
import type {Image} from '../../../../disk/power-loss/states/image.ts'
import {differenceOnDisk, type InodeMap, readImage, writeImage} from '../../../../disk/power-loss/states/image-files.ts'
import {RestoredFiles} from '../../../../disk/power-loss/states/restored-files.ts'
import {beginIncarnation, hasJournal, readHeader, removeJournal} from '../../../../disk/power-loss/undo/journal.ts'
import {whyDataIsOutside} from '../../../../disk/power-loss/undo/outside-data.ts'
import {type FaultRule, failsReads, IO_URING_REFUSED, RULES_MAX, TraceControl} from '../../../../disk/tracer/control.ts'
import {InterpreterHooks} from '../../../../disk/tracer/interpreter-hooks.ts'
import {libraryFor} from '../../../../disk/tracer/library.ts'
import {programAt} from '../../../../disk/tracer/program.ts'
import {type FileOperation, monotonicMs} from '../../../../disk/tracer/records.ts'
import {isRead, shownPath, siteName, siteOf} from '../../../../disk/tracer/sites.ts'
import type {GeneratedNames} from '../../trace/generated-names.ts'
import {IO_URING_LIMIT, MEMORY_DISK_LIMIT} from '../../trace/limits.ts'
import {restoreAccess} from './access.ts'
import {type CommandTimeline, NODE} from './command-timeline.ts'
import {type LastingError, LastingErrors} from './lasting-errors.ts'
import {type ReusedFor, ReusedProcess, type Talk} from './reused-process.ts'
import {type ShellCall, type ShellOptions, type ShellResult, TracedShell} from './traced-shell.ts'

/** The working directory. Paths are shown relative to it, as they are for a node. */
export const WORK = 'data'
/** It is on the disk too, so that a file which is moved from there can be lost. */
export const TEMPORARY = 'TMPDIR'
const SLOT = 0
const SLOT_OF_HELD_SYNC = RULES_MAX - 1
const MOVED_IN =
  'it moves a file from $TMPDIR or elsewhere into its directory, and between two file systems that fails, or is a copy without an fsync; create the file beside its target, or add --same-file-system'
const NO_FILES = /^\/(proc|sys|memfd:|dev\/(?!shm\/))/

export interface TracedRun extends ShellResult {
  /** Its changes outside the directory. */
  outside: FileOperation[]
  hasMetFault: boolean
  /** It was stopped, because it does what the tracer cannot record. */
  isUntraced?: boolean
  /** A reused process has made writes that are not in its trace. Its next run will have them. */
  lacksWrites?: boolean
}

interface DirectoryOptions {
  /** Syncs reach the real disk, and each restore reads every file. */
  noShortcuts?: boolean
  sameFileSystem?: boolean
}

export class TracedDirectory {
  readonly hooks: InterpreterHooks
  readonly #env: NodeJS.ProcessEnv
  readonly #top: string
  readonly #root: string
  readonly #side: string
  readonly #control: TraceControl
  readonly #shell: TracedShell
  readonly #reused = new Map<ReusedFor, ReusedProcess>()
  readonly #names: GeneratedNames
  readonly #restored = new RestoredFiles()
  readonly #options: DirectoryOptions
  readonly #lastingErrors: LastingErrors
  /** The error of the command that is running, or has just run, if it is one that lasts. */
  #lastingError: LastingError | undefined
  /** The last trace was that of a check, with data and without a fault. */
  #isPlain = false
  /** While it is set, this library takes the place of the tracer. */
  #library: string | undefined
  /** The journal and the trace of the command that is running, or has just run. */
  #last: {side: string; control: TraceControl}
  #progress = {sites: new Set<string>(), removals: 0, bytes: 0}

  constructor(env: NodeJS.ProcessEnv, names: GeneratedNames, options: DirectoryOptions = {}) {
    this.#options = options
    this.#names = names
    this.#lastingErrors = new LastingErrors(options.noShortcuts)
    const top = realpathSync(makeTemporaryFolder('chronik-command-', diskFolder()))
    this.#top = top
    this.#root = join(top, 'disk')
    this.#side = join(top, 'trace')
    for (const dir of [this.path, join(this.#root, TEMPORARY), this.#side]) mkdirSync(dir, {recursive: true})
    this.#control = new TraceControl(this.#side)
    this.hooks = new InterpreterHooks(this.#side)
    this.#env = env
    this.#last = {side: this.#side, control: this.#control}
    this.#shell = new TracedShell(this.#shellOptions(this.#side))
  }

  /** The directory in which a command keeps its files. */
  get path(): string {
    return join(this.#root, WORK)
  }

  /** The command that is running, or has just run, has met its injected fault. */
  get hasMetFault(): boolean {
    return this.#last.control.fired(SLOT) > 0
  }

  /** A disk that an injected fault has filled has space again, and an error that lasts has ended. */
  freeSpace(): void {
    this.#lastingError?.end()
    this.#last.control.setFreeBytes(undefined)
  }

  /** No further operation meets the injected fault. */
  endFault(): void {
    this.#last.control.setRule(SLOT, undefined)
    this.freeSpace()
  }

  /** The next sync of the running command does not return until it is released. */
  holdNextSync(): {hasBegun(): boolean; release(): void} {
    const {control} = this.#last
    control.setRule(SLOT_OF_HELD_SYNC, {action: 'hold', kinds: ['fsync', 'fdatasync', 'msync'], times: 1})
    return {
      hasBegun: () => control.fired(SLOT_OF_HELD_SYNC) > 0,
      release: () => control.setRule(SLOT_OF_HELD_SYNC, undefined),
    }
  }

  /**
   * What the running command has done so far: its sites, the files it has deleted or truncated, and its trace's size.
   */
  progress(): {sites: number; removals: number; bytes: number} {
    const progress = this.#progress
    const {operations, end} = this.#last.control.readFrom(progress.bytes)
    for (const one of operations) {
      if (isRead(one)) continue
      if (one.kind !== 'print' && one.kind !== 'outside') progress.sites.add(siteName(siteOf(this.#names.mark(one))))
      if (one.kind === 'unlink' || (one.kind === 'truncate' && !one.byOpen)) progress.removals++
    }
    progress.bytes = end
    return {...progress, sites: progress.sites.size}
  }

  /** Runs a command on what the last one has left, and keeps no trace. */
  runInPlace(call: ShellCall): Promise<ShellResult> {
    this.#beginTrace({recordsData: false, needsWholeTrace: false})
    return this.#runShell(call)
  }

  /** Restores the disk of a new timeline, runs a command on it, and ends the timeline. */
  async run(timeline: CommandTimeline, call: ShellCall, rule?: FaultRule): Promise<TracedRun> {
    await this.#stopBusyProcesses()
    const disk = timeline.disk(NODE)
    disk.bind(this.#restore(disk.current))
    // A check need not be traced to give a verdict.
    this.#beginTrace({recordsData: true, needsWholeTrace: call.tracesOutput}, rule)
    const {needsReads} = timeline
    if (needsReads || failsReads(rule)) this.#control.interceptReads({isRecorded: needsReads})
    this.#progress = {sites: new Set(), removals: 0, bytes: 0}
    const result = await this.#endingError(this.#control, rule, call, withinMs => this.#runShell({...call, withinMs}))
    return this.#endTimeline(timeline, call, result)
  }

  /** Does the same in a process that stays running. Its trace lacks stacks and reads, and ends where it is paused. */
  async runInReusedProcess(
    timeline: CommandTimeline,
    call: Talk,
    purpose: Exclude<ReusedFor, 'read-errors'>,
    rule?: FaultRule,
  ): Promise<TracedRun> {
    const use = failsReads(rule) ? 'read-errors' : purpose
    const reused = this.#reused.get(use) ?? new ReusedProcess(this.#root, use, this.#shellOptions(join(this.#top, use)))
    this.#reused.set(use, reused)
    const disk = timeline.disk(NODE)
    do {
      await this.#stopBusyProcesses()
      disk.bind(this.#restore(disk.current))
    } while (!reused.isIdle)
    this.#last = reused
    this.#progress = {sites: new Set(), removals: 0, bytes: 0}
    let trace: FileOperation[] | undefined
    const pauseTrace = (): void => {
      trace ??= this.#readTrace(timeline)
      reused.control.setPaused(true)
    }
    const input: Talk['input'] = peer => call.input({...peer, pauseTrace})
    const result = await this.#endingError(reused.control, rule, call, withinMs =>
      reused.run({...call, input, withinMs}, SLOT, rule),
    )
    this.#noteChangesOfLastRun()
    const run = this.#endTimeline(timeline, call, result, trace)
    return {...run, lacksWrites: await reused.replaceIfRedirected()}
  }

  async stopReusedProcesses(): Promise<void> {
    for (const reused of this.#reused.values()) await reused.stop()
  }

  /** The library misses some calls, so the traces of these runs must decide nothing. */
  async preloaded<T>(runs: () => Promise<T>): Promise<T> {
    this.#library = await libraryFor(programAt('/bin/sh'), this.#side)
    try {
      return await runs()
    } finally {
      this.#library = undefined
    }
  }

  read(): Image {
    return this.#withAccess(() => readImage(this.#root))
  }

  /** Why the disk of the last timeline does not describe the directory; undefined if it does. */
  whyIncomplete(disk: DiskHistory): string | undefined {
    const {trouble} = readHeader(this.#last.side)
    if (trouble !== undefined) return trouble
    const unrecorded = this.#last.control.whyIncomplete
    if (unrecorded !== undefined) return unrecorded
    const path = this.#withAccess(() => differenceOnDisk(disk.current, this.#root, disk.mapped, this.#restored))
    return path && `it changes ${shownPath(path)} in a way that the trace does not show`
  }

  /** Why a power loss would miss data of the last run; undefined if nothing suggests that. */
  whyDataIsOutside(timeline: CommandTimeline, {outside}: TracedRun): string | undefined {
    const operations = timeline.ownSteps(NODE).map(({operation}) => operation)
    const unsynced = new Set(operations.flatMap(one => (one.path === '' && !one.wasSyncedOutside ? one.file : [])))
    const moved = outside.find(({file}) => unsynced.has(file))
    if (moved)
      return `it moves ${moved.path} into the directory without an fsync after its last write; to test that, create it in $TMPDIR`
    return whyDataIsOutside(this.#root, this.#side)
  }

  /** Kills the running command, and removes the directory. */
  async close(): Promise<void> {
    await Promise.all([this.#shell, ...this.#reused.values()].map(one => one.close()))
  }

  #shellOptions(side: string): ShellOptions {
    const own = {TMPDIR: join(this.#root, TEMPORARY), CHRONIK_UNSYNCED_ROOT: this.#root, CHRONIK_UNSYNCED_SIDE: side}
    return {cwd: this.path, env: {...this.#env, ...own}, side, removes: this.#top}
  }

  /** Makes a run, and ends its error in time if that lasts. The program may wait for that, so it gets more time. */
  async #endingError(
    control: TraceControl,
    rule: FaultRule | undefined,
    {withinMs}: ShellCall,
    run: (withinMs: number) => Promise<ShellResult>,
  ): Promise<ShellResult> {
    const error = this.#lastingErrors.watch(control, SLOT, rule)
    this.#lastingError = error
    return run(withinMs + (error?.lastsMs ?? 0)).finally(error?.end)
  }

  /** A library may go on working after it is closed, which would change the disk of the next run. */
  async #stopBusyProcesses(): Promise<void> {
    for (const reused of this.#reused.values()) if (!reused.isIdle) await reused.stop()
  }

  /** Adds the file operations of the last run to its timeline, and returns all of its records. */
  #readTrace(timeline: CommandTimeline): FileOperation[] {
    const disk = timeline.disk(NODE)
    const {operations, failedCalls} = this.#last.control.readFrom(0)
    for (const call of failedCalls) disk.failedCalls.push(call)
    for (const one of operations) if (one.kind !== 'print' && one.kind !== 'outside') disk.add(this.#names.mark(one))
    this.#withAccess(() => disk.addLastMappedWrites(path => readFileIfAny(join(this.#root, path))))
    return operations
  }

  /** `trace` is present if it has been read already. */
  #endTimeline(timeline: CommandTimeline, call: ShellCall, result: ShellResult, trace?: FileOperation[]): TracedRun {
    const {control} = this.#last
    const unrecorded = control.whyIncomplete
    if (unrecorded !== undefined) {
      timeline.endedAtMs = monotonicMs()
      const stopped = call.tracesOutput && {
        isSuccess: false,
        isUntraced: true,
        ending: `cannot be traced: ${unrecorded}`,
        log: '',
      }
      return {...result, ...stopped, outside: [], hasMetFault: false}
    }
    const operations = trace ?? this.#readTrace(timeline)
    timeline.endedAtMs = monotonicMs()
    this.#lastingError?.learnFrom(operations)
    const of = (kind: FileOperation['kind']): FileOperation[] => operations.filter(one => one.kind === kind)
    if (call.tracesOutput) timeline.setOutput(result.output, of('print'))
    if (control.hasRefusedIoUring) timeline.limits.push(IO_URING_LIMIT)
    if (this.#restored.isInMemory(this.#root)) timeline.limits.push(MEMORY_DISK_LIMIT)
    if (!this.#options.sameFileSystem && operations.some(comesFromElsewhere)) timeline.whyUndecided ??= MOVED_IN
    const outside = of('outside').filter(({path}) => !NO_FILES.test(path))
    return {...result, outside, hasMetFault: this.hasMetFault}
  }

  #noteChangesOfLastRun(): void {
    this.#restored.hasAttributes ||= this.#last.control.hasSetAttributes
  }

  async #runShell(call: ShellCall): Promise<ShellResult> {
    const {hooks} = this
    this.#last = {side: this.#side, control: this.#control}
    const result = await this.#shell.run({
      ...call,
      command: hooks.keptBy(call.command),
      env: hooks.variables(this.#env),
      library: this.#library,
    })
    this.#noteChangesOfLastRun()
    return this.#control.hasRefusedIoUring ? {...result, ending: `${result.ending} (${IO_URING_REFUSED})`} : result
  }

  #restore(image: Image): InodeMap {
    const inodes = this.#withAccess(() => writeImage(image, this.#root, this.#restored))
    if (this.#options.noShortcuts) this.#restored.forget()
    // A run may have removed it.
    mkdirSync(join(this.#root, WORK), {recursive: true})
    return inodes
  }

  #beginTrace(options: {recordsData: boolean; needsWholeTrace: boolean}, rule?: FaultRule): void {
    const isPlain = options.recordsData && !options.needsWholeTrace && !rule && !this.#library
    // Most checks change nothing, and replacing the journal would take longer than they do.
    const mayKeepJournal = this.#isPlain && isPlain && !this.#options.noShortcuts
    if (!mayKeepJournal || !hasJournal(this.#side) || !this.#control.hasOnlyRead || readHeader(this.#side).trouble) {
      removeJournal(this.#side)
      beginIncarnation(this.#side, this.#library ? 'preload' : 'ptrace')
    }
    this.#isPlain = isPlain
    this.#control.reset({...options, isCommand: true})
    if (!this.#options.noShortcuts) this.#control.setTracking('trace-only')
    if (rule) this.#control.setRule(SLOT, rule)
  }

  /** A command may take the permissions of its files away. */
  #withAccess<T>(action: () => T): T {
    try {
      return action()
    } catch (error) {
      if (systemCode(error) !== 'EACCES') throw error
      restoreAccess(this.#root)
      return action()
    }
  }
}

function comesFromElsewhere({kind, path, to}: FileOperation): boolean {
  return ['rename', 'exchange', 'link'].includes(kind) && to.startsWith(`${WORK}/`) && !path.startsWith(`${WORK}/`)
}
