import {ChronikError, EXIT} from '../base/errors.ts'
import {nearest} from '../base/nearest.ts'
import {CHECKS, findCheck} from '../checks/definitions/index.ts'
import type {Check, LabContext} from './api.ts'
import {type Arguments, RULES} from './argument-schemas.ts'
import {awaitedBy, SlowCalls} from './slow-calls.ts'
import {inPlace, placed} from './source-location.ts'
import {isPromise, notAValue, shown} from './values.ts'

type Kind = keyof typeof RULES
type AnyFunction = (...given: unknown[]) => unknown

type ClusterPart = 'cluster' | 'app' | 'load' | 'logs' | 'topics' | 'conformance' | 'lateRequests' | 'crashStates'

/** What a host offers to a lab. A host that starts no cluster leaves out the parts that need one, and says why. */
export interface HostContext extends Omit<LabContext, ClusterPart>, Partial<Pick<LabContext, ClusterPart>> {
  /** It completes "this lab …", as in "tests a command". */
  readonly whyNoCluster?: string
}

/** An asynchronous call that the lab has not awaited yet. */
interface PendingCall {
  /** The call and its location: `cluster.kill (my-lab.ts:12)`. */
  words: string
  awaited: boolean
}

/** Identifies returned objects that have methods, and names them in messages. */
const WRAPPED: ReadonlyArray<{has: string; kind: Kind}> = [
  {has: 'logHash', kind: 'node'},
  {has: 'undo', kind: 'fault'},
  {has: 'restore', kind: 'saved'},
  {has: 'read', kind: 'reader'},
  {has: 'isWriter', kind: 'writer'},
]
const PARTS: Partial<Record<string, Kind>> = {
  cluster: 'cluster',
  load: 'load',
  logs: 'logs',
  crashStates: 'crashStates',
  restarts: 'restarts',
  lateRequests: 'lateRequests',
  topics: 'topics',
  conformance: 'conformance',
  files: 'files',
  app: 'app',
}

/** The language reads these from any object, in `await` and `JSON.stringify`. */
const OPTIONAL_MEMBERS: ReadonlySet<string> = new Set(['then', 'toJSON'])

/**
 * Wraps the lab API. A lab is not type-checked when it runs, so an invalid argument or an unknown member is rejected
 * here, with the lab's file and line. It also tracks calls that the lab never awaits.
 */
export class ApiGuard {
  readonly #pendingCalls: PendingCall[] = []
  /** Maps objects to their wrappers and back, so that a node is the same object each time. */
  readonly #wrappers = new WeakMap<object, object>()
  readonly #originals = new WeakMap<object, object>()

  readonly #slowCalls: SlowCalls
  #whyNoCluster: string | undefined

  constructor(slowCalls = new SlowCalls(() => undefined)) {
    this.#slowCalls = slowCalls
  }

  /** The context that the lab receives. */
  guard(context: HostContext): LabContext {
    this.#whyNoCluster = context.whyNoCluster
    const {check} = context
    const byIds: AnyFunction = (...ids) => {
      const wrong = ids.findIndex(id => typeof id !== 'string' || !findCheck(id))
      if (wrong < 0) return (check as unknown as AnyFunction)(...ids)
      throw refused('check', `unknown check ${shown(ids[wrong])}; available: ${[...CHECKS.keys()].join(' ')}`)
    }
    const checks = this.#guarded(check, 'check', 'check')
    const {equal, that, history, notApplicable, replicas, workloads} = checks
    const guardedCheck = Object.assign(byIds, {equal, that, history, notApplicable, replicas, workloads})
    const members = {...this.#methodsOf(context), check: guardedCheck as unknown as Check}
    return this.#guarded(members, 'context', '') as LabContext
  }

  /** Calls that were never awaited, so their outcome is unknown. */
  notAwaited(): string[] {
    return this.#pendingCalls.filter(pending => !pending.awaited).map(pending => pending.words)
  }

  /** The context's own fields and its methods, which labs destructure. */
  #methodsOf(context: HostContext): HostContext {
    const {cluster, app, load, logs, topics, conformance, check, seed, signal} = context
    const {crashStates, restarts, lateRequests, step, isBrief, fitting, note, missed, impact, time, now} = context
    const parts = {cluster, app, load, logs, topics, conformance, crashStates, restarts, lateRequests}
    const {cutPower, incident, leaderChanges, rapidFaults} = context
    return {
      ...parts,
      cutPower,
      incident,
      leaderChanges,
      rapidFaults,
      check,
      seed,
      signal,
      step,
      isBrief,
      fitting,
      note,
      missed,
      impact,
      time,
      now,
    }
  }

