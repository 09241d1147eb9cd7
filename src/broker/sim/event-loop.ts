import {Guard, real} from './guard.ts'

/** Simulated time in whole microseconds since the beginning. */
export type Micros = number

/** Whose code an event runs: a process of a node, or a client. */
export interface Owner {
  readonly name: string
  /** False: its events do not happen any more. */
  alive: boolean
  /** Its events wait until it continues. */
  paused: boolean
  /** Its code threw an uncaught error, which would end a process. */
  threw(error: unknown): void
}

export interface Step {
  at: Micros
  order: number
  readonly owner: Owner | undefined
  /** What happens, for the trace: `sync`, `deliver`, `timer`, …; then what it happens to, and a number. */
  readonly kind: string
  readonly about: string
  readonly figure: number
  run: (() => void) | undefined
}

/** How many steps run in one turn of the real event loop. */
const STEPS_PER_TURN = 200

/**
 * The event loop of the simulation: a heap of steps, sorted by time and order. A step settles one port call or calls
 * one handler. Then all microtasks run, then `after` is called, then the next step begins. Nothing else advances time,
 * so the same seed gives the same steps.
 */
export class EventLoop {
  now: Micros = 0
  steps = 0
  /** The owner of the current step, and of what is thrown in its microtasks. */
  current: Owner | undefined
  after: (step: Step) => void = () => {}
  readonly #guard = new Guard()
  #heap: Step[] = []
  #order = 0
  #held: Step[] = []

  schedule(
    inMicros: Micros,
    owner: Owner | undefined,
    kind: string,
    about: string,
    figure: number,
    run: () => void,
  ): Step {
    const step: Step = {at: this.now + Math.max(0, inMicros), order: ++this.#order, owner, kind, about, figure, run}
    this.#push(step)
    return step
  }

  /** The steps that waited while their owner was paused happen now, in the old order. */
  release(owner: Owner): void {
    const waiting = this.#held.filter(s => s.owner === owner)
    this.#held = this.#held.filter(s => s.owner !== owner)
    // The same objects, because a timer among them can still be cancelled.
    for (const step of waiting) {
      if (!step.run) continue
      step.at = this.now
      step.order = ++this.#order
      this.#push(step)
    }
  }

  /** Runs until no step is left before `until`, or `done` returns true. */
  run(until: Micros, done: () => boolean): Promise<void> {
    const guard = this.#guard
    const listeners = process.listeners('unhandledRejection')
    process.removeAllListeners('unhandledRejection')
    process.on('unhandledRejection', error => this.current?.threw(error))
    guard.install()
    const finish = (): void => {
      guard.uninstall()
      process.removeAllListeners('unhandledRejection')
      for (const listener of listeners) process.on('unhandledRejection', listener)
    }
    return new Promise((resolve, reject) => {
      let step: Step | undefined
      let over = false
      const end = (settle: () => void): void => {
        over = true
        finish()
        settle()
      }
      // Everything that belongs to the last step is over, even its unhandled rejections. So its results are checked,
      // and the next one begins.
      const next = (): void => {
        if (over) return
        guard.inStep = false
        try {
          if (step) this.after(step)
          step = done() ? undefined : this.#pop(until)
          if (step) this.#begin(step)
          else end(resolve)
        } catch (error) {
          end(() => reject(error as Error))
        }
      }
      // The last callback of a batch begins no step, so that the process can do other work between steps.
      const last = (): void => {
        if (over) return
        guard.inStep = false
        batch()
      }
      // Node.js runs microtasks and reports rejections after each immediate. A turn of its event loop per step would
      // cost more than the step itself.
      const batch = (): void => {
        for (let i = 0; i < STEPS_PER_TURN; i++) real.setImmediate(next)
        real.setImmediate(last)
      }
      batch()
    })
  }

  #begin(step: Step): void {
    this.steps++
    this.now = step.at
    this.current = step.owner
    const {run} = step
    step.run = undefined
    this.#guard.inStep = true
    try {
      run?.()
    } catch (error) {
      if (!step.owner) throw error
      step.owner.threw(error)
    }
  }

  #pop(until: Micros): Step | undefined {
    for (;;) {
      const first = this.#heap[0]
      if (!first || first.at > until) {
        this.now = Math.max(this.now, Math.min(until, first?.at ?? until))
        return undefined
      }
      this.#removeFirst()
      if (!first.run || first.owner?.alive === false) continue
      if (first.owner?.paused) {
        this.#held.push(first)
        continue
      }
      return first
    }
  }

  #push(step: Step): void {
    const heap = this.#heap
    let at = heap.length
    heap.push(step)
    while (at > 0) {
      const up = (at - 1) >> 1
      if (!before(step, heap[up])) break
      heap[at] = heap[up]
      at = up
    }
    heap[at] = step
  }

  #removeFirst(): void {
    const heap = this.#heap
    const last = heap.pop() as Step
    if (heap.length === 0) return
    let at = 0
    for (;;) {
      let child = 2 * at + 1
      if (child >= heap.length) break
      if (child + 1 < heap.length && before(heap[child + 1], heap[child])) child++
      if (!before(heap[child], last)) break
      heap[at] = heap[child]
      at = child
    }
    heap[at] = last
  }
}

function before(a: Step, b: Step): boolean {
  return a.at < b.at || (a.at === b.at && a.order < b.order)
}
