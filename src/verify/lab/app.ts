import type {Addresses} from '../../app/addresses.ts'
import {AppOnTrial} from '../../app/on-trial.ts'
import {ChronikError, EXIT} from '../../base/errors.ts'
import {formatCount} from '../../base/units.ts'
import type {ClusterSnapshot} from '../../contracts/supervisor-protocol.ts'
import {given} from '../../io/node/given-time.ts'
import {APP_CHECKS, type AppCase} from '../../judge/app/checks.ts'
import type {AppFault} from '../../judge/app/evidence.ts'
import {longestPauseMs} from '../../judge/app/longest-pause.ts'
import {WRITER_CHECKS} from '../../judge/app/writer-checks.ts'
import type {FaultRecord} from '../../judge/evidence.ts'
import type {Judgement} from '../../judge/verdict.ts'
import {partitionOfKey} from '../../workload/clients/kafka-tools.ts'
import type {HostRequest} from '../run/host-protocol.ts'
import type {App, NemesisSpec} from './api.ts'

/** What a program without inputs has to write in each part of a step. */
const FEW_WRITES = 10

/** What was done to brokers, as it is told beside what happened to an input. */
const WORDS: Readonly<Record<string, string>> = {kill: 'killed', stop: 'stopped', restart: 'restarted', pause: 'paused'}

export interface LabAppWorld {
  /** Undefined: the lab was started without a program. */
  spec: HostRequest['app']
  seed: string
  runDir: string
  snapshot(): ClusterSnapshot
  /** Milliseconds from the beginning of the run to this time of the lab's clock. */
  sinceRunBegan(atMs: number): number
  /** What was done to the brokers so far. */
  faults(): readonly FaultRecord[]
  judged(title: string, judgement: Judgement): void
  note(text: string): void
  time(name: string, ms: number | undefined): void
}

/** The program on trial as a lab sees it. */
export class LabApp implements App {
  readonly #world: LabAppWorld
  readonly #app: AppOnTrial | undefined
  /** Faults of the cluster that the program's own account has already. */
  #told = 0

