// Turns a difference into a finding: repeats it on a fresh server, shrinks it, and runs a control without a restart.

import type {CallSequence, RestartCase, ServerPlan} from '../../base/contracts/restart-case.ts'
import {realMs} from '../../base/io/node/real-time.ts'
import {sameJson} from '../../base/same-json.ts'
import {kindOf} from '../../workloads/generated/differences.ts'
import {type Batches, type BatchOptions, type BatchResult, DOES_NOT_SERVE} from './batch.ts'
import {Control} from './control.ts'
import type {Failure, SequenceRun} from './sequence-run.ts'
import type {Exit} from './server.ts'
import {shrink} from './shrink.ts'

/** Copies of a sequence on one server. A race shows in some of them. */
const COPIES = 8
const WIDTH_MAX = 80
/** While a case is narrowed down, a server gets this share of its usual time to serve. */
const SHORT_WAIT_SHARE = 1 / 8

/** What a search has seen once. */
export interface Suspect {
  plan: ServerPlan
  kind: string
  /** For an exit, all of the server's; otherwise one. */
  sequences: readonly CallSequence[]
  /** The sequence that owned the server, if that was another. */
  owner?: CallSequence
  seen: Evidence
  /** The sequence with all its rounds, if the difference has ended it before its last comparison. */
  whole?: RestartCase
  /** Those that have explained other differences of the sequence. */
  controls?: readonly Control[]
}

export interface Evidence {
  run?: SequenceRun
  exit?: Exit
}

export interface Repeated extends Evidence {
  case: RestartCase
  failed: number
  tried: number
  restartMs: number
}

export type Diagnosis =
  | {result: 'not repeated'}
  | {result: 'out of time'}
  /** `controls` are those that this investigation has added. */
  | {result: 'changes by itself'; repeated: Repeated; controls: readonly Control[]}
  | {result: 'finding'; repeated: Repeated; isShrunk: boolean; needsRestart: boolean}

export function kindsOf({across, differences, isOfCopy}: Failure): string[] {
  const place = across === 'replica' ? 'between replicas, ' : isOfCopy ? 'in a copy, ' : ''
  return differences.map(difference => place + kindOf(difference))
}

/** Whether a control could explain it. Replicas must be equal, and a broker must not exit, also without a restart. */
export function isAcrossRestart({run, exit}: Evidence): boolean {
  return exit === undefined && run?.failure !== undefined && run.failure.across !== 'replica'
}

/** Takes what the control explains out of the run's failure, which ends if that is all of it. */
export function excuse(run: SequenceRun, control: Control): void {
  if (!run.failure || run.failure.across === 'replica') return
  const differences = control.unexplained(run.failure.differences, run.failure.before, run.scope.name)
  run.failure = differences.length > 0 ? {...run.failure, differences} : undefined
}

export function kindOfExit({message, output}: Exit): string {
  const cause = output.find(line => /panic|fatal|exception/i.test(line))
  return [message, cause]
    .filter(Boolean)
    .join(': ')
    .replace(/\b(0x)?[\da-f]*\d\w*|q\d+z\w*/g, '*')
    .slice(0, 160)
}

export class Investigation {
  readonly #batches: Batches
  readonly #suspect: Suspect
  readonly #leftMs: () => number
  readonly #controls: Control[] = []
  #runs = {count: 0, ms: 0}

  constructor(batches: Batches, suspect: Suspect, leftMs: () => number) {
    this.#batches = batches
    this.#suspect = suspect
    this.#leftMs = leftMs
  }