  /** `whyEmpty` is the error for every member of a part that the host does not offer. */
  #guarded<T extends object>(target: T, kind: Kind, name: string, whyEmpty?: string): T {
    const known = this.#wrappers.get(target)
    if (known) return known as T
    const rules = RULES[kind] as Record<string, Arguments | undefined>
    const proxy = new Proxy(target, {
      get: (_, key) => {
        const value: unknown = Reflect.get(target, key, target)
        if (typeof key === 'symbol') return value
        const member = name === '' ? key : `${name}.${key}`
        // A misspelt field would be undefined, and a condition on it would silently skip the lab's checks.
        if (!(key in target || OPTIONAL_MEMBERS.has(key)))
          throw refused(member, whyEmpty ?? unknownMember(key, [...Object.keys(rules), ...Object.keys(target)]))
        const takes = Object.hasOwn(rules, key) ? rules[key] : undefined
        if (typeof value === 'function' && takes)
          return (...given: unknown[]) => this.#called(member, takes, given, args => value.apply(target, args))
        const part = Object.hasOwn(PARTS, key) ? PARTS[key] : undefined
        if (!part) return this.#wrap(value)
        if (value) return this.#guarded(value, part, part)
        // The lab may still destructure the part, and use it only when it runs on a cluster.
        return this.#guarded({}, part, part, `it needs a cluster, and this lab ${this.#whyNoCluster}`)
      },
    })
    this.#wrappers.set(target, proxy)
    this.#originals.set(proxy, target)
    return proxy
  }

  #called(name: string, takes: Arguments, given: readonly unknown[], call: (args: unknown[]) => unknown): unknown {
    const args = given.map(value => this.#unwrap(name, value))
    const why = whyInvalid(takes, args)
    if (why !== undefined) throw refused(name, why)
    try {
      const response = call(args)
      if (!isPromise(response)) return this.#wrap(response)
      // A stack trace costs too much for the synchronous calls that labs poll.
      const place = inPlace()
      const pending: PendingCall = {words: `${name}${place}`, awaited: false}
      this.#pendingCalls.push(pending)
      const awaited = awaitedBy(name, given)
      const settled = this.#slowCalls.watch(awaited && `${awaited}${place}`, response as Promise<unknown>).then(
        value => this.#wrap(value),
        (error: unknown) => {
          throw placed(error, place)
        },
      )
      return new Awaitable(pending, settled)
    } catch (error) {
      throw placed(error, inPlace())
    }
  }

  /** Wraps a result for the lab, if it has methods. */
  #wrap(value: unknown): unknown {
    if (typeof value !== 'object' || value === null) return value
    if (Array.isArray(value)) return value.some(v => kindOf(v)) ? value.map(v => this.#wrap(v)) : value
    const kind = kindOf(value)
    return kind ? this.#guarded(value, kind, kind) : value
  }

  /** Unwraps an argument of the lab. Callbacks must be synchronous. */
  #unwrap(name: string, value: unknown): unknown {
    if (typeof value === 'function' && /^cluster\.(until|seen)$/.test(name))
      return Object.assign((state: unknown) => {
        const found: unknown = value(state)
        if (isPromise(found)) throw refused(name, 'the condition returned a promise; it must be synchronous')
        return found
      }, value)
    if (Array.isArray(value)) return value.map(v => this.#unwrap(name, v))
    return (typeof value === 'object' && value !== null && this.#originals.get(value)) || value
  }
}

/** A promise that records whether it was awaited. */
class Awaitable<T> extends Promise<T> {
  /** Derived promises are plain ones. */
  static override get [Symbol.species](): PromiseConstructor {
    return Promise
  }

  readonly #pending: PendingCall

  constructor(pending: PendingCall, promise: Promise<T>) {
    super((resolve, reject) => promise.then(resolve, reject))
    this.#pending = pending
  }

  // biome-ignore lint/suspicious/noThenProperty: `await` calls it, which is how it is known that somebody waits
  override then<A = T, B = never>(
    resolved?: ((value: T) => A | PromiseLike<A>) | null,
    rejected?: ((reason: unknown) => B | PromiseLike<B>) | null,
  ): Promise<A | B> {
    this.#pending.awaited = true
    return super.then(resolved, rejected)
  }
}

function unknownMember(name: string, known: readonly string[]): string {
  const like = nearest(name, known)
  return like ? `there is no such member; did you mean ${like}?` : 'there is no such member'
}

function kindOf(value: unknown): Kind | undefined {
  if (typeof value !== 'object' || value === null) return undefined
  return WRAPPED.find(({has}) => has in value)?.kind
}

/** Why these arguments are invalid; undefined if they are valid. */
export function whyInvalid(takes: Arguments, given: readonly unknown[]): string | undefined {
  for (const [i, [name, rule]] of Object.entries(takes).entries()) {
    const parsed = rule.safeParse(given[i])
    if (parsed.success) continue
    const [issue] = parsed.error.issues
    const value = issue.path.reduce<unknown>(
      (v, key) => (v as Record<PropertyKey, unknown> | undefined)?.[key],
      given[i],
    )
    // An option is named by its key, not by its argument.
    const place = (typeof issue.path[0] === 'string' ? issue.path : [name, ...issue.path]).join('.')
    if (issue.code === 'unrecognized_keys') return `unknown option "${issue.keys[0]}"`
    const unfit = notAValue(value)
    if (unfit !== undefined) return `${place} ${unfit}`
    // A missing object is described by its shape, such as {withinMs: MS}.
    const shape = /^must be (\{.*)/.exec(issue.message)?.[1]
    if (value === undefined) return `${place} is missing${shape ? `; pass ${shape}` : ''}`
    return `${place} ${issue.message}, got ${shown(value)}`
  }
  return undefined
}

function refused(name: string, why: string): ChronikError {
  return new ChronikError('CHRONIK_LAB', EXIT.usage, `${name}${inPlace()}: ${why}`)
}
