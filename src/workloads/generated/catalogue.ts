// An engine's calls, and the sequences that are generated from them.

import type {Call, GeneratedCalls} from '../../base/contracts/generated-calls.ts'
import type {CallSequence, CallStep, ServerPlan} from '../../base/contracts/restart-case.ts'
import {UsageError} from '../../base/errors.ts'
import {chance, oneOf, type Random} from '../../base/random.ts'
import {generate, type Simplification, type Style, simplificationsOf, simplified} from './arguments.ts'

const CALLS_PER_ROUND = 14
/** Swarm testing: a sequence uses only this share of the calls, so that some states last. */
const SHARE_OF_CALLS = 0.65
export const OPTION_COUNTS = [1, 2, 2, 4]
/** How often a refused call is repeated with fewer options. */
export const REPAIRS_MAX = 3

export type EngineCalls = GeneratedCalls<unknown, unknown>

/** What the sequences of one server are meant to reach. */
export interface Emphasis {
  /** They may have `expiring` values. */
  hasTimers?: boolean
  /** This round has no call that `checkpoints`, so that the next start replays its writes. */
  replayedRound?: number
}

export class Catalogue {
  readonly calls: ReadonlyArray<Call<unknown>>

  constructor(calls: ReadonlyArray<Call<unknown>>) {
    if (!Array.isArray(calls) || calls.length === 0) throw new UsageError('generatedCalls must have a list of calls.')
    this.calls = calls
    for (const call of this.calls) {
      if (typeof call.name !== 'string' || typeof call.make !== 'function')
        throw new UsageError('Each call of generatedCalls needs a name and make().')
      if (this.named(call.name) !== call) throw new UsageError(`generatedCalls has two calls named ${call.name}.`)
      if (call.needs !== undefined) this.named(call.needs)
    }
  }

  /** `client`: of a server that serves. */
  static async of({calls}: EngineCalls, client: unknown): Promise<Catalogue> {
    return new Catalogue(typeof calls === 'function' ? await calls(client) : calls)
  }

  named(name: string): Call<unknown> {
    const call = this.calls.find(one => one.name === name)
    if (!call) throw new UsageError(`The engine has no call named ${name}.`)
    return call
  }

  simplificationsOf({call, args}: Pick<CallStep, 'call' | 'args'>): Simplification[] {
    return simplificationsOf(this.named(call).arguments ?? {}, args)
  }

  /** Removes the option whose name is most like the broker's reason. Undefined: the reason names none. */
  repaired<Step extends Pick<CallStep, 'call' | 'args'>>(step: Step, reason: string): Step | undefined {
    const text = reason.toLowerCase()
    const options = this.simplificationsOf(step).filter(({value}) => value === undefined)
    const scores = options.map(({path}) => {
      const words = String(path.at(-1)).split(/[^a-zA-Z]+|(?<=[a-z])(?=[A-Z])/)
      return (
        words.filter(word => word.length > 2 && text.includes(word.toLowerCase().slice(0, 6))).length / words.length
      )
    })
    const best = Math.max(0, ...scores)
    return best === 0 ? undefined : {...step, args: simplified(step.args, options[scores.lastIndexOf(best)])}
  }

  /** The sequences of one server. The first one owns it, if there are server-wide calls. */
  generate(random: Random, plan: ServerPlan, count: number, emphasis: Emphasis = {}): CallSequence[] {
    const {hasTimers = false, replayedRound} = emphasis
    const usable = this.calls.filter(({nodes = plan.nodes}) => nodes === plan.nodes)
    return Array.from({length: count}, (_, at) => {
      const ownsServer = at === 0 && usable.some(call => call.serverWide)
      const calls = usable.filter(call => ownsServer || !call.serverWide)
      const style = {random, hasTimers, options: oneOf(random, OPTION_COUNTS)}
      const steps = stepsOf(calls, plan.restarts.length, style).filter(
        ({call, round}) => round !== replayedRound || !this.named(call).checkpoints,
      )
      return ownsServer ? {steps, ownsServer} : {steps}
    })
  }
}

function stepsOf(calls: ReadonlyArray<Call<unknown>>, rounds: number, style: Style): CallStep[] {
  const {random} = style
  const weighted = calls.filter(call => weightOf(call) > 0)
  const some = weighted.filter(() => chance(random, SHARE_OF_CALLS))
  const chosen = some.length > 0 ? some : weighted
  const steps: CallStep[] = []
  const made = new Set<string>()
  const add = (drawn: Call<unknown> | undefined, round: number): void => {
    for (const call of withNeeded(drawn, calls, made)) {
      made.add(call.name)
      steps.push({call: call.name, args: generate(call.arguments ?? {}, style), round})
    }
  }
  for (const call of calls) if (call.isFirst) add(call, 0)
  for (let round = 0; round < rounds; round++)
    for (let left = random.below(CALLS_PER_ROUND) + (round === 0 ? 1 : 0); left > 0; left--)
      add(drawCall(chosen, random), round)
  return steps
}

export function weightOf({weight = 1}: Pick<Call<unknown>, 'weight'>): number {
  return weight
}

export function drawCall(calls: ReadonlyArray<Call<unknown>>, random: Random): Call<unknown> | undefined {
  let left = (random.u32() / 2 ** 32) * calls.reduce((sum, call) => sum + weightOf(call), 0)
  return calls.find(call => {
    left -= weightOf(call)
    return left < 0
  })
}

/** The call, after those of `calls` that it needs and that have not been made. */
export function withNeeded(
  call: Call<unknown> | undefined,
  calls: ReadonlyArray<Call<unknown>>,
  made: ReadonlySet<string>,
): Array<Call<unknown>> {
  if (!call) return []
  const others = calls.filter(({name}) => name !== call.name)
  const needed = others.find(({name}) => name === call.needs && !made.has(name))
  return [...withNeeded(needed, others, made), call]
}
