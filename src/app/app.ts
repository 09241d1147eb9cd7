import {writeFileSync} from 'node:fs'
import {join} from 'node:path'
import type {EngineContract} from '../base/contracts/engine.ts'
import {brokersOf} from '../base/contracts/layout.ts'
import type {Limit} from '../base/contracts/limits.ts'
import type {ClusterSnapshot} from '../base/contracts/supervisor-protocol.ts'
import {ChronikError, EXIT} from '../base/errors.ts'
import {timeoutClock} from '../base/io/node/timeout-clock.ts'
import {formatCount} from '../base/units.ts'
import type {FaultRecord} from '../checks/evidence.ts'
import {type Judgement, unknown} from '../checks/verdict.ts'
import type {NemesisSpec} from '../cluster/faults/nemesis.ts'
import {freePorts} from '../cluster/supervisor/files/ports.ts'
import {allCodecs} from '../protocol/kafka/codecs.ts'
import {partitionOfKey} from '../workloads/clients/kafka-tools.ts'
import type {App} from './api.ts'
import {AppWorkload} from './app-workload.ts'
import type {AppCase} from './checks/app-case.ts'
import {describeBaseline} from './checks/baseline.ts'
import {appChecks} from './checks/checks.ts'
import {finalValuesMatch} from './checks/final-values.ts'
import {withLoggedErrors} from './checks/logged-errors.ts'
import {longestPauseMs} from './checks/longest-pause.ts'
import {blindSpotsOf, risksOf} from './checks/notes.ts'
import {WRITER_CHECKS} from './checks/writer-checks.ts'
import * as faults from './faults.ts'
import {crashBeforeFirstCommit, whyNoFirstCommit} from './first-commit.ts'
import {loadFunctions} from './load-config.ts'
import {rejectWrites, whyNoRejection} from './rejection.ts'
import {Serde} from './serde/serde.ts'
import type {Session} from './session.ts'
import {type AppSpec, cannotTest, PARTITIONS} from './spec.ts'
import {Templates} from './templates.ts'

/** How broker faults appear in the history of an input. */
const WORDS: Readonly<Record<string, string>> = {kill: 'killed', stop: 'stopped', restart: 'restarted', pause: 'paused'}

export type AppRequest = AppSpec & {nemesis?: NemesisSpec}

export interface LabAppContext {
  /** Undefined: the lab was started without a service. */
  spec: AppRequest | undefined
  contract: EngineContract
  runDir: string
  snapshot(): ClusterSnapshot
  /** The broker faults so far. */
  faults(): readonly FaultRecord[]
  judged(title: string, judgement: Judgement): void
  note(text: string): void
  /** Reports a long wait. The text follows the words "waiting for". */
  onWaiting(text: string): void
  time(name: string, ms: number | undefined): void
}

/** The service under test, as a lab sees it. */
export class LabApp implements App {
  readonly #context: LabAppContext
  #started: AppWorkload | undefined
  /** How many broker faults have been copied into the service's evidence. */
  #copied = 0

  constructor(context: LabAppContext) {
    this.#context = context
  }

  get #spec(): AppRequest {
    if (this.#context.spec) return this.#context.spec
    throw new ChronikError('CHRONIK_LAB', EXIT.usage, 'there is no service under test: chronik verify app starts one')
  }

  get #workload(): AppWorkload {
    if (this.#spec && this.#started) return this.#started
    throw new ChronikError('CHRONIK_LAB', EXIT.usage, 'call app.start() first')
  }

