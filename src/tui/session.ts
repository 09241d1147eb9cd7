import {type Instance, render} from 'ink'
import {createElement} from 'react'
import {messageOf} from '../base/errors.ts'
import {oneLine} from '../base/one-line.ts'
import {summariseFacts} from '../contracts/describe-facts.ts'
import type {ClusterSnapshot} from '../contracts/supervisor-protocol.ts'
import type {SupervisorClient} from '../supervisor/client.ts'
import {App} from './App.tsx'
import type {Effect} from './effects.ts'
import {frame, isTooSmall, pageOf} from './frame.ts'
import type {Feed, Host, Running, RunningVerify} from './host.ts'
import {pressed} from './keys.ts'
import {asciiOnly, type Size} from './lines.ts'
import type {Model, Tour} from './model.ts'
import {type Input, reduce} from './reduce.ts'
import {Screen} from './screen.ts'
import {guided} from './tour/guide.ts'

const PAINT_MS = 60
const FEED_MS = 250
const POLL_MS = 1_000
const BACKLOG_EVENTS = 1_000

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
  /** Children that are still finishing: a load in its final read, or a suite that is healing. */
  ending: Array<{what: string; done: Promise<string>; kill(): void}>
  /** The progress of a tour. Its cluster is about to be removed, which also ends the load. */
  tour?: Tour
}

/** Connects the model, keys and frames to the terminal, the supervisor and child processes. */
export class Session {
  readonly #o: SessionOptions
  readonly #host: Host
  readonly screen: Screen
  #model: Model
  #ink: Instance | undefined
  #client: SupervisorClient | undefined
  #latest: ClusterSnapshot | undefined
  #painting: NodeJS.Timeout | undefined
  #timers: NodeJS.Timeout[] = []
  #wal: {group: string; feed: Feed} | undefined
  #log: {node: number; feed: Feed} | undefined
  #run: Running | undefined
  #load: (Running & {pid: number | undefined}) | undefined
  #verify: RunningVerify | undefined
  #isPolling = false
  #connecting = false
  #leave: (left: SessionEnd) => void = () => undefined
  #fail: (error: unknown) => void = () => undefined
  #over = false

