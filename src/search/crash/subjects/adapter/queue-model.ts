// A queue that delivers each item once, the oldest first. It is read by emptying it.
import {
  type Anomaly,
  acknowledgedText,
  type Choices,
  endsBuffer,
  type Intent,
  isOk,
  type Model,
  wrongValue,
} from './model.ts'
import {type Call, callText, type Request, shortWord, valueIn} from './protocol.ts'
import {commitsWrites, type Store} from './store.ts'

/** With `churn`, a longer queue is popped. */
const CHURNED_MAX = 16

interface Item {
  value: string
  push: Call
  /** The items of concurrent pushes have the same position, because they may be in any order. */
  position: number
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
  /** The position of the last item that was popped since the opening or the last error. */
  #head = 0

  constructor(store: Store) {
    this.#store = store
  }

  apply(call: Call): Anomaly | undefined {
    const [name, value] = call.request
    if (name === 'open' || !isOk(call)) this.#head = 0
    if (endsBuffer(call)) this.#endBuffer(isOk(call) && commitsWrites(this.#store, call))
    if (name === 'push') {
      const item = {value, push: call, position: (call.group ?? call).number, isRequired: false}
      this.#items.push(item)
      if (isOk(call)) this.#written(item, call)
    }
    if (name !== 'pop') return undefined
    if (isOk(call)) return this.#popped(call, valueIn(call))
    const oldest = this.#items.find(item => this.#isPresent(item))?.position
    for (const item of this.#items) if (item.position === oldest) item.isRequired = false
    this.#buffered = this.#buffered.filter(item => item.pop || item.position !== oldest)
    return undefined
  }

  reads(): Request[] {
    return []
  }

  write(intent: Intent, {value, concurrent}: Choices): Request {
    const length = this.#items.filter(({position, pop, push}) => position >= this.#head && !pop && isOk(push)).length
    const most = intent === 'churn' ? CHURNED_MAX : intent === 'remove' || intent === 'other' ? 0 : Infinity
    // The result of a pop must not depend on the concurrent requests.
    const mayPop =
      !concurrent || (concurrent.every(([name]) => name !== 'pop') && this.#items.some(item => this.#isPresent(item)))
    return length > most && mayPop ? ['pop'] : ['push', value()]
  }

  /** Says whether the open queue is sure to hold the item. */
  #isPresent(item: Item): boolean {
    return item.isRequired || (!item.pop && this.#buffered.includes(item))
  }

  #written(item: Item, call: Call): void {
    this.#buffered.push(item)
    if (commitsWrites(this.#store, call)) this.#endBuffer(true)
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
    if (item && item.position < this.#head) return wrong(`${shortWord(item.value)} after a later item`)
    const lost = this.#items.find(({isRequired, position}) => isRequired && position < (item?.position ?? Infinity))
    if (lost) {
      const message = `the queue lacks ${shortWord(lost.value)}, although ${acknowledgedText(lost.push)}`
      return {harm: 'loss', message, lost: [`${lost.push.number}`]}
    }
    if (!item) return undefined
    this.#head = item.position
    Object.assign(item, {isRequired: false, pop: call})
    this.#written(item, call)
    return undefined
  }
}
