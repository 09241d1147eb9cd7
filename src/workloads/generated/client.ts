// The workload's client: one method for each of the engine's calls, and one that compares the replicas.
import type {Call, CallResult, FlatState, Json, Scope} from '../../base/contracts/generated-calls.ts'
import {messageOf} from '../../base/errors.ts'
import type {NodeId} from '../../base/ids.ts'
import type {Method, WorkloadClient} from '../calls/definition.ts'
import {resolved} from './arguments.ts'
import {Catalogue, type EngineCalls} from './catalogue.ts'
import {compare, flatten} from './differences.ts'
import {callsDuringFaults} from './selection.ts'

const CONNECT_MS = 10_000
const DIFFERENCES_MAX = 3
const VALUE_CHARS_MAX = 300

/** An engine's calls, and the cluster that they are made on. */
export interface CallTarget {
  /** It may take a moment, so it is called only if the workload runs. */
  load(): Promise<EngineCalls>
  /** The argument of `GeneratedCalls.connect` for each broker that runs. */
  running(): ReadonlyMap<NodeId, unknown>
}

export interface ReplicaDifference {
  nodes: [NodeId, NodeId]
  path: string
  /** As JSON, or `absent`. */
  values: [string, string]
}

export interface ReplicaComparison {
  /** Of the largest state. */
  fields: number
  /** The most serious ones of each pair of nodes. */
  differences: ReplicaDifference[]
}

export interface GeneratedClient extends WorkloadClient {
  /** Returns the number of the engine's calls. */
  'list calls': Method<object, number>
  /** `isLast`: the replicas have had all the time that they get. */
  'compare replicas': Method<{scope: string; nodes: NodeId[]; isLast?: true}, ReplicaComparison>
}

/** A refusal is a result, because a refused call may have had an effect. */
export type GeneratedMethods = Record<string, Method<{scope: string; args: Json}, {refused?: string}>>

/** What the clients of one run share. */
export class Connections {
  /** Known once a client has connected. */
  catalogue: Catalogue | undefined
  readonly calls: EngineCalls
  readonly scopes = new Map<string, Scope>()
  readonly #running: CallTarget['running']

  constructor(calls: EngineCalls, running: CallTarget['running']) {
    this.calls = calls
    this.#running = running
  }

  async open(node: NodeId): Promise<GeneratedClient> {
    const {calls} = this
    const client = await this.#connect(node, {duringFaults: true, signal: AbortSignal.timeout(CONNECT_MS)})
    const close = async (): Promise<void> => void (await calls.close?.(client))
    try {
      this.catalogue ??= await Catalogue.of(calls, client)
    } catch (error) {
      await close()
      throw error
    }
    const all = this.catalogue.calls
    return {
      ...Object.fromEntries(callsDuringFaults(all, calls).map(call => [call.name, this.#methodOf(call, client)])),
      'list calls': async () => all.length,
      'compare replicas': ({scope, nodes}, {signal}) => this.#compare(this.#scope(scope), nodes, signal),
      close,
    }
  }

  #scope(name: string): Scope {
    return this.scopes.get(name) as Scope
  }

  #methodOf(call: Call<unknown>, client: unknown): GeneratedMethods[string] {
    return async ({scope, args}, {signal}) => {
      const context = {...this.#scope(scope), signal, record: () => undefined}
      const result = (await call.make(client, resolved(args, scope), context)) as CallResult
      return result?.refused === undefined ? {} : {refused: String(result.refused).slice(0, VALUE_CHARS_MAX)}
    }
  }

  async #connect(node: NodeId, options: {duringFaults?: boolean; signal: AbortSignal}): Promise<unknown> {
    const running = this.#running()
    if (!running.has(node)) throw new Error(`n${node} is not running`)
    return this.calls.connect(running.get(node), {running: [...running.values()], ...options})
  }

  async #compare(scope: Scope, nodes: readonly NodeId[], signal: AbortSignal): Promise<ReplicaComparison> {
    const states: FlatState[] = []
    // One after the other, because a read may move a leader.
    for (const node of nodes)
      states.push(
        await this.#read(scope, node, signal).catch((cause: unknown) => {
          throw new Error(`n${node}: ${messageOf(cause)}`, {cause})
        }),
      )
    const between = (a: number, b: number): ReplicaDifference[] =>
      compare(states[a], states[b], this.calls.ignored ?? [], 'replica')
        .differences.slice(0, DIFFERENCES_MAX)
        .map(({path, before, after}) => ({nodes: [nodes[a], nodes[b]], path, values: [shown(before), shown(after)]}))
    return {
      fields: Math.max(0, ...states.map(state => Object.keys(state).length)),
      differences: nodes.flatMap((_, a) => nodes.flatMap((_, b) => (a < b ? between(a, b) : []))),
    }
  }

  async #read(scope: Scope, node: NodeId, signal: AbortSignal): Promise<FlatState> {
    const {calls} = this
    const client = await this.#connect(node, {signal})
    try {
      return flatten(await (calls.replicaState ?? calls.state).call(calls, client, scope, {signal}))
    } finally {
      await calls.close?.(client)
    }
  }
}

function shown(value: Json | undefined): string {
  const text = JSON.stringify(value) ?? 'absent'
  return text.length > VALUE_CHARS_MAX ? `${text.slice(0, VALUE_CHARS_MAX)}…` : text
}
