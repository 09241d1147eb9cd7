// A key-value store. Each key is a register, and a batch changes all its keys or none.
import {oneOf} from '../../../../base/random.ts'
import {type Anomaly, BATCH, type Choices, endsBuffer, type Intent, isOk, type Model} from './model.ts'
import {type Call, callText, type Request, shortWord, valueIn} from './protocol.ts'
import {Register} from './register.ts'
import {commitsWrites, type Store} from './store.ts'
import {shortKey} from './workload.ts'

const CHURNED_KEYS = 6

export class KvModel implements Model {
  readonly #store: Store
  readonly #keys = new Map<string, Register>()
  /** What the reads since the last write or opening have returned. */
  readonly #seen = new Map<string, string | undefined>()

  constructor(store: Store) {
    this.#store = store
  }

  apply(call: Call): Anomaly | undefined {
    const [name, key] = call.request
    if (name === 'get') return isOk(call) ? this.#read(key, valueIn(call)) : undefined
    if (name === 'keys') return isOk(call) ? this.#judgeKeys(call.response?.words.filter(Boolean) ?? []) : undefined
    this.#seen.clear()
    const commits = commitsWrites(this.#store, call)
    if (endsBuffer(call)) for (const register of this.#keys.values()) register.endBuffer(commits && isOk(call))
    if (name === 'put' || name === 'delete' || name === 'batch')
      for (const [one, value] of pairsOf(call.request)) this.#register(one).write(call, value, commits)
    return undefined
  }

  reads(): Request[] {
    const gets = [...this.#keys.keys()].map(key => ['get', key])
    return this.#store.supports.has('keys') ? [...gets, ['keys']] : gets
  }

  afterReads(): Anomaly | undefined {
    for (const [key, value] of this.#seen) {
      const batch = this.#register(key).writeOf(value)
      if (batch?.request[0] !== 'batch') continue
      const isOlder = (other: string): boolean =>
        this.#seen.has(other) && (this.#register(other).writeOf(this.#seen.get(other))?.number ?? 0) < batch.number
      const missing = pairsOf(batch.request).find(([other]) => isOlder(other))
      if (missing) return {harm: 'wrong-data', message: `${callText(batch)} has changed ${key}, but not ${missing[0]}`}
    }
    return undefined
  }

  write(intent: Intent, choices: Choices): Request | undefined {
    const busy = choices.concurrent?.flatMap(request => pairsOf(request).map(([key]) => key)) ?? []
    const request = this.#request(intent, choices, busy)
    return pairsOf(request).some(([key]) => busy.includes(key)) ? undefined : request
  }

  /** `busy`: the keys that concurrent requests change. */
  #request(intent: Intent, {random, value, reach, keys, hasShortKeys}: Choices, busy: readonly string[]): Request {
    const {supports} = this.#store
    if (keys) {
      if (intent === 'remove' && supports.has('delete')) return ['delete', ...keys]
      if (intent === 'batch' && supports.has('batch')) return ['batch', ...keys.flatMap(key => [key, value()])]
      return ['put', keys[0], value()]
    }
    const all = [...this.#keys.keys()].filter(key => !busy.includes(key))
    const present = all.filter(key => this.#register(key).hasValue)
    const count = all.length + busy.length
    // The usual keys are not in order, as in most stores.
    const newKey = (nth = 0): string =>
      hasShortKeys ? shortKey(count + nth) : `key${((count + nth + 1) * 7_919) % 10_007}`
    if (intent === 'churn') return ['put', `large${random.below(CHURNED_KEYS)}`, value()]
    if (intent === 'add' || present.length === 0) return ['put', newKey(), value()]
    if (intent === 'batch' && supports.has('batch')) {
      const further = Array.from({length: (reach ?? BATCH) - 2}, (_, nth) => newKey(nth + 1))
      return ['batch', ...[newKey(), oneOf(random, present), ...further].flatMap(key => [key, value()])]
    }
    if (intent === 'remove' && supports.has('delete'))
      return ['delete', reach ? present[present.length - 1] : oneOf(random, present)]
    const deleted = intent === 'other' ? all.find(key => !present.includes(key)) : undefined
    return ['put', deleted ?? oneOf(random, present), value()]
  }

  #register(key: string): Register {
    const register = this.#keys.get(key) ?? new Register(key)
    this.#keys.set(key, register)
    return register
  }

  #read(key: string, value: string | undefined): Anomaly | undefined {
    this.#seen.set(key, value)
    return this.#register(key).judge(value)
  }

  #judgeKeys(listed: readonly string[]): Anomaly | undefined {
    const unique = new Set(listed)
    const wrong = (message: string): Anomaly => ({harm: 'wrong-data', message: `the list of keys ${message}`})
    if (unique.size < listed.length) return wrong(`has ${listed.find((key, at) => listed.indexOf(key) < at)} twice`)
    const unknown = listed.find(key => !this.#keys.has(key))
    if (unknown !== undefined) return wrong(`has ${shortWord(unknown)}, which was never written`)
    for (const [key, register] of this.#keys)
      if (!register.permits(unique.has(key)))
        return wrong(unique.has(key) ? `has ${key}, which was deleted` : `lacks ${key}`)
    return undefined
  }
}

/** The keys of a write, with their new values. */
function pairsOf(request: Request): Array<[key: string, value: string | undefined]> {
  const pairs: ReturnType<typeof pairsOf> = []
  for (let at = 1; at < request.length; at += 2) pairs.push([request[at], request.at(at + 1)])
  return pairs
}
