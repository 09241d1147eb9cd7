import {ChronikError, EXIT} from '../base/errors.ts'
import {CHECK_IDS, findCheck} from '../judge/checks/index.ts'
import type {Check, Trial} from './api.ts'
import {type Arguments, RULES} from './argument-schemas.ts'
import {awaitedBy, SlowCalls} from './slow-calls.ts'
import {inPlace, placed} from './source-location.ts'
import {isPromise, notAValue, shown} from './values.ts'

type Kind = keyof typeof RULES
type AnyFunction = (...given: unknown[]) => unknown

/** An order that was given, until somebody waits for what comes of it. */
interface Order {
  /** `cluster.kill (my-lab.ts:12)` */
  words: string
  awaited: boolean
}

/** Which of the things that methods give have methods themselves, and how those are called in messages. */
const GIVEN: ReadonlyArray<{has: string; kind: Kind}> = [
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
  lateRequests: 'lateRequests',
  topics: 'topics',
  conformance: 'conformance',
  visitor: 'conformance',
  files: 'files',
  app: 'app',
}

/**
 * The border between a lab and chronik. Types are not checked when a lab runs, so everything that it hands over is
 * checked here, and here alone; what does not fit is refused with the lab's file and line. The border also remembers
 * every order that nobody has waited for.
 */
export class ApiGuard {
  readonly #orders: Order[] = []
  /** What the lab has, by what it stands for, and the other way round: a node is the same object each time. */
  readonly #outside = new WeakMap<object, object>()
  readonly #inside = new WeakMap<object, object>()

  readonly #slowCalls: SlowCalls

  constructor(slowCalls = new SlowCalls(() => undefined)) {
    this.#slowCalls = slowCalls
  }

  /** The trial as the lab gets it. */
  trial(context: Trial): Trial {
    const {check} = context
    const byIds: AnyFunction = (...ids) => {
      const wrong = ids.findIndex(id => typeof id !== 'string' || !findCheck(id))
      if (wrong < 0) return (check as unknown as AnyFunction)(...ids)
      throw refused('check', `unknown check ${shown(ids[wrong])}; available: ${Object.keys(CHECK_IDS).join(' ')}`)
    }
    const checks = this.#guarded(check, 'check', 'check')
    const {equal, that, history, notApplicable, replicas} = checks
    const bordered = Object.assign(byIds, {equal, that, history, notApplicable, replicas})
    return this.#guarded({...this.#methodsOf(context), check: bordered as unknown as Check}, 'trial', '')
  }

  /** Orders that were given and never waited for: nobody knows what came of them. */
  forgotten(): string[] {
    return this.#orders.filter(order => !order.awaited).map(order => order.words)
  }