  async diagnose(): Promise<Diagnosis> {
    let best = await this.#firstRepeat()
    if (!best) return {result: this.#isOver() ? 'out of time' : 'not repeated'}
    // Shrinking could otherwise follow a field that changes by itself, and drop the calls that lead to a loss.
    const dismissal = isAcrossRestart(best) ? await this.#dismissal(best) : undefined
    if (dismissal) return dismissal
    best = await this.#simplerPlan(best)
    const steps = await this.#shrunk(best)
    const isShrunk = !this.#isOver()
    // A race may have passed the shrinking by chance.
    const again = await this.#repeat({...best.case, steps}, {})
    if (this.#isHang && !again) return {result: 'not repeated'}
    if (again) best = this.#isHang ? again : await this.#simplerPlan(again)
    const finding = {result: 'finding', repeated: best, isShrunk: isShrunk && again !== undefined} as const
    if (isAcrossRestart(best)) return (await this.#dismissal(best)) ?? {...finding, needsRestart: true}
    const withoutRestart = await this.#repeat(best.case, {controlMs: best.restartMs})
    return {...finding, needsRestart: !withoutRestart}
  }

  /** Runs a control, whose changes are left out from then on. Undefined: a difference of the suspect's kind remains. */
  async #dismissal(repeated: Repeated): Promise<Diagnosis | undefined> {
    const {case: one, tried, restartMs} = repeated
    const {runs} = await this.#run(one, new Array(tried).fill(one), {controlMs: restartMs})
    const control = new Control(runs)
    if (!control.showsChange) return undefined
    const run = repeated.run as SequenceRun
    excuse(run, control)
    this.#controls.push(control)
    if (run.failure && kindsOf(run.failure).includes(this.#suspect.kind)) return undefined
    return {
      result: 'changes by itself',
      repeated: {...repeated, run: runs.find(each => each.failure)},
      controls: this.#controls,
    }
  }

  /** The time for the last repeat, the control and the finding's files is kept. */
  #isOver(): boolean {
    const confirmationMs = this.#isHang ? this.#batches.servers.servesWithinMs : 0
    return this.#leftMs() < confirmationMs + (4 * this.#runs.ms) / Math.max(1, this.#runs.count)
  }

  get #isHang(): boolean {
    return this.#suspect.seen.exit?.message === DOES_NOT_SERVE
  }

  /**
   * Each run in which a server does not serve lasts as long as its timeout. So the search for a small case waits less.
   * It only suggests a case, which one run with the whole timeout must confirm.
   */
  get #whileNarrowing(): BatchOptions {
    return this.#isHang ? {servesWithinMs: SHORT_WAIT_SHARE * this.#batches.servers.servesWithinMs} : {}
  }

  async #firstRepeat(): Promise<Repeated | undefined> {
    const {plan, owner} = this.#suspect
    const sequence = await this.#culprit()
    if (!sequence) return undefined
    const original = {...plan, ...sequence}
    const simplest = this.#simplerPlans(original).at(0)
    const wide = owner?.steps.filter(({call}) => this.#batches.catalogue.named(call).serverWide) ?? []
    const steps = [...sequence.steps, ...wide].sort((a, b) => a.round - b.round)
    const withOwner = wide.length > 0 ? {...original, steps, ownsServer: true} : undefined
    for (const one of [simplest, original, withOwner ?? original]) {
      const repeated = one && (await this.#repeat(one))
      if (repeated) return repeated
    }
    return undefined
  }

  /** An exit ends all sequences of a server, so they are bisected. */
  async #culprit(): Promise<CallSequence | undefined> {
    let {sequences} = this.#suspect
    while (sequences.length > 1) {
      if (this.#isOver()) return undefined
      const half = sequences.slice(0, sequences.length >> 1)
      const {exit} = await this.#run(this.#suspect.plan, half, this.#whileNarrowing)
      sequences = exit && kindOfExit(exit) === this.#suspect.kind ? half : sequences.slice(half.length)
    }
    return sequences[0]
  }

  async #simplerPlan(from: Repeated): Promise<Repeated> {
    for (const simpler of this.#simplerPlans(from.case)) {
      const repeated = this.#isOver() ? undefined : await this.#repeat(simpler)
      if (repeated) return this.#simplerPlan(repeated)
    }
    return from
  }

  /** The first has all simplifications that usually work. */
  #simplerPlans(from: RestartCase): RestartCase[] {
    const {servers, catalogue} = this.#batches
    const fixed = Object.assign({}, ...(servers.calls.settings ?? []).flatMap(list => (list.length > 1 ? [] : list)))
    const plainSettings = (one: RestartCase): RestartCase => ({...one, settings: fixed})
    const oneRound = (one: RestartCase): RestartCase => ({
      ...one,
      restarts: one.restarts.slice(-1),
      steps: one.steps.map(step => ({...step, round: 0})),
    })
    const cleanStops = (one: RestartCase): RestartCase => ({...one, restarts: one.restarts.map(() => 'stop')})
    const kills = (one: RestartCase): RestartCase => ({
      ...one,
      restarts: one.restarts.map(restart => (restart === 'power loss' ? 'kill' : restart)),
    })
    const oneNode = (one: RestartCase): RestartCase => {
      if (!servers.sizes.includes(1) || this.#suspect.seen.run?.failure?.across === 'replica') return one
      const steps = one.steps.filter(({call}) => catalogue.named(call).nodes !== 3)
      return {...one, nodes: 1, steps, restarts: one.restarts.map(how => (how === 'absence' ? 'stop' : how))}
    }
    const sharing = ({ownsServer: _, ...one}: RestartCase): RestartCase => ({
      ...one,
      steps: one.steps.filter(({call}) => !catalogue.named(call).serverWide),
    })
    const changes = [sharing, oneNode, plainSettings, oneRound, kills]
    const all = [
      changes.reduce((one, change) => change(one), from),
      ...[...changes, cleanStops].map(change => change(from)),
    ]
    return all.filter((one, at) => ![from, ...all.slice(0, at)].some(other => sameJson(one, other)))
  }

  #shrunk({case: {steps, ownsServer, ...plan}, failed, tried}: Repeated): Promise<RestartCase['steps']> {
    const isAlone = this.#isAlone({steps, ownsServer})
    const copies = Math.min(4, Math.ceil(tried / failed))
    const perServer = Math.min(WIDTH_MAX, 2 * sequencesPerServer(this.#batches))
    return shrink(steps, {
      catalogue: this.#batches.catalogue,
      width: isAlone ? 1 : Math.max(1, Math.floor(perServer / copies)),
      isOver: () => this.#isOver(),
      fails: async variants => {
        const sequences = variants.flatMap(one => Array.from({length: copies}, () => ({steps: one, ownsServer})))
        const shown = this.#evidenceIn(await this.#run(plan, sequences, this.#whileNarrowing))
        return variants.map((_, at) => shown.slice(at * copies, (at + 1) * copies).some(Boolean))
      },
    })
  }

  #isAlone({ownsServer}: CallSequence): boolean {
    return ownsServer === true || this.#suspect.seen.exit !== undefined
  }

  async #repeat(one: RestartCase, options = this.#whileNarrowing): Promise<Repeated | undefined> {
    const tried = this.#isAlone(one) ? 1 : COPIES
    const result = await this.#run(one, new Array(tried).fill(one), options)
    const shown = this.#evidenceIn(result).filter(evidence => evidence !== undefined)
    return shown[0] && {...shown[0], case: one, failed: shown.length, tried, restartMs: result.restartMs}
  }

  /** For each sequence, how it shows the suspect's kind of difference. */
  #evidenceIn({runs, exit}: BatchResult): Array<Evidence | undefined> {
    const {kind} = this.#suspect
    return runs.map(run => {
      if (exit && kindOfExit(exit) === kind) return {run, exit}
      return run.failure && kindsOf(run.failure).includes(kind) ? {run} : undefined
    })
  }

  async #run(plan: ServerPlan, sequences: readonly CallSequence[], options?: BatchOptions): Promise<BatchResult> {
    const beganMs = realMs()
    const controls = [...(this.#suspect.controls ?? []), ...this.#controls]
    const result = await this.#batches.run(plan, () => sequences, {...options, controls})
    this.#runs = {count: this.#runs.count + 1, ms: this.#runs.ms + realMs() - beganMs}
    return result
  }
}

export function sequencesPerServer({servers}: Batches): number {
  return servers.calls.sequencesPerServer ?? 40
}
