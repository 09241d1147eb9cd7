// A subject that runs in memory: a program is two functions on a fake file system, and a check takes one fake second.
import type {CrashSelector} from '../../../src/base/contracts/crash-search.ts'
import {DiskHistory} from '../../../src/disk/power-loss/states/disk-history.ts'
import {ROOT} from '../../../src/disk/power-loss/states/image.ts'
import {type FileOperation, markerRecord, type OperationKind, parseRecords} from '../../../src/disk/tracer/records.ts'
import {pathMatcher} from '../../../src/disk/tracer/sites.ts'
import {choosePlan} from '../../../src/search/crash/plan/choose-plan.ts'
import {CLUSTER_PLAN} from '../../../src/search/crash/plan/cluster-plan.ts'
import {fileSystemOptions} from '../../../src/search/crash/plan/file-systems.ts'
import {ruleSince} from '../../../src/search/crash/plan/injections.ts'
import type {Planner} from '../../../src/search/crash/plan/search-plan.ts'
import {checkAndDiagnose} from '../../../src/search/crash/scheduling/workers.ts'
import {type SearchOptions, SearchState} from '../../../src/search/crash/search-state.ts'
import type {
  CheckOptions,
  CheckOutcome,
  MissedReplay,
  Replay,
  Subject,
  Violation,
} from '../../../src/search/crash/subject.ts'
import {coverageOf, judgeCoverage} from '../../../src/search/crash/summary/summary.ts'
import {
  type Acknowledgement,
  type CrashState,
  disksAfter,
  type Injection,
  Timeline,
} from '../../../src/search/crash/trace/timeline.ts'

const [BLANK] = parseRecords(markerRecord('write'))

/** The program exits. */
export class Exit extends Error {}

export class FakeRun extends Timeline {
  readonly acknowledged: Acknowledgement[]
  #nowMs: number
  #matches = 0
  hasMetFault = false
  #rule: Injection['rule'] | undefined

  constructor(origin?: CrashState, injected?: Injection) {
    super(origin ? disksAfter(origin) : new Map([[1, new DiskHistory()]]), origin)
    this.injected = injected
    if (injected && !injected.from) this.arm(injected)
    this.#nowMs = origin?.atMs ?? 0
    this.acknowledged = origin?.timeline.acknowledgements().filter(({atMs}) => atMs <= origin.atMs) ?? []
    this.phase(origin ? 'recovery' : 'first start')
  }

  acknowledgements() {
    return this.acknowledged
  }

  idsIn(data: Uint8Array) {
    return Buffer.from(data).toString().match(/v\d+/g) ?? []
  }

