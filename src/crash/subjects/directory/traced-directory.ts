// The simulated disk of a command: a temporary directory that can be set to any crash state.
import {mkdirSync, realpathSync} from 'node:fs'
import {join} from 'node:path'
import {execaSync} from 'execa'
import {systemCode} from '../../../base/errors.ts'
import {makeTemporaryFolder} from '../../../io/node/make-folder.ts'
import {executable} from '../../../io/node/on-path.ts'
import {beginIncarnation, forgetAll, hasJournal, readHeader} from '../../../io/node/undo-journal/journal.ts'
import {whyDataIsOutside} from '../../../io/node/undo-journal/outside-data.ts'
import type {DiskHistory} from '../../model/disk-history.ts'
import {readFileIfAny} from '../../model/file-contents.ts'
import type {Image} from '../../model/image.ts'
import {differenceOnDisk, type InodeMap, readImage, writeImage} from '../../model/image-files.ts'
import {RestoredFiles} from '../../model/restored-files.ts'
import type {GeneratedNames} from '../../trace/generated-names.ts'
import {shownPath, siteName, siteOf} from '../../trace/sites.ts'
import {type FaultRule, IO_URING_REFUSED, TraceControl} from '../../tracer/control.ts'
import {InterpreterHooks} from '../../tracer/interpreter-hooks.ts'
import {libraryFor} from '../../tracer/library.ts'
import {programAt} from '../../tracer/program.ts'
import {type FileOperation, monotonicMs} from '../../tracer/records.ts'
import {type CommandTimeline, NODE} from './command-timeline.ts'
import {type ShellCall, type ShellResult, TracedShell} from './traced-shell.ts'

/** The working directory. Paths are shown relative to it, as they are for a node. */
export const WORK = 'data'
/** It is on the disk too, so that a file which is moved from there can be lost. */
export const TEMPORARY = 'TMPDIR'
const SLOT = 0
const SAME_FILE_SYSTEM =
  'The run moves a file from $TMPDIR or elsewhere into its directory. The result holds only if both are on one file system: otherwise rename fails with EXDEV, and mv copies without an fsync. Create the file beside its target.'
const NO_FILES = /^\/(proc|sys|memfd:|dev\/(?!shm\/))/

export interface TracedRun extends ShellResult {
  /** Its changes outside the directory. */
  outside: FileOperation[]
  hasMetFault: boolean
  /** It was stopped, because it does what the tracer cannot record. */
  isUntraced?: boolean
}

export class TracedDirectory {
  readonly hooks: InterpreterHooks
  readonly #env: NodeJS.ProcessEnv
  readonly #root: string
  readonly #side: string
  readonly #control: TraceControl
  readonly #shell: TracedShell
  readonly #names: GeneratedNames
  readonly #restored = new RestoredFiles()
  /** The last trace was that of a check, with data and without a fault. */
  #isPlain = false
  /** While it is set, this library takes the place of the tracer. */
  #library: string | undefined
  #progress = {sites: new Set<string>(), bytes: 0}