  get #session(): Session {
    return this.#workload.session
  }

  get instances(): readonly number[] {
    return this.#started?.session.service.instances ?? []
  }

  get active(): number {
    const {reads, writes} = this.#session.seen
    const runs = ({instance}: {instance: number}): boolean => this.instances.includes(instance)
    return (reads.findLast(runs) ?? writes.findLast(runs))?.instance ?? this.instances[0] ?? 1
  }

  get input(): string | undefined {
    return this.#spec.inputs[0]
  }

  get output(): string | undefined {
    return this.#spec.outputs[0]
  }

  get written(): App['written'] {
    return [...this.#session.progress.written].map(([partition, {acks}]) => ({partition, acks}))
  }

  get aggregates(): readonly string[] {
    return this.#session.seen.baseline?.aggregates ?? []
  }

  get nemesis(): NemesisSpec | undefined {
    return this.#spec.nemesis
  }

  get outageMs(): number | undefined {
    return this.#spec.outageMs
  }

  get cannot(): App['cannot'] {
    return {
      crashBeforeFirstCommit: this.#context.contract.lacks?.['delete-records'] ?? whyNoFirstCommit(this.#session),
      rejectWrites: whyNoRejection(this.#session),
    }
  }

  /** For the report: the baseline, the risks, and what was not checked. */
  get findings(): string[] {
    return this.#started?.isSetUp ? [...this.#learned, ...this.limits.map(({why}) => why)] : []
  }

  get limits(): Limit[] {
    if (!this.#started?.isSetUp) return []
    const {seen, spec, discovered, outputs} = this.#session
    const blind = blindSpotsOf(seen, {
      discovered,
      ignored: spec.ignoredTopics,
      withoutIds: [...outputs.withoutIds],
      hasSent: spec.sent !== undefined,
    })
    return [
      ...risksOf(seen).map((why): Limit => ({id: 'service-risks', what: 'every outcome of the risks above', why})),
      ...blind.map((why): Limit => ({id: 'service-blind-spots', what: 'what "Not checked" lists', why})),
    ]
  }

  get #learned(): string[] {
    const {seen, spec} = this.#session
    return seen.baseline
      ? [
          `Baseline: ${describeBaseline(
            seen.baseline,
            spec.kinds.map(k => k.topic),
          )}.`,
        ]
      : []
  }

  async start(): Promise<void> {
    const spec = this.#spec
    const {contract, runDir, snapshot, note, onWaiting} = this.#context
    const lacking = contract.lacks?.['kafka-protocol']
    if (lacking !== undefined) throw cannotTest(`it needs an engine with Kafka's protocol (${lacking})`, EXIT.usage)
    const functions = await loadFunctions(spec)
    const nodeOf = (id: number) => snapshot().nodes.find(n => n.id === id)
    this.#started = new AppWorkload({
      spec,
      functions,
      runDir,
      onWaiting,
      templates: new Templates(spec),
      serde: await Serde.load(spec, functions),
      codecs: await allCodecs(),
      brokers: {
        nodes: brokersOf(snapshot()).map(n => n.id),
        addressOf: id => nodeOf(id)?.kafka ?? {host: '127.0.0.1', port: 0},
        isUp: id => nodeOf(id)?.state === 'up',
      },
      freePort: async () => (await freePorts(1))[0],
      partitionOf: key => partitionOfKey(Buffer.from(key), PARTITIONS),
    })
    await this.#started.setup()
    this.#session.seen.cpuWaits = timeoutClock.cpuWaits()
    for (const text of this.#learned) note(text)
  }

  done(inputs: number, o: {withinMs: number}): Promise<boolean> {
    return this.#workload.processed(inputs, o.withinMs)
  }

  async judge(run: () => Promise<unknown>): Promise<void> {
    const workload = this.#workload
    const {seen, spec} = this.#session
    // Instances that exited in the step before have been reported there.
    for (let n = 1; n <= spec.instances; n++) await this.add(n)
    const errors = this.#session.service.watchErrors()
    const stop = new AbortController()
    const running = workload.run(stop.signal)
    await workload.processed(workload.few, spec.standsMs)
    const faultMs = performance.now()
    await run()
    stop.abort()
    await running
    await workload.finalRead()
    this.#copyBrokerFaults()
    const about = workload.takeCase()
    const checks = seen.source === 'none' ? WRITER_CHECKS : appChecks(seen)
    const judgements = checks.map(({check}) => check(about))
    for (const [at, one] of withLoggedErrors(judgements, errors()).entries())
      this.#context.judged(checks[at].title, one)
    this.#summarize(about, faultMs)
    // The next step restarts them, so that each hang is reported once.
    for (const instance of new Set(about.dropouts?.instances.map(d => d.instance)))
      await faults.kill(this.#session, instance)
  }

  async compareFinalValues(): Promise<void> {
    const judgement = finalValuesMatch(await this.#workload.rerun())
    this.#context.judged('final values match a fault-free run', judgement)
    this.#context.note(judgement.seen)
  }

  kill(instance: number, o?: {commit: 'before' | 'after'}): Promise<void> {
    return faults.crash(this.#session, instance, o?.commit ?? 'after')
  }

  async crashBeforeFirstCommit(): Promise<void> {
    const whyNot = await crashBeforeFirstCommit(this.#session)
    if (whyNot !== undefined) this.#notInjected('a start without committed offsets', whyNot)
  }

  async pause(instance: number): Promise<{undo(): Promise<void>}> {
    return {undo: await faults.pause(this.#session, instance)}
  }

  add(instance: number): Promise<void> {
    return faults.add(this.#session, instance)
  }

  cut({forMs}: {forMs: number}): Promise<void> {
    return faults.cut(this.#session, forMs)
  }

  refuseWrites({forMs}: {forMs: number}): Promise<void> {
    return faults.failWrites(this.#session, {error: 'NOT_ENOUGH_REPLICAS', forMs})
  }

  async rejectWrites({forMs}: {forMs: number}): Promise<void> {
    const untried = await rejectWrites(this.#session, forMs)
    if (untried.length > 0) this.#notInjected('a write to reject', `the service wrote nothing to ${untried.join(', ')}`)
  }

  async loseResponse(): Promise<void> {
    if (!(await faults.loseResponse(this.#session)))
      this.#notInjected('a produce response to drop', 'the service wrote nothing')
  }

  async slow({byMs}: {byMs: number}): Promise<{undo(): Promise<void>}> {
    faults.slow(this.#session, byMs)
    return {undo: async () => faults.heal(this.#session, 'network restored')}
  }

  /** Stops the service, and writes the evidence to the run folder. */
  async end(): Promise<void> {
    if (!this.#started) return
    await this.#started.stop()
    writeFileSync(join(this.#context.runDir, 'app.json'), `${JSON.stringify(this.#session.seen)}\n`, {mode: 0o600})
  }

  #notInjected(expected: string, because: string): void {
    this.#context.judged('the fault is injected', unknown({reason: 'not exercised', expected, seen: 'none', because}))
  }

  #copyBrokerFaults(): void {
    const all = this.#context.faults()
    for (const {what, nodes, atMs} of all.slice(this.#copied))
      this.#session.seen.faults.push({
        text: `${nodes.map(n => `n${n}`).join(' ')} ${WORDS[what] ?? what}`,
        atMs,
        onBroker: true,
      })
    this.#copied = all.length
  }

  #summarize({seen, first}: AppCase, faultMs: number): void {
    const {note, time} = this.#context
    const outputs = seen.outputs.filter(o => o.number >= first)
    if (seen.source !== 'none')
      note(`${formatCount(seen.inputs.slice(first).filter(input => input.result === 'ok').length)} in`)
    if (this.aggregates.length > 0) note('values are compared at the end')
    if (outputs.length === 0) return
    note(`${formatCount(outputs.length)} out`)
    const deadLetters = new Set(outputs.filter(o => o.deadLetter).map(o => o.number)).size
    if (deadLetters > 0) note(`${formatCount(deadLetters)} dead-lettered`)
    if (seen.faults.some(f => f.atMs >= faultMs)) {
      const pauseMs = Math.round(longestPauseMs([faultMs, ...outputs.map(o => o.atMs).filter(ms => ms > faultMs)]))
      note(`longest pause ${pauseMs} ms`)
      time('outputStoodMs', pauseMs)
      return
    }
    const latencies = outputs.map(o => o.atMs - seen.inputs[o.number].sentAtMs).sort((a, b) => a - b)
    const median = Math.round(latencies[latencies.length >> 1])
    note(`median latency ${median} ms`)
    time('onTheWayMs', median)
  }
}