  phase(name: string) {
    this.phases.push({name, fromMs: ++this.#nowMs})
  }

  arm(injection: Injection, sourceMs = -Infinity) {
    this.#rule = ruleSince(injection, sourceMs)
    this.#matches = 0
  }

  now() {
    return ++this.#nowMs
  }

  acknowledge(id: string) {
    this.acknowledged.push({id, atMs: ++this.#nowMs})
  }

  end() {
    this.endedAtMs = ++this.#nowMs
    return this
  }

  read(path: string) {
    const {current} = this.disk(1)
    const inode = current.directory(ROOT).get(path)
    if (inode === undefined) return undefined
    const file = current.file(inode)
    return Buffer.concat(Array.from({length: Math.ceil(file.size / 4_096)}, (_, page) => file.page(page))).toString()
  }

  /** Like `read`, but with calls that can fail. */
  load(path: string) {
    const text = this.read(path)
    if (text !== undefined) for (const kind of ['open', 'read'] as const) this.call(kind, path)
    return text
  }

  /** With O_CREAT and O_TRUNC. */
  open(path: string) {
    this.call(this.read(path) === undefined ? 'create' : 'truncate', path, {byOpen: this.read(path) !== undefined})
  }

  write(path: string, text: string, at = this.read(path)?.length ?? 0) {
    this.call('write', path, {at, length: text.length, data: Buffer.from(text)})
  }

  call(kind: OperationKind, path: string, fields: Partial<FileOperation> = {}) {
    const times = {beganMs: ++this.#nowMs, endedMs: ++this.#nowMs}
    // With a new id each time, the history finds the file by its path.
    const operation = {
      ...BLANK,
      kind,
      path,
      at: 0,
      file: `1-${this.#nowMs}` as FileOperation['file'],
      isDirectory: path === '.',
      ...times,
      ...fields,
    }
    const rule = this.#rule
    const nth = rule?.kinds.includes(kind) && pathMatcher(rule.pattern!)(operation) ? this.#matches++ - rule.skip! : -1
    const isHit = nth >= 0 && nth < rule!.times!
    this.disk(1).add(isHit ? {...operation, error: 5, isInjected: true} : operation)
    if (!isHit) return
    this.hasMetFault = true
    throw new Exit('EIO')
  }
}

export interface FakeProgram {
  /** Returns the values that it has. */
  start(disk: FakeRun): string[]
  /** Stores a value, and acknowledges it. */
  put(disk: FakeRun, value: string, count: number): void
  /** The state before this write is saved. */
  savedBefore?: number
  /** Replaces the outcome of a check. */
  outcome?(state: CrashState, options: CheckOptions, checks: number): CheckOutcome | undefined
}

export const failedWith = (...violations: Array<Omit<Violation, 'message'>>): CheckOutcome => ({
  result: 'fail',
  violations: violations.map(one => ({message: one.harm, ...one})),
  evidence: () => ({'n1.log': 'the output'}),
})

export class FakeSubject implements Subject {
  readonly promise = {powerLoss: 'all-nodes', replicas: 1} as const
  planner: Planner = CLUSTER_PLAN
  readonly program = {summary: ['fake'], files: {'start.sh': 'true'}, instructions: '', nodes: 1}
  readonly checked: CrashState[] = []
  readonly #code: FakeProgram
  readonly #writes: number

  constructor(code: FakeProgram, writes = 8) {
    this.#code = code
    this.#writes = writes
  }

  async trace() {
    return this.#live(new FakeRun())
  }

  async replay(injection: Injection): Promise<Replay | MissedReplay> {
    const run = new FakeRun(injection.from ?? injection.source.origin, injection)
    try {
      this.#live(run)
    } catch (error) {
      if (!(error instanceof Exit)) throw error
    }
    return run.hasMetFault ? {timeline: run.end()} : {missed: 'not reached'}
  }

  async check(state: CrashState, options: CheckOptions): Promise<CheckOutcome> {
    this.checked.push(state)
    const replaced = this.#code.outcome?.(state, options, this.checked.length)
    if (replaced) return replaced
    try {
      const run = this.#live(new FakeRun(state))
      const values = this.#code.start(
        new FakeRun({
          node: state.node,
          step: state.step,
          timeline: run,
          atMs: run.endedAtMs,
          cuts: new Map([[1, run.disk(1).steps.length]]),
          losses: new Map(),
        }),
      )
      const lost = run.acknowledged.flatMap(({id}) => (values.includes(id) ? [] : id))
      if (lost.length > 0) return failedWith({harm: 'loss', lost})
      if (values.some(value => !/^v\d+$/.test(value))) return failedWith({harm: 'wrong-data'})
      return {result: 'pass', recovery: options.wantsTrace?.(run) ? run : undefined}
    } catch (error) {
      if (error instanceof Exit) return failedWith({harm: 'exit', nodes: [1]})
      throw error
    }
  }

  #live(run: FakeRun) {
    const [code, from] = [this.#code, run.injected?.from]
    const recovers = from ? undefined : run.origin
    code.start(run)
    run.phase(recovers ? 'writes after recovery' : 'writes')
    if (from) run.arm(run.injected!, from.atMs)
    const first = recovers ? (recovers.timeline.origin ? 300 : 200) : 100
    for (let count = from ? code.savedBefore! : 1; count <= (recovers ? 1 : this.#writes); count++) {
      if (count === code.savedBefore) run.savedAtMs = [run.now()]
      code.put(run, `v${first + count}`, count)
    }
    return run.end()
  }
}

export type TestOptions = Partial<SearchOptions & Pick<Subject, 'scripts' | 'events'>> & {only?: CrashSelector}

export async function searched(program: FakeProgram, options: TestOptions = {}, checkMs = 1_000) {
  const subject = new FakeSubject(program)
  const search = await searchOn([subject], options, () => checkMs * subject.checked.length)
  const causes = search.findings.all.map(({culprit}) => culprit && `${culprit.pattern} ${culprit.file}`)
  return {search, subject, causes, findings: search.findings.all}
}

/** One worker for each subject. */
export async function searchOn(
  subjects: Subject[],
  options: TestOptions,
  now: () => number,
  begins?: (search: SearchState) => void,
) {
  const all = {
    ...subjects[0].promise,
    ...fileSystemOptions(options.fileSystem, options.only),
    signal: new AbortController().signal,
    ...options,
  }
  const first = await subjects[0].trace(options.only?.script)
  const {scripts, events, only} = options
  const plan = choosePlan({planner: subjects[0].planner, scripts, events}, all, only, first)
  const search = new SearchState(plan, all, 0, now)
  begins?.(search)
  const [subject, ...others] = subjects
  await checkAndDiagnose(search, {subject, timeline: first, tookMs: 0}, async () => others.shift()!, subjects.length)
  return search
}

/** `pass`, `fail`, `unknown` or `partial`, as a run with these flags would end. */
export function resultOf(search: SearchState) {
  const fails = search.findings.all.some(one => !search.severity.whyWarning(one))
  const {result, partial} = judgeCoverage(search)
  return fails ? 'fail' : partial ? 'partial' : result
}

export const openOf = (search: SearchState) =>
  coverageOf(search).work!.flatMap(item => (item.result === 'open' ? `${item.kind} ${item.reason}` : []))

/** A log with an id file, a manifest and a scratch file. Without `bugs`, it follows POSIX. */
export const store = (...bugs: string[]): FakeProgram => storeWith(bugs, {hasOtherFiles: true})

/** Only the log of that store. Its search is much shorter. */
export const plainLog = (...bugs: string[]): FakeProgram => storeWith(bugs, {hasOtherFiles: false})

function storeWith(bugs: string[], {hasOtherFiles}: {hasOtherFiles: boolean}): FakeProgram {
  const has = (bug: string) => bugs.includes(bug)
  const syncDirectory = (disk: FakeRun) => has('no directory fsync') || disk.call('fsync', '.')
  const replace = (disk: FakeRun, name: string, text: string) => {
    const path = has(`${name} in place`) ? name : `${name}.tmp`
    disk.open(path)
    disk.write(path, text)
    if (!has(`${name} unsynced`)) disk.call('fsync', path)
    if (path !== name) disk.call('rename', path, {to: name})
    syncDirectory(disk)
  }
  const loadOtherFiles = (disk: FakeRun) => {
    for (const name of ['id', 'manifest', 'notes']) if (disk.read(name) === undefined) replace(disk, name, 'valid')
    if (disk.read('id') !== 'valid' || disk.read('manifest') !== 'valid' || disk.read('scratch') === '')
      throw new Exit()
  }
  return {
    start(disk) {
      if (hasOtherFiles) loadOtherFiles(disk)
      if (disk.read('log') === undefined) disk.open('log')
      const [valid] = disk.read('log')!.match(has('no checksum') ? /^(>[^>\0]*)*/ : /^(>v\d{3})*/)!
      if (has('recovery rewrites') && valid) {
        disk.open('log')
        disk.write('log', valid)
      } else disk.call('truncate', 'log', {at: valid.length})
      disk.call('fsync', 'log')
      syncDirectory(disk)
      return valid.split('>').slice(1)
    },
    put(disk, value, count) {
      if (has('responds first')) disk.acknowledge(value)
      for (const part of ['>', value]) disk.write('log', part)
      try {
        if (!has('log unsynced')) disk.call('fsync', 'log')
      } catch (error) {
        if (!has('ignores fsync error')) throw error
      }
      if (!has('responds first')) disk.acknowledge(value)
      if (!hasOtherFiles) return
      if (count % 3 === 0) replace(disk, 'manifest', 'valid')
      if (count !== 5) return
      if (has('late scratch')) disk.phase('background work')
      replace(disk, 'scratch', 'text')
      if (has('truncates scratch')) disk.call('truncate', 'scratch')
      disk.call('unlink', 'scratch')
      syncDirectory(disk)
    },
  }
}
