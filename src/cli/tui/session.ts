import {isLoadStats} from '../../base/contracts/journal.ts'
import {Connection} from './connection.ts'
import type {Effect} from './effects.ts'
import {Feeds} from './feeds.ts'
import {frame, isTooSmall, pageOf, showsWal} from './frame.ts'
import type {Host} from './host.ts'
import {type Ending, Jobs} from './jobs.ts'
import {pressed} from './keys.ts'
import {asciiOnly, type Line, plainText, type Size} from './lines.ts'
import type {Model, Tour} from './model.ts'
import {type Input, reduce} from './reduce.ts'
import {Renderer} from './renderer.ts'
import {ReplicaReader} from './replica-logs/reader.ts'
import {Screen} from './screen.ts'
import {guided} from './tour/guide.ts'

/** How long changes are collected. A key is painted at once, and counters usually together with the replica logs. */
const PAINT_MS = {news: 60, counters: 600}
const FEED_MS = 250
const POLL_MS = 1_000

export interface SessionOptions {
  host: Host
  model: Model
  stdin: NodeJS.ReadStream
  stdout: NodeJS.WriteStream
  colour: boolean
  unicode: boolean
  /** Start a workload at once. */
  load: boolean
}

export interface SessionEnd {
  /** Also stop the cluster. */
  stop: boolean
  ending: Ending[]
  /** The progress of a tour. Its cluster is about to be removed, which also ends the load. */
  tour?: Tour
}

/** Holds the model, and connects keys and frames to the terminal. */
export class Session {
  readonly #o: SessionOptions
  readonly #connection: Connection
  readonly #jobs: Jobs
  readonly #feeds: Feeds
  readonly #replicas: ReplicaReader
  readonly screen: Screen
  #model: Model
  #renderer: Renderer | undefined
  #painting: NodeJS.Timeout | undefined
  #paintAtMs = Infinity
  #timers: NodeJS.Timeout[] = []
  #leave: (left: SessionEnd) => void = () => undefined
  #fail: (error: unknown) => void = () => undefined
  #over = false