  constructor(env: NodeJS.ProcessEnv, names: GeneratedNames) {
    this.#names = names
    const top = realpathSync(makeTemporaryFolder('chronik-command-'))
    this.#root = join(top, 'disk')
    this.#side = join(top, 'trace')
    const [cwd, TMPDIR] = [WORK, TEMPORARY].map(name => join(this.#root, name))
    for (const dir of [cwd, TMPDIR, this.#side]) mkdirSync(dir, {recursive: true})
    this.#control = new TraceControl(this.#side)
    this.hooks = new InterpreterHooks(this.#side)
    this.#env = env
    const own = {TMPDIR, CHRONIK_UNSYNCED_ROOT: this.#root, CHRONIK_UNSYNCED_SIDE: this.#side}
    this.#shell = new TracedShell({cwd, env: {...env, ...own}, side: this.#side, removes: top})
  }

  /** The directory in which a command keeps its files. */
  get path(): string {
    return join(this.#root, WORK)
  }

  /** Of the command that is running, or has just run. */
  get hasMetFault(): boolean {
    return this.#control.fired(SLOT) > 0
  }

  /** How many sites the running command has had so far, and the size of its trace. */
  progress(): {sites: number; bytes: number} {
    const {sites, bytes} = this.#progress
    const {operations, end} = this.#control.readFrom(bytes)
    for (const one of operations)
      if (one.kind !== 'print' && one.kind !== 'outside') sites.add(siteName(siteOf(this.#names.mark(one))))
    this.#progress.bytes = end
    return {sites: sites.size, bytes: end}
  }

  /** Runs a command on what the last one has left, and keeps no trace. */
  runInPlace(call: ShellCall): Promise<ShellResult> {
    this.#beginTrace({recordsData: false, needsWholeTrace: false})
    return this.#runShell(call)
  }

  /** Restores the disk of a new timeline, runs a command on it, and ends the timeline. */
  async run(timeline: CommandTimeline, call: ShellCall, rule?: FaultRule): Promise<TracedRun> {
    const disk = timeline.disk(NODE)
    disk.bind(this.#restore(disk.current))
    // A check need not be traced to give a verdict.
    this.#beginTrace({recordsData: true, needsWholeTrace: call.tracesOutput}, rule)
    this.#progress = {sites: new Set(), bytes: 0}
    const result = await this.#runShell(call)
    const unrecorded = this.#control.whyIncomplete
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
    const {operations, failedCalls} = this.#control.readFrom(0)
    for (const call of failedCalls) disk.failedCalls.push(call)
    for (const one of operations) if (one.kind !== 'print' && one.kind !== 'outside') disk.add(this.#names.mark(one))
    this.#withAccess(() => disk.addLastMappedWrites(path => readFileIfAny(join(this.#root, path))))
    timeline.endedAtMs = monotonicMs()
    const of = (kind: FileOperation['kind']): FileOperation[] => operations.filter(one => one.kind === kind)
    if (call.tracesOutput) timeline.setOutput(result.output, of('print'))
    if (this.#control.hasRefusedIoUring) timeline.caveats.add(`${IO_URING_REFUSED}. The program ran without it.`)
    if (operations.some(comesFromElsewhere)) timeline.caveats.add(SAME_FILE_SYSTEM)
    const outside = of('outside').filter(({path}) => !NO_FILES.test(path))
    return {...result, outside, hasMetFault: this.hasMetFault}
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
    const {trouble} = readHeader(this.#side)
    if (trouble !== undefined) return trouble
    if (this.#control.whyIncomplete !== undefined) return this.#control.whyIncomplete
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
  close(): Promise<void> {
    return this.#shell.close()
  }

  async #runShell(call: ShellCall): Promise<ShellResult> {
    const {hooks} = this
    const result = await this.#shell.run({
      ...call,
      command: hooks.keptBy(call.command),
      env: hooks.variables(this.#env),
      library: this.#library,
    })
    this.#restored.hasAttributes ||= this.#control.hasSetAttributes
    return this.#control.hasRefusedIoUring ? {...result, ending: `${result.ending} (${IO_URING_REFUSED})`} : result
  }

  #restore(image: Image): InodeMap {
    const inodes = this.#withAccess(() => writeImage(image, this.#root, this.#restored))
    // A run may have removed it.
    mkdirSync(join(this.#root, WORK), {recursive: true})
    return inodes
  }

  #beginTrace(options: {recordsData: boolean; needsWholeTrace: boolean}, rule?: FaultRule): void {
    const isPlain = options.recordsData && !options.needsWholeTrace && !rule && !this.#library
    // Most checks change nothing, and replacing the journal would take longer than they do.
    const isUnused = hasJournal(this.#side) && this.#control.isUnused && !readHeader(this.#side).trouble
    if (isUnused && this.#isPlain && isPlain) return
    this.#isPlain = isPlain
    if (hasJournal(this.#side)) forgetAll(this.#side)
    beginIncarnation(this.#side, this.#library ? 'preload' : 'ptrace')
    this.#control.reset({...options, isCommand: true})
    this.#control.setTracking('trace-only')
    if (rule) this.#control.setRule(SLOT, rule)
  }

  /** A command may take the permissions of its files away. `chmod -R` follows no symbolic link. */
  #withAccess<T>(action: () => T): T {
    try {
      return action()
    } catch (error) {
      if (systemCode(error) !== 'EACCES') throw error
      execaSync(executable('chmod'), ['-R', 'u+rwX', this.#root])
      return action()
    }
  }
}

function comesFromElsewhere({kind, path, to}: FileOperation): boolean {
  return ['rename', 'exchange', 'link'].includes(kind) && to.startsWith(`${WORK}/`) && !path.startsWith(`${WORK}/`)
}
