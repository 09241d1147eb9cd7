// Turns a difference into a finding: repeats it on a fresh server, shrinks it, and runs a control without a restart.
import {sameJson} from '../base/same-json.ts'
import type {CallSequence, RestartCase, ServerPlan} from '../contracts/restart-case.ts'
import type {Batches, BatchOptions, BatchResult} from './batch.ts'
import {kindOf} from './differences.ts'
import type {Failure, SequenceRun} from './sequence-run.ts'
import type {Exit} from './server.ts'
import {shrink} from './shrink.ts'

/** Copies of a sequence on one server. A race shows in some of them. */
const COPIES = 8
const WIDTH_MAX = 80

/** What a search has seen once. */
export interface Suspect {
  plan: ServerPlan
  kind: string
  /** For an exit, all of the server's; otherwise one. */
  sequences: readonly CallSequence[]
  /** The sequence that owned the server, if that was another. */
  owner?: CallSequence
  seen: Evidence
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
  | {result: 'finding' | 'changes by itself'; repeated: Repeated; isShrunk: boolean; needsRestart: boolean}

export function kindsOf({across, differences}: Failure): string[] {
  return differences.map(difference => `${across === 'replica' ? 'between replicas, ' : ''}${kindOf(difference)}`)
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
  #runs = {count: 0, ms: 0}

  constructor(batches: Batches, suspect: Suspect, leftMs: () => number) {
    this.#batches = batches
    this.#suspect = suspect
    this.#leftMs = leftMs
  }

  async diagnose(): Promise<Diagnosis> {
    let best = await this.#firstRepeat()
    if (!best) return {result: 'not repeated'}
    best = await this.#simplerPlan(best)
    const steps = await this.#shrunk(best)
    const isShrunk = !this.#isOver()
    // A race may have passed the shrinking by chance.
    const again = await this.#repeat({...best.case, steps})
    if (again) best = await this.#simplerPlan(again)
    const control = await this.#repeat(best.case, {controlMs: best.restartMs})
    // Replicas must be equal, and a broker must not exit, with or without a restart.
    const isExcused = control?.run?.failure !== undefined && control.run.failure.across !== 'replica'
    const result = isExcused ? 'changes by itself' : 'finding'
    return {result, repeated: best, isShrunk: isShrunk && again !== undefined, needsRestart: !control}
  }

  /** The time for the last repeat, the control and the finding's files is kept. */
  #isOver(): boolean {
    return this.#leftMs() < (4 * this.#runs.ms) / Math.max(1, this.#runs.count)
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
      const {exit} = await this.#run(this.#suspect.plan, half)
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
        const shown = this.#evidenceIn(await this.#run(plan, sequences))
        return variants.map((_, at) => shown.slice(at * copies, (at + 1) * copies).some(Boolean))
      },
    })
  }

  #isAlone({ownsServer}: CallSequence): boolean {
    return ownsServer === true || this.#suspect.seen.exit !== undefined
  }

  async #repeat(one: RestartCase, options?: BatchOptions): Promise<Repeated | undefined> {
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
    const beganMs = performance.now()
    const result = await this.#batches.run(plan, () => sequences, options)
    this.#runs = {count: this.#runs.count + 1, ms: this.#runs.ms + performance.now() - beganMs}
    return result
  }
}

export function sequencesPerServer({servers}: Batches): number {
  return servers.calls.sequencesPerServer ?? 40
}