  constructor(o: SessionOptions) {
    this.#o = o
    this.#host = o.host
    this.#model = o.model
    this.screen = new Screen(o.stdout, () => this.#resized())
  }

  /** Shows the dashboard until the user quits. It always restores the terminal. */
  async show(): Promise<SessionEnd> {
    await this.#connect()
    try {
      this.screen.enter()
      this.#ink = render(this.#element(), {
        stdout: this.screen as unknown as NodeJS.WriteStream,
        stdin: this.#o.stdin,
        stderr: this.screen as unknown as NodeJS.WriteStream,
        exitOnCtrlC: false,
        patchConsole: false,
        // Whole frames, which the screen compares row by row.
        debug: true,
      })
      if (this.#o.load) this.#perform({effect: 'load', on: true})
      return await new Promise<SessionEnd>((resolve, reject) => {
        this.#leave = resolve
        this.#fail = reject
        this.#timers.push(
          setInterval(() => this.#guarded(() => this.#feeds()), FEED_MS),
          setInterval(() => void this.#poll(), POLL_MS),
        )
        this.#ink?.waitUntilExit().catch(reject)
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
      this.#ink?.unmount()
    } finally {
      this.screen.leave()
    }
    this.#run?.end()
    this.#client?.close()
  }

  /** Asks the child processes to end. */
  ending(): SessionEnd['ending'] {
    const ending: SessionEnd['ending'] = []
    const load = this.#load
    if (load) {
      load.end()
      ending.push({
        what: 'stopping load: final read in progress',
        done: load.done.then(d => d.last),
        kill: () => undefined,
      })
    }
    return [...ending, ...this.#endingVerify()]
  }

  #endingVerify(): SessionEnd['ending'] {
    const verify = this.#verify
    if (!verify) return []
    verify.interrupt()
    const done = verify.done.then(d => d.end)
    return [{what: 'interrupting verify: healing faults and writing the report', done, kill: () => undefined}]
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
      this.#paintSoon()
    })
  }

  /** Updates the model, and performs the effects that the tour requests as a result. */
  #take(h: Input): void {
    this.#model = reduce(this.#model, h)
    if (!this.#client) return
    const {model, effects} = guided(this.#model)
    this.#model = model
    for (const effect of effects) this.#perform(effect)
  }

  #element() {
    const size = sizeOf(this.screen)
    const lines = frame(this.#model, size)
    return createElement(App, {
      lines: this.#o.unicode ? lines : lines.map(asciiOnly),
      colour: this.#o.colour,
      onKey: (key: string) => this.#guarded(() => this.#key(key)),
    })
  }

  #paint(): void {
    clearTimeout(this.#painting)
    this.#painting = undefined
    if (this.#over) return
    const latest = this.#latest
    this.#latest = undefined
    if (latest) this.#take({what: 'snapshot', snapshot: latest, nowMs: Date.now()})
    this.#ink?.rerender(this.#element())
  }

  #paintSoon(): void {
    this.#painting ??= setTimeout(() => this.#guarded(() => this.#paint()), PAINT_MS)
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
    if (model.group !== before.group || model.selected !== before.selected) this.#feeds()
    if (!this.#over) this.#paint()
  }

  #perform(effect: Effect): void {
    const {tour} = this.#model
    switch (effect.effect) {
      case 'act':
        void this.#act(effect.id, client =>
          client
            .act(effect.action, text => this.#dispatch({what: 'progress', id: effect.id, text: compact(text)}))
            .then(done => ({text: compact(summariseFacts(done.facts)), full: done.lines.map(compact)})),
        )
        break
      case 'down':
        void this.#act(effect.id, async client => ({text: await this.#host.down(client)}))
        break
      case 'run':
        this.#runCommand(effect.id, effect.words, true)
        break
      case 'up':
        this.#runCommand(effect.id, ['cluster', 'up'], false)
        break
      case 'endRun':
        this.#run?.end()
        break
      case 'load':
        if (effect.on) this.#startLoad()
        else this.#load?.end()
        break
      case 'verify':
        this.#startVerify()
        break
      case 'leave':
        this.#leave({stop: effect.stop, ...(tour ? {ending: this.#endingVerify(), tour} : {ending: this.ending()})})
    }
  }

  async #act(id: number, run: (client: SupervisorClient) => Promise<{text: string; full?: string[]}>): Promise<void> {
    try {
      if (!this.#client) throw new Error('the supervisor is not running')
      this.#dispatch({what: 'result', id, ...(await run(this.#client)), ok: true})
    } catch (error) {
      this.#dispatch({what: 'result', id, text: errorText(error), ok: false})
    }
  }

  #runCommand(id: number, words: readonly string[], shown: boolean): void {
    this.#run?.end()
    const run = this.#host.run(words, text => {
      if (shown) this.#dispatch({what: 'rows', pane: 'output', rows: [{text: ` ${oneLine(text)}`}]})
    })
    this.#run = run
    run.done.then(
      ({ok, last}) => {
        if (this.#run === run) this.#run = undefined
        this.#dispatch({what: 'result', id, text: ok && !shown ? 'done' : compact(last), ok})
      },
      error => this.#dispatch({what: 'result', id, text: errorText(error), ok: false}),
    )
  }

  #startLoad(): void {
    const load = this.#host.load()
    this.#load = load
    this.#dispatch({what: 'ownLoad', pid: load.pid})
    void load.done
      .catch((error: unknown) => ({ok: false, last: errorText(error)}))
      .then(({ok, last}) => {
        if (this.#load === load) this.#load = undefined
        this.#dispatch({what: 'ownLoad', pid: undefined})
        this.#dispatch({what: 'loadEnded', text: `load ended: ${compact(last)}`, ok})
      })
  }

