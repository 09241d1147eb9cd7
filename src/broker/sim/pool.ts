import {Worker} from 'node:worker_threads'
import {messageOf} from '../../base/errors.ts'
import {timeoutClock} from '../../base/io/node/timeout-clock.ts'
import {formatDuration} from '../../base/units.ts'
import type {Task, TaskDone} from './task.ts'

/** A message from a worker. */
export type FromWorker = {done: TaskDone} | {failed: string; number: number} | {trace: string[]; number: number}

/** Nearly all allocations of a step are garbage when it ends, so a larger young generation means less copying. */
const YOUNG_MB = 64

/** What a worker gets when it starts. */
export interface WorkerData {
  /** The number of the newest finished event. */
  pulse: Int32Array
}

/**
 * An event that takes this long, excluding CPU starvation, means that the broker is in an endless loop. The longest
 * legitimate event is a full check, which takes under a second on a busy machine.
 */
const SPINS_MS = 60_000
/** Memory for one run: a broker in an endless loop may also allocate without end. */
const HEAP_MB_MAX = 3_072

interface Waiting {
  task: Task
  resolve(done: TaskDone): void
  reject(why: Error): void
  onTrace?(lines: string[]): void
}

/** Workers that run tasks, one at a time each. A task does not depend on anything else, so any worker can run it. */
export class Pool {
  readonly #program: string
  readonly #idle: Worker[] = []
  readonly #all: Worker[] = []
  readonly #queue: Waiting[] = []
  readonly #busy = new Map<Worker, Waiting>()
  readonly #pulses = new Map<Worker, {pulse: Int32Array; seen: number; atMs: number}>()
  readonly #spinsMs: number
  #unwatch: (() => void) | undefined
  readonly size: number
  #number = 0
  #watchdog: NodeJS.Timeout | undefined

  /**
   * `program` is the built sim-worker. An event that takes longer than `spinsMs` counts as an endless loop.
   */
  constructor(program: string, size: number, spinsMs = SPINS_MS) {
    this.#program = program
    this.size = size
    this.#spinsMs = spinsMs
  }

  run(task: Omit<Task, 'number'>, onTrace?: (lines: string[]) => void): Promise<TaskDone> {
    return new Promise((resolve, reject) => {
      this.#queue.push({task: {...task, number: ++this.#number}, resolve, reject, onTrace})
      this.#next()
    })
  }

  /**
   * Runs tasks as workers become free, until none is left or `onDone` returns 'stop'. It is called in the order of the
   * tasks.
   */
  async each(tasks: Iterable<Omit<Task, 'number'>>, onDone: (done: TaskDone) => 'go on' | 'stop'): Promise<void> {
    const source = tasks[Symbol.iterator]()
    const running: Array<Promise<TaskDone>> = []
    for (;;) {
      while (running.length < this.size * 2) {
        const next = source.next()
        if (next.done) break
        const one = this.run(next.value)
        // Reported below, when it is awaited.
        one.catch(() => {})
        running.push(one)
      }
      const first = running.shift()
      if (!first) return
      if (onDone(await first) === 'stop') return
    }
  }

  #next(): void {
    while (this.#queue.length > 0) {
      const worker = this.#idle.pop() ?? (this.#all.length < this.size ? this.#start() : undefined)
      if (!worker) return
      const waiting = this.#queue.shift() as Waiting
      this.#busy.set(worker, waiting)
      // Each run counts its events from the beginning.
      const pulse = this.#pulses.get(worker)?.pulse
      if (pulse) Atomics.store(pulse, 0, 0)
      this.#beat(worker)
      worker.postMessage(waiting.task)
    }
  }

  #start(): Worker {
    const pulse = new Int32Array(new SharedArrayBuffer(4))
    const workerData: WorkerData = {pulse}
    const resourceLimits = {maxYoungGenerationSizeMb: YOUNG_MB, maxOldGenerationSizeMb: HEAP_MB_MAX}
    const worker = new Worker(this.#program, {workerData, resourceLimits})
    this.#all.push(worker)
    this.#pulses.set(worker, {pulse, seen: 0, atMs: performance.now()})
    this.#unwatch ??= timeoutClock.watch()
    this.#watchdog ??= setInterval(() => this.#checkPulses(), this.#spinsMs / 10).unref()
    worker.on('message', (message: FromWorker) => {
      const waiting = this.#busy.get(worker)
      if (!waiting) return
      if ('trace' in message) {
        waiting.onTrace?.(message.trace)
        return
      }
      this.#busy.delete(worker)
      this.#idle.push(worker)
      if ('done' in message) waiting.resolve(message.done)
      else waiting.reject(new Error(message.failed))
      this.#next()
    })
    worker.on('error', error => {
      // It was ended because of an endless loop.
      if (!this.#all.includes(worker)) return
      const waiting = this.#gone(worker)
      if ((error as NodeJS.ErrnoException).code === 'ERR_WORKER_OUT_OF_MEMORY')
        this.#fails(waiting, worker, `takes more than ${HEAP_MB_MAX} MB of memory`)
      else {
        this.#pulses.delete(worker)
        waiting?.reject(new Error(`a simulation ended with ${messageOf(error)}`))
      }
      this.#next()
    })
    return worker
  }

  #beat(worker: Worker): void {
    const known = this.#pulses.get(worker)
    if (known) Object.assign(known, {seen: Atomics.load(known.pulse, 0), atMs: performance.now()})
  }

  /** During an endless loop, no other code of the worker runs, so only this thread can end it. */
  #checkPulses(): void {
    for (const worker of [...this.#busy.keys()]) {
      const {pulse, seen, atMs} = this.#pulses.get(worker) ?? {}
      if (!pulse || atMs === undefined) continue
      if (Atomics.load(pulse, 0) !== seen) this.#beat(worker)
      else if (timeoutClock.countedSince(atMs) > this.#spinsMs) {
        const waiting = this.#gone(worker)
        void worker.terminate()
        this.#fails(
          waiting,
          worker,
          `has not finished after ${formatDuration(this.#spinsMs)}: a node is in an endless loop`,
        )
        this.#next()
      }
    }
  }

  #gone(worker: Worker): Waiting | undefined {
    const waiting = this.#busy.get(worker)
    this.#busy.delete(worker)
    this.#all.splice(this.#all.indexOf(worker), 1)
    return waiting
  }

  #fails(waiting: Waiting | undefined, worker: Worker, why: string): void {
    const pulse = this.#pulses.get(worker)?.pulse
    const event = pulse ? Atomics.load(pulse, 0) + 1 : 0
    this.#pulses.delete(worker)
    if (!waiting) return
    const {task} = waiting
    const resolve = async (): Promise<void> => {
      const {scheduleOf} = await import('./task.ts')
      const schedule = task.schedule ?? scheduleOf(task)
      waiting.resolve({
        number: task.number,
        seed: schedule.seed,
        scenario: schedule.scenario,
        violations: [{check: 'no-unexpected-exit', text: `event ${event} ${why}`, event, at: 0}],
        steps: event,
        simulated: 0,
        acknowledged: 0,
        reached: [],
        schedule,
      })
    }
    resolve().catch(waiting.reject)
  }

  async close(): Promise<void> {
    clearInterval(this.#watchdog)
    this.#unwatch?.()
    this.#queue.length = 0
    await Promise.all(this.#all.map(worker => worker.terminate()))
  }
}
