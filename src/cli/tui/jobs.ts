import {summariseFacts} from '../../base/contracts/describe-facts.ts'
import type {JournalEvent} from '../../base/contracts/journal.ts'
import {messageOf} from '../../base/errors.ts'
import {oneLine} from '../../base/one-line.ts'
import {definitionOf} from '../../cluster/faults/catalogue.ts'
import type {SupervisorClient} from '../../cluster/supervisor/client.ts'
import type {Connection} from './connection.ts'
import type {Effect} from './effects.ts'
import type {Host, Running, RunningVerify} from './host.ts'
import {JobOrder} from './job-order.ts'
import type {Dispatch} from './reduce.ts'

/** A child that is still finishing: a load in its final read, or a suite that is healing. */
export interface Ending {
  what: string
  done: Promise<string>
}

interface Result {
  text: string
  full?: string[]
  ok?: boolean
}

/** Runs the actions, commands, load and suites that the user starts, and reports their results. */
export class Jobs {
  readonly #host: Host
  readonly #connection: Connection
  readonly #dispatch: Dispatch
  /** Faults may overlap, whereas a typed command ends the one before it. */
  readonly #faults = new Set<Running>()
  readonly #order = new JobOrder()
  #run: Running | undefined
  #load: Running | undefined
  #verify: RunningVerify | undefined

  constructor(host: Host, connection: Connection, dispatch: Dispatch) {
    this.#host = host
    this.#connection = connection
    this.#dispatch = dispatch
  }

  perform(effect: Exclude<Effect, {effect: 'leave' | 'menu'}>): void {
    switch (effect.effect) {
      case 'act':
        this.#inTurn(effect.id, () =>
          this.#client()
            .act(effect.action, text => this.#dispatch({what: 'progress', id: effect.id, text: compact(text)}))
            .then(done => ({text: compact(summariseFacts(done.facts)), full: done.lines.map(compact)})),
        )
        break
      case 'down':
        this.#inTurn(effect.id, async () => ({text: await this.#host.down(this.#client())}))
        break
      case 'run':
        this.#order.add(() => {
          const run = this.#runCommand(effect.id, effect.words, true)
          return isAction(effect.words) ? run : undefined
        })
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
        this.#startVerify(effect.suite)
        break
      case 'inject':
        this.#order.add(() => this.#inject(effect.id, effect.words))
        break
      case 'saveLab':
        this.#inTurn(effect.id, async () => ({
          text: `saved ${effect.name}.ts; V runs it`,
          full: [`Run it: ${this.#host.saveLab(effect.name)}`],
        }))
    }
  }

  journalled(event: JournalEvent): void {
    this.#order.journalled(event.text)
  }

  endCommands(): void {
    this.#order.clear()
    for (const command of [this.#run, ...this.#faults]) command?.end()
  }

  endLoad(): Ending[] {
    if (!this.#load) return []
    this.#load.end()
    return [{what: 'stopping load: final read in progress', done: this.#load.done.then(d => d.last)}]
  }

  endVerify(): Ending[] {
    if (!this.#verify) return []
    this.#verify.interrupt()
    return [
      {what: 'interrupting verify: healing faults and writing the report', done: this.#verify.done.then(d => d.end)},
    ]
  }

  #client(): SupervisorClient {
    const {client} = this.#connection
    if (!client) throw new Error('the supervisor is not running')
    return client
  }

  async #report(id: number, run: () => Promise<Result>): Promise<void> {
    try {
      this.#dispatch({what: 'result', id, ok: true, ...(await run())})
    } catch (error) {
      this.#dispatch({what: 'result', id, text: errorText(error), ok: false})
    }
  }

  /** For work in this process, whose requests keep their order. */
  #inTurn(id: number, run: () => Promise<Result>): void {
    this.#order.add(() => void this.#report(id, run))
  }

  #inject(id: number, words: readonly string[]): Running {
    const full: string[] = []
    const fault = this.#host.run(words, text => full.push(compact(text)))
    this.#faults.add(fault)
    void this.#report(id, async () => {
      const {ok, last} = await fault.done.finally(() => this.#faults.delete(fault))
      return {ok, full, text: full.join(ok ? '; ' : ' ') || last}
    })
    return fault
  }

  #runCommand(id: number, words: readonly string[], shown: boolean): Running {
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
    return run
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

  #startVerify(suite: string): void {
    const verify = this.#host.verify(suite, line => this.#dispatch({what: 'runEvent', line}))
    this.#verify = verify
    this.#dispatch({what: 'verifyStarted', runPath: verify.runPath})
    void verify.done
      .catch((error: unknown) => ({end: errorText(error), tone: 'bad' as const}))
      .then(({end, tone}) => {
        if (this.#verify === verify) this.#verify = undefined
        this.#dispatch({what: 'verifyDone', end: compact(end), tone})
      })
  }
}

/** Is it a fault or a recovery, such as `kill 1` or `cluster add`? Other commands may run for ever. */
function isAction([first, second]: readonly string[]): boolean {
  return definitionOf({do: first === 'cluster' ? second : first}) !== undefined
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
