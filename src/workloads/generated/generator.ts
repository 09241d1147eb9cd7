// Makes the calls of one scope, through every node.
import type {Call, Json, KnownTrigger, Scope} from '../../base/contracts/generated-calls.ts'
import type {NodeId} from '../../base/ids.ts'
import {oneOf, type Random} from '../../base/random.ts'
import type {WorkloadContext} from '../calls/definition.ts'
import {generate, simplified} from './arguments.ts'
import {type Catalogue, drawCall, OPTION_COUNTS, REPAIRS_MAX, weightOf, withNeeded} from './catalogue.ts'
import type {GeneratedMethods} from './client.ts'
import {callsDuringFaults, optionsLeftOut} from './selection.ts'

/** The mean time between two calls of a scope. */
const PAUSE_MS = 40
/** A first call may be refused for good, because an attempt with an unknown outcome has taken effect. */
const FIRST_ATTEMPTS = 5

export type GeneratorContext = WorkloadContext<GeneratedMethods>

export class ScopeGenerator {
  readonly #scope: Scope
  readonly #catalogue: Catalogue
  readonly #knownTriggers: readonly KnownTrigger[] | undefined
  readonly #random: Random
  readonly #calls: ReadonlyArray<Call<unknown>>
  /** The calls that have been accepted. */
  readonly #made = new Set<string>()

  constructor(scope: Scope, catalogue: Catalogue, knownTriggers: readonly KnownTrigger[] | undefined, random: Random) {
    this.#scope = scope
    this.#catalogue = catalogue
    this.#knownTriggers = knownTriggers
    this.#random = random
    this.#calls = callsDuringFaults(catalogue.calls, {knownTriggers}).filter(
      ({nodes = scope.nodes}) => nodes === scope.nodes,
    )
  }

  /** Makes the calls with which every scope begins. */
  async begin(context: GeneratorContext): Promise<void> {
    if (this.#weighted(context).length === 0) return
    for (const call of this.#calls.filter(({isFirst}) => isFirst))
      for (let left = FIRST_ATTEMPTS; left > 0 && !this.#made.has(call.name); left--)
        await this.#make(context, call, oneOf(this.#random, context.brokers()))
  }

  /** Each node has a process of its own, so that one which does not respond delays no other. */
  async run(context: GeneratorContext): Promise<void> {
    const weighted = this.#weighted(context)
    const processes = context.brokers().length
    const runProcess = async (_: unknown, at: number): Promise<void> => {
      while (!context.signal.aborted) {
        const node = context.brokers().at(at)
        if (node !== undefined && context.isUp(node))
          for (const call of withNeeded(drawCall(weighted, this.#random), this.#calls, this.#made))
            await this.#make(context, call, node)
        await context.pause(1 + this.#random.below(2 * PAUSE_MS * processes))
      }
    }
    if (weighted.length > 0) await Promise.all(Array.from({length: processes}, runProcess))
  }

  #weighted({mix}: GeneratorContext): Array<Call<unknown>> {
    const all = mix ? this.#calls.map(call => ({...call, weight: mix[call.name] ?? 0})) : this.#calls
    return all.filter(call => weightOf(call) > 0)
  }

  async #make(context: GeneratorContext, call: Call<unknown>, node: NodeId): Promise<void> {
    const {name: scope} = this.#scope
    const process = context.process(scope, {node})
    let args: Json | undefined = this.#argumentsOf(call)
    for (let left = REPAIRS_MAX; args !== undefined && left >= 0 && !context.signal.aborted; left--) {
      const {value}: {value?: {refused?: string}} = await process.call(call.name, {scope, args})
      if (value && value.refused === undefined) this.#made.add(call.name)
      if (value?.refused === undefined) return
      args = this.#catalogue.repaired({call: call.name, args}, value.refused)?.args
    }
  }

  #argumentsOf({name, arguments: schema = {}}: Call<unknown>): Json {
    const random = this.#random
    const args = generate(schema, {random, hasTimers: false, options: oneOf(random, OPTION_COUNTS)})
    const leftOut = optionsLeftOut(name, this.#knownTriggers)
    return this.#catalogue
      .simplificationsOf({call: name, args})
      .filter(({path, value}) => value === undefined && leftOut.includes(String(path.at(-1))))
      .reduce(simplified, args)
  }
}