  /** A trial's own fields, with its methods, which labs take apart. */
  #methodsOf(context: Trial): Trial {
    const {cluster, app, load, logs, topics, conformance, visitor, check, seed, signal} = context
    const {lateRequests, step, note, impact, time, now} = context
    const parts = {cluster, app, load, logs, topics, conformance, visitor, lateRequests}
    return {...parts, check, seed, signal, step, note, impact, time, now}
  }

  #guarded<T extends object>(target: T, kind: Kind, name: string): T {
    const known = this.#outside.get(target)
    if (known) return known as T
    const rules = RULES[kind] as Record<string, Arguments | undefined>
    const proxy = new Proxy(target, {
      get: (_, key) => {
        const value: unknown = Reflect.get(target, key, target)
        const takes = typeof key === 'string' && Object.hasOwn(rules, key) ? rules[key] : undefined
        if (typeof value === 'function' && takes) {
          const called = `${name === '' ? '' : `${name}.`}${String(key)}`
          return (...given: unknown[]) => this.#called(called, takes, given, args => value.apply(target, args))
        }
        const part = typeof key === 'string' ? PARTS[key] : undefined
        return part ? this.#guarded(value as object, part, part) : this.#given(value)
      },
    })
    this.#outside.set(target, proxy)
    this.#inside.set(proxy, target)
    return proxy
  }

  #called(name: string, takes: Arguments, given: readonly unknown[], call: (args: unknown[]) => unknown): unknown {
    const why = misfit(takes, given)
    if (why !== undefined) throw refused(name, why)
    try {
      const response = call(given.map(value => this.#taken(name, value)))
      if (!isPromise(response)) return this.#given(response)
      // A stack trace costs too much for the synchronous calls that labs poll.
      const place = inPlace()
      const order: Order = {words: `${name}${place}`, awaited: false}
      this.#orders.push(order)
      const awaited = awaitedBy(name, given)
      const settled = this.#slowCalls.watch(awaited && `${awaited}${place}`, response as Promise<unknown>).then(
        value => this.#given(value),
        (error: unknown) => {
          throw placed(error, place)
        },
      )
      return new Awaitable(order, settled)
    } catch (error) {
      throw placed(error, inPlace())
    }
  }

  /** What the lab gets: things with methods are guarded too. */
  #given(value: unknown): unknown {
    if (typeof value !== 'object' || value === null) return value
    if (Array.isArray(value)) return value.some(v => kindOf(v)) ? value.map(v => this.#given(v)) : value
    const kind = kindOf(value)
    return kind ? this.#guarded(value, kind, kind) : value
  }

  /** What chronik gets: its own objects, and functions that answer at once. */
  #taken(name: string, value: unknown): unknown {
    if (typeof value === 'function' && /^cluster\.(until|seen)$/.test(name))
      return Object.assign((state: unknown) => {
        const found: unknown = value(state)
        if (isPromise(found)) throw refused(name, 'the condition returned a promise; it must be synchronous')
        return found
      }, value)
    if (Array.isArray(value)) return value.map(v => this.#taken(name, v))
    return (typeof value === 'object' && value !== null && this.#inside.get(value)) || value
  }
}

/** A promise that knows whether anybody has waited for it. */
class Awaitable<T> extends Promise<T> {
  /** Promises that come of it are plain ones. */
  static override get [Symbol.species](): PromiseConstructor {
    return Promise
  }

  readonly #order: Order

  constructor(order: Order, promise: Promise<T>) {
    super((resolve, reject) => promise.then(resolve, reject))
    this.#order = order
  }

  // biome-ignore lint/suspicious/noThenProperty: `await` calls it, which is how it is known that somebody waits
  override then<A = T, B = never>(
    resolved?: ((value: T) => A | PromiseLike<A>) | null,
    rejected?: ((reason: unknown) => B | PromiseLike<B>) | null,
  ): Promise<A | B> {
    this.#order.awaited = true
    return super.then(resolved, rejected)
  }
}

function kindOf(value: unknown): Kind | undefined {
  if (typeof value !== 'object' || value === null) return undefined
  return GIVEN.find(({has}) => has in value)?.kind
}

/** Why these arguments are not taken; undefined when they are. */
export function misfit(takes: Arguments, given: readonly unknown[]): string | undefined {
  for (const [i, [name, rule]] of Object.entries(takes).entries()) {
    const parsed = rule.safeParse(given[i])
    if (parsed.success) continue
    const [issue] = parsed.error.issues
    const value = issue.path.reduce<unknown>(
      (v, key) => (v as Record<PropertyKey, unknown> | undefined)?.[key],
      given[i],
    )
    // Options are called by their own names.
    const place = (typeof issue.path[0] === 'string' ? issue.path : [name, ...issue.path]).join('.')
    if (issue.code === 'unrecognized_keys') return `unknown option "${issue.keys[0]}"`
    const unfit = notAValue(value)
    if (unfit !== undefined) return `${place} ${unfit}`
    if (value === undefined) return `${place} is missing`
    return `${place} ${issue.message}, got ${shown(value)}`
  }
  return undefined
}

function refused(name: string, why: string): ChronikError {
  return new ChronikError('CHRONIK_LAB', EXIT.usage, `${name}${inPlace()}: ${why}`)
}
