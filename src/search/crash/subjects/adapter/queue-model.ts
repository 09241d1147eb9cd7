// A queue that delivers each item once, the oldest first. It is read by emptying it.
import {type Anomaly, type Choices, type Intent, isOk, type Model, wrongValue} from './model.ts'
import {type Call, callText, type Request, type Store, shortWord, valueIn} from './protocol.ts'

/** With `churn`, a longer queue is popped. */
const CHURNED_MAX = 16

interface Item {
  value: string
  push: Call
  /** Its push is durable, and no pop can have taken it. */
  isRequired: boolean
  /** The pop that has returned it, unless a crash may have undone that. */
  pop?: Call
}

export class QueueModel implements Model {
  readonly #store: Store
  readonly #items: Item[] = []
  /** The pushes and pops that the next sync makes durable. */
  #buffered: Item[] = []
  /** The position behind the last item that was popped since the opening or the last error. */
  #next = 0

  constructor(store: Store) {
    this.#store = store
  }

  apply(call: Call): Anomaly | undefined {
    const [name, value] = call.request
    if (name === 'open' || !isOk(call)) this.#next = 0
    if (name === 'open' || name === 'sync') this.#endBuffer(name === 'sync' && isOk(call))
    if (name === 'push') {
      const item = {value, push: call, isRequired: false}
      this.#items.push(item)
      if (isOk(call)) this.#written(item)
    }
    if (name !== 'pop') return undefined
    if (isOk(call)) return this.#popped(call, valueIn(call))
    const oldest = this.#items.find(item => item.isRequired || (!item.pop && this.#buffered.includes(item)))
    if (oldest) oldest.isRequired = false
    this.#buffered = this.#buffered.filter(item => item !== oldest)
    return undefined
  }

  reads(): Request[] {
    return []
  }

  write(intent: Intent, {value}: Choices): Request {
    const length = this.#items.slice(this.#next).filter(({pop, push}) => !pop && isOk(push)).length
    return length > (intent === 'churn' ? CHURNED_MAX : intent === 'remove' || intent === 'other' ? 0 : Infinity)
      ? ['pop']
      : ['push', value()]
  }

  #written(item: Item): void {
    this.#buffered.push(item)
    if (!this.#store.isBuffered) this.#endBuffer(true)
  }

  #endBuffer(isSynced: boolean): void {
    for (const item of this.#buffered.splice(0))
      if (isSynced) item.isRequired = !item.pop
      else item.pop = undefined
  }

  #popped(call: Call, value: string | undefined): Anomaly | undefined {
    const at = value === undefined ? this.#items.length : this.#items.findIndex(item => item.value === value)
    const wrong = (what: string): Anomaly => ({harm: 'wrong-data', message: `the queue delivers ${what}`})
    const written = (): string[] => this.#items.map(item => item.value)
    if (at < 0) return wrong(wrongValue(value ?? '', written()))
    const item = this.#items.at(at)
    if (item?.pop) return wrong(`${shortWord(item.value)} again, although ${callText(item.pop)} has removed it`)
    if (item && at < this.#next) return wrong(`${shortWord(item.value)} after a later item`)
    const lost = this.#items.slice(0, at).find(({isRequired}) => isRequired)
    if (lost) {
      const message = `the queue lacks ${shortWord(lost.value)}, although ${callText(lost.push)} was acknowledged as durable`
      return {harm: 'loss', message, lost: [`${lost.push.number}`]}
    }
    if (!item) return undefined
    this.#next = at + 1
    Object.assign(item, {isRequired: false, pop: call})
    this.#written(item)
    return undefined
  }
}