  #startVerify(): void {
    const verify = this.#host.verify(line => this.#dispatch({what: 'runEvent', line}))
    this.#verify = verify
    this.#dispatch({what: 'verifyStarted', runPath: verify.runPath})
    void verify.done
      .catch((error: unknown) => ({end: errorText(error), tone: 'bad' as const}))
      .then(({end, tone}) => {
        if (this.#verify === verify) this.#verify = undefined
        this.#dispatch({what: 'verifyDone', end: compact(end), tone})
      })
  }

  /** Reads the WAL and the log from their files, which needs no supervisor. */
  #feeds(): void {
    const {group, selected} = this.#model
    const walAnew = this.#wal?.group !== group
    if (walAnew) this.#wal = {group, feed: this.#host.walFeed(group)}
    const logAnew = this.#log?.node !== selected
    if (logAnew) this.#log = {node: selected, feed: this.#host.logFeed(selected)}
    const wal = this.#wal?.feed() ?? []
    if (walAnew || wal.length > 0) this.#dispatch({what: 'rows', pane: 'wal', rows: wal, anew: walAnew})
    const log = this.#log?.feed() ?? []
    if (logAnew || log.length > 0) this.#dispatch({what: 'rows', pane: 'log', rows: log, anew: logAnew})
  }

  /** Polls a snapshot every second, for the clock and for state that nodes do not push, such as partitions. */
  async #poll(): Promise<void> {
    this.#dispatch({what: 'tick', nowMs: Date.now()})
    if (!this.#client) return this.#connectAgain()
    if (this.#isPolling) return
    this.#isPolling = true
    try {
      this.#latest = await this.#client.snapshot()
      this.#paintSoon()
    } catch {
      // `closed` reports the end of the connection.
    } finally {
      this.#isPolling = false
    }
  }

  async #connectAgain(): Promise<void> {
    if (this.#connecting || this.#host.clusterState() !== 'up') return
    this.#connecting = true
    try {
      await this.#connect()
    } catch {
      // Retried at the next poll.
    } finally {
      this.#connecting = false
    }
  }

  async #connect(): Promise<void> {
    const client = await this.#host.connect()
    const first = await client.snapshot()
    const other = this.#model.snapshot !== undefined && this.#model.snapshot.clusterId !== first.clusterId
    const seen = other ? 0 : (this.#model.snapshot?.eventNumber ?? 0)
    this.#dispatch({what: 'back'})
    this.#dispatch({what: 'snapshot', snapshot: first, nowMs: Date.now()})
    // Another cluster now uses the directory, so its files are read from the start.
    if (other) {
      this.#wal = undefined
      this.#log = undefined
    }
    await client.subscribe(
      {
        event: event => {
          if (event.number > seen) this.#dispatch({what: 'event', event})
        },
        group: change => this.#dispatch({what: 'group', change}),
        changed: snapshot => {
          this.#latest = snapshot
          this.#paintSoon()
        },
      },
      Math.max(1, seen + 1, first.eventNumber - BACKLOG_EVENTS),
    )
    this.#client = client
    // The tour can send actions only once there is a client.
    this.#dispatch({what: 'tick', nowMs: Date.now()})
    client.closed.then(() => {
      if (this.#client !== client) return
      this.#client = undefined
      this.#latest = undefined
      const standing = this.#host.clusterState()
      const {endedBy} = this.#model
      const gone = endedBy
        ? {word: 'DOWN' as const, by: endedBy.replace(/^down /, '')}
        : {word: 'LOST' as const, by: standing === 'none' ? 'its directory was deleted' : 'its supervisor died'}
      this.#dispatch({what: 'gone', gone: {...gone, atMs: Date.now()}})
    })
  }
}

function sizeOf({columns, rows}: Size): Size {
  return {columns, rows}
}

/** Collapses a result to one compact line. */
function compact(text: string): string {
  return oneLine(text).trim().replace(/ {2,}/g, '  ')
}

function errorText(error: unknown): string {
  const next = (error as {next?: unknown}).next
  const message = compact(messageOf(error))
  return typeof next === 'string' && !message.includes(next) ? `${message} Try: ${next}` : message
}
