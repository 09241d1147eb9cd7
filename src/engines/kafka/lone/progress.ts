import type {LoneRecovery} from '../../../base/contracts/lone-node.ts'
import {explainServer} from '../../../base/program-output.ts'
import {loadedEnd, PORT_TAKEN, type Transition, transitionIn} from '../log.ts'
import type {NodeEvent} from '../warm-jvm.ts'

const OUTPUT_LINES = 40
const LINES_WITH_FRAMES = 400
const LOADED =
  /Completed load of Log\(dir=.*\/([^/,]+), (?:topicId=([\w-]+), )?topic=.* logStartOffset=(\d+), logEndOffset=(\d+)/
const COORDINATOR_LOADED = /Finished loading .*from (__\w+-\d+)/
/** These say nothing about the disk. */
const OF_MACHINE = /OutOfMemoryError|Too many open files|No space left on device/
/** Kafka survives some of these. Other errors, such as a missing index, are part of a normal recovery. */
const FAULTS: ReadonlyArray<readonly [RegExp, string]> = [
  [/^ERROR .*\(LogDirFailureChannel\)$/, 'takes its log directory offline'],
  [/^ERROR Encountered fatal fault/, 'exits (a fatal fault)'],
  [/^ERROR Encountered .*fault/, 'cannot apply its metadata'],
  [/^ERROR .*(Unable to start fetching|Skipped the become-\w+ state change)/, 'does not load a partition'],
  // A load is stopped when the partition's leader changes.
  [
    /^ERROR .*(Failed to load metadata|Error loading \w+) from (?!.*Stopped loading)/,
    "does not load a coordinator's log",
  ],
]
const TASK_FAILED = /^ERROR Uncaught exception in scheduled task 'kafka-(log|recovery|delete)/

export interface LoadedLog {
  topicId?: string
  start: number
  end: number
}

/** Follows one start of a lone node. It keeps what the node has loaded, before it elects itself and writes. */
export class Progress {
  /** By the name of the partition's directory. */
  readonly logs = new Map<string, LoadedLog>()
  readonly coordinators = new Set<string>()
  quorum: Transition | undefined
  metadataEnd: number | undefined
  hasStarted = false
  readonly #isBroker: boolean
  readonly #output: string[] = []
  readonly #withFrames: string[] = []
  #hasMetadata = false
  #retentionChecks = 0
  #fault: string | undefined
  #isInconclusive = false

  constructor({isBroker}: {isBroker: boolean}) {
    this.#isBroker = isBroker
  }

  /** The first retention check may have begun before the partitions had their high watermarks. */
  get hasRecovered(): boolean {
    return this.hasStarted && (this.#isBroker ? this.#retentionChecks >= 2 : this.#hasMetadata)
  }

  get hasFailed(): boolean {
    return this.#isInconclusive || this.#fault !== undefined
  }

  /** The result if the node is stopped now. Undefined: it has recovered. */
  failure(): LoneRecovery | undefined {
    if (this.#isInconclusive) return {result: 'not applicable'}
    if (this.#fault) {
      const {error, traceback} = explainServer(this.#withFrames)
      return {result: 'exit', message: this.#fault, output: this.#output, error, traceback}
    }
    if (!this.hasStarted) return {result: 'unavailable', message: 'does not start', output: this.#output}
    // Another release may word its log differently.
    return this.hasRecovered ? undefined : {result: 'not applicable'}
  }

  take({event, text}: NodeEvent): void {
    if (event === 'started') this.hasStarted = true
    else if (event === 'exit') this.#fault ??= `exits (code ${text})`
    else if (event !== 'log') this.#isInconclusive = true
    else if (/^(INFO|DEBUG) /.test(text)) this.#takeProgress(text)
    else this.#takeProblem(text)
  }

  #takeProgress(line: string): void {
    if (!this.quorum) {
      this.metadataEnd = loadedEnd(line) ?? this.metadataEnd
      this.quorum = transitionIn(line)
    }
    const [, name, topicId, start, end] = LOADED.exec(line) ?? []
    if (name) this.logs.set(name, {topicId, start: Number(start), end: Number(end)})
    const coordinator = COORDINATOR_LOADED.exec(line)?.[1]
    if (coordinator) this.coordinators.add(coordinator)
    if (line.includes('finished catching up to the current high water mark')) this.#hasMetadata = true
    if (this.hasStarted && line.includes('Log cleanup completed')) this.#retentionChecks++
  }

  #takeProblem(line: string): void {
    if (this.#withFrames.push(line) > LINES_WITH_FRAMES) this.#withFrames.shift()
    if (/^\s/.test(line)) return
    this.#isInconclusive ||= PORT_TAKEN.test(line) || OF_MACHINE.test(line)
    this.#fault ??= FAULTS.find(([pattern]) => pattern.test(line))?.[1]
    // Without its usual delay, the first retention check races with the creation of the log cleaner.
    if (this.hasStarted && TASK_FAILED.test(line)) this.#fault ??= 'cannot maintain its logs'
    if (this.#output.push(line) > OUTPUT_LINES) this.#output.shift()
  }
}