  constructor(o: SessionOptions) {
    this.#o = o
    const dispatch = (input: Input): void => this.#dispatch(input)
    this.#connection = new Connection(o.host, {
      dispatch,
      model: () => this.#model,
      changed: () => this.#paintWithin(PAINT_MS.counters),
    })
    this.#jobs = new Jobs(o.host, this.#connection, dispatch)
    this.#feeds = new Feeds(o.host, dispatch)
    this.#replicas = new ReplicaReader(o.host, {
      dispatch,
      model: () => this.#model,
      snapshot: () => this.#connection.snapshot(),
    })
    this.#model = o.model
    this.screen = new Screen(o.stdout, () => this.#resized())
  }

  /** Shows the dashboard until the user quits. It always restores the terminal. */
  async show(): Promise<SessionEnd> {
    await this.#connection.connect()
    try {
      this.screen.enter()
      // ink's first frame takes seconds on a busy machine.
      this.screen.draw(this.#lines().map(plainText))
      const {stdin, colour} = this.#o
      this.#renderer = new Renderer({stdin, colour, onKey: key => this.#guarded(() => this.#key(key))})
      this.#paint()
      if (this.#o.load) this.#perform({effect: 'load', on: true})
      return await new Promise<SessionEnd>((resolve, reject) => {
        this.#leave = resolve
        this.#fail = reject
        this.#timers.push(
          setInterval(() => this.#guarded(() => this.#readFiles()), FEED_MS),
          setInterval(() => void this.#connection.poll(), POLL_MS),
        )
        this.#renderer?.exited.catch(reject)
      })
    } finally {
      this.close()
    }
  }

  /** Closes immediately. Signal and error handlers also call this. */
  close(): void {
    if (this.#over) return
    this.#over = true
    for (const timer of this.#timers) clearInterval(timer)
    clearTimeout(this.#painting)
    try {
      this.#renderer?.close()
    } finally {
      this.screen.leave()
    }
    this.#replicas.close()
    this.#jobs.endCommands()
    this.#connection.client?.close()
  }

  /** Asks the child processes to end. */
  ending(): Ending[] {
    return [...this.#jobs.endLoad(), ...this.#jobs.endVerify()]
  }

  #guarded(run: () => void): void {
    try {
      run()
    } catch (error) {
      this.#fail(error)
    }
  }

  #dispatch(h: Input): void {
    if (this.#over) return
    this.#guarded(() => {
      this.#take(h)
      if (h.what === 'event') this.#jobs.journalled(h.event)
      this.#paintWithin(isRoutine(h) ? PAINT_MS.counters : PAINT_MS.news)
    })
  }

  /** Updates the model, and performs the effects that the tour requests as a result. */
  #take(h: Input): void {
    this.#model = reduce(this.#model, h)
    if (!this.#connection.client) return
    const {model, effects} = guided(this.#model)
    this.#model = model
    for (const effect of effects) this.#perform(effect)
  }

  #paint(): void {
    clearTimeout(this.#painting)
    this.#paintAtMs = Infinity
    if (this.#over) return
    const latest = this.#connection.takeSnapshot()
    if (latest) this.#take({what: 'snapshot', snapshot: latest, nowMs: Date.now()})
    this.screen.draw(this.#renderer?.render(this.#lines(), this.screen.columns) ?? [])
  }

  #lines(): Line[] {
    const lines = frame(this.#model, sizeOf(this.screen))
    return this.#o.unicode ? lines : lines.map(asciiOnly)
  }

  #paintWithin(ms: number): void {
    if (this.#paintAtMs <= performance.now() + ms) return
    this.#paintAtMs = performance.now() + ms
    clearTimeout(this.#painting)
    this.#painting = setTimeout(() => this.#guarded(() => this.#paint()), ms)
  }

  #resized(): void {
    this.#guarded(() => {
      this.screen.clear()
      this.#paint()
    })
  }

  #key(key: string): void {
    const size = sizeOf(this.screen)
    if (isTooSmall(this.#model, size) && key !== 'q' && key !== 'ctrl-c') return
    const before = this.#model
    const {model, effects} = pressed(this.#model, key, pageOf(size))
    // A question cannot be shown on a screen that is too small.
    const blind = isTooSmall(model, size) && effects.length === 0
    this.#model = blind ? {...model, question: undefined} : model
    for (const effect of blind ? [{effect: 'leave', stop: false} as const] : effects) this.#perform(effect)
    if (model.group !== before.group || model.selected !== before.selected) this.#readFiles()
    if (model.replicas.cursor !== before.replicas.cursor || model.selected !== before.selected)
      void this.#replicas.readEntry()
    if (!this.#over) this.#paint()
  }

  #perform(effect: Effect): void {
    const {group, selected, snapshot, tour} = this.#model
    if (effect.effect === 'leave')
      this.#leave({stop: effect.stop, ...(tour ? {ending: this.#jobs.endVerify(), tour} : {ending: this.ending()})})
    else if (effect.effect !== 'menu') this.#jobs.perform(effect)
    else if (snapshot)
      this.#dispatch({
        what: 'menu',
        name: effect.name,
        items: this.#o.host.menu(effect.name, {snapshot, group, selected}),
      })
  }

  #readFiles(): void {
    this.#feeds.read(this.#model, showsWal(this.#model, sizeOf(this.screen)))
    void this.#replicas.readLogs()
  }
}

/** These inputs arrive all the time on a healthy cluster. */
function isRoutine(input: Input): boolean {
  if (input.what === 'event') return isLoadStats(input.event)
  return input.what === 'tick' || input.what === 'group' || (input.what === 'rows' && input.pane !== 'output')
}

function sizeOf({columns, rows}: Size): Size {
  return {columns, rows}
}