  constructor(world: LabAppWorld) {
    const {runDir, seed, snapshot, spec} = world
    this.#world = world
    this.#app =
      spec &&
      new AppOnTrial({
        spec,
        seed,
        runDir,
        nodes: snapshot().nodes.map(n => n.id),
        brokerOf: node => snapshot().nodes.find(n => n.id === node)?.kafka ?? {host: '127.0.0.1', port: 0},
        partitionOf: partitionOfKey,
      })
    if (this.#app) this.#app.seen.sinceRunBegan = atMs => world.sinceRunBegan(atMs)
  }

  get #its(): AppOnTrial {
    if (this.#app) return this.#app
    throw new ChronikError('CHRONIK_LAB', EXIT.usage, 'there is no program on trial: chronik verify app starts one')
  }

  get instances(): readonly number[] {
    return this.#app?.program.instances ?? []
  }

  get input(): string | undefined {
    return this.#its.spec.input
  }

  get output(): string | undefined {
    return this.#its.spec.output
  }

  get nemesis(): NemesisSpec | undefined {
    return this.#its && this.#world.spec?.nemesis
  }

  start(): Promise<void> {
    return this.#its.start()
  }

  done(inputs: number, o: {withinMs: number}): Promise<boolean> {
    const its = this.#its
    // A program that writes by itself is not to be hurried.
    return its.done(its.spec.input === undefined ? Math.min(inputs, FEW_WRITES) : inputs, o.withinMs)
  }

  async judge(run: () => Promise<unknown>): Promise<void> {
    const app = this.#its
    const {seen, spec} = app
    const [first, fromMs] = [seen.inputs.length, given.now()]
    app.flow()
    const few = spec.input === undefined ? FEW_WRITES : Math.ceil(spec.rate / 2)
    await app.done(few, spec.standsMs)
    const faultMs = given.now()
    await run()
    const overMs = given.now()
    const goesOn = await app.done(few, spec.standsMs)
    const untilMs = given.now()
    const drainedMs = await app.drained(untilMs)
    const stoodMs = spec.input !== undefined ? drainedMs : goesOn ? undefined : spec.standsMs
    this.#tellFaults()
    const about: AppCase = {seen, first, fromMs, untilMs, duplicatesAllowed: spec.duplicatesAllowed, stoodMs}
    const checks = spec.input === undefined ? WRITER_CHECKS : APP_CHECKS
    for (const {title, check} of checks) this.#world.judged(title, check(about))
    this.#sum(about, seen.faults.some(f => f.atMs >= fromMs) ? {faultMs, overMs} : undefined)
    await this.#startEnded()
  }

  async kill(instance: number): Promise<void> {
    const {program} = this.#its
    await this.#its.worstMoment(instance)
    program.freeze(instance)
    this.#did(`instance ${instance} killed`, {instance})
    await program.kill(instance)
    await this.#its.expel(instance)
  }

  async pause(instance: number): Promise<{undo(): Promise<void>}> {
    const {program} = this.#its
    program.freeze(instance)
    this.#did(`instance ${instance} paused`, {instance})
    await this.#its.expel(instance)
    return {
      undo: async () => {
        program.thaw(instance)
        this.#did(`instance ${instance} goes on`, {instance, isEnd: true})
      },
    }
  }

  async add(instance: number): Promise<void> {
    await this.#its.program.start(instance)
    this.#did(`instance ${instance} started`, {instance, isEnd: true})
  }

  cut({forMs}: {forMs: number}): Promise<void> {
    return this.#forSoLong('network cut', forMs, own => own.cut())
  }

  refuseWrites({forMs}: {forMs: number}): Promise<void> {
    return this.#forSoLong('writes refused', forMs, own => {
      own.refusesWrites = true
    })
  }

  async #forSoLong(text: string, forMs: number, harm: (own: Addresses) => void): Promise<void> {
    const {addresses} = this.#its.program
    for (const own of addresses) harm(own)
    this.#did(text)
    await new Promise<void>(resolve => {
      given.after(forMs, resolve)
    })
    for (const own of addresses) own.heal()
    this.#did(`${text} no more`, {isEnd: true})
  }

  async slow({byMs}: {byMs: number}): Promise<{undo(): Promise<void>}> {
    const {addresses} = this.#its.program
    for (const own of addresses) own.slow(byMs)
    this.#did(`network slower by ${byMs} ms`)
    return {
      undo: async () => {
        for (const own of addresses) own.heal()
        this.#did('network as before', {isEnd: true})
      },
    }
  }

  #did(text: string, more: Pick<AppFault, 'instance' | 'isEnd'> = {}): void {
    this.#its.seen.faults.push({text, atMs: given.now(), ...more})
  }

  async end(): Promise<void> {
    await this.#app?.end()
  }

  /** Those that ended by themselves are judged by now; what comes next begins with all of them. */
  async #startEnded(): Promise<void> {
    for (let n = 1; n <= this.#its.spec.instances; n++) if (!this.instances.includes(n)) await this.add(n)
  }

  #tellFaults(): void {
    const all = this.#world.faults()
    for (const {what, nodes, atMs} of all.slice(this.#told))
      this.#its.seen.faults.push({text: `${nodes.map(n => `n${n}`).join(' ')} ${WORDS[what] ?? what}`, atMs})
    this.#told = all.length
  }

  #sum({seen, first}: AppCase, fault: {faultMs: number; overMs: number} | undefined): void {
    const outputs = seen.outputs.filter(o => o.number >= first)
    if (fault) {
      const times = [fault.faultMs, ...outputs.map(o => o.atMs).filter(ms => ms > fault.faultMs)]
      const stoodMs = Math.round(longestPauseMs(times))
      this.#world.note(`output stood ${stoodMs} ms`)
      this.#world.time('outputStoodMs', stoodMs)
      return
    }
    const took = outputs.map(o => o.atMs - seen.inputs[o.number].sentAtMs).sort((a, b) => a - b)
    const p50 = Math.round(took[took.length >> 1] ?? 0)
    this.#world.note(
      `${formatCount(seen.inputs.length - first)} in, ${formatCount(outputs.length)} out, ${p50} ms on the way (p50)`,
    )
    this.#world.time('onTheWayMs', p50)
  }
}
