// Tells the user of `load` or `produce` why it makes no progress, and tells the command when waiting is futile.
import {setTimeout as pause} from 'node:timers/promises'
import {someOf} from '../base/contracts/describe-facts.ts'
import {brokersOf} from '../base/contracts/layout.ts'
import type {ClusterSnapshot} from '../base/contracts/supervisor-protocol.ts'

const POLL_MS = 500
/** After this time without progress, the cluster's state is looked at. */
const STALLED_MS = 1_000
/** A stall that the state does not explain is reported only after this time. */
const UNEXPLAINED_MS = 10_000

export interface OutageOptions {
  /** A count that grows with each acknowledged write. Undefined while the command has nothing to write. */
  progress(): number | undefined
  /** The count may stand still on a healthy cluster, as with acks=0. */
  mayStall?: boolean
  snapshot(): Promise<ClusterSnapshot>
  say(text: string): void
}

/** Its timers do not keep the process alive. */
export class OutageWatch {
  readonly #o: OutageOptions
  #isClosed = false

  constructor(options: OutageOptions) {
    this.#o = options
    void this.#watch()
  }

  /** Gives the command a moment to finish, and then resolves to the cause as soon as the cluster is unavailable. */
  async unavailable(): Promise<string> {
    for (let ms = STALLED_MS; ; ms = POLL_MS) {
      await pause(ms, undefined, {ref: false})
      const cause = await this.#cause()
      if (cause !== undefined) return cause
    }
  }

  close(): void {
    this.#isClosed = true
  }

  async #cause(): Promise<string | undefined> {
    return this.#isClosed ? undefined : this.#o.snapshot().then(outageOf, () => undefined)
  }

  async #watch(): Promise<void> {
    const {mayStall, progress, say} = this.#o
    let last = {count: progress(), atMs: performance.now(), isReported: false}
    while (!this.#isClosed) {
      await pause(POLL_MS, undefined, {ref: false})
      const count = progress()
      if (count === undefined || count !== last.count) {
        if (last.isReported && count !== undefined && !this.#isClosed) say('Writes are acknowledged again.')
        last = {count, atMs: performance.now(), isReported: false}
      }
      const stalledMs = performance.now() - last.atMs
      if (last.isReported || stalledMs < STALLED_MS) continue
      const unexplained = stalledMs >= UNEXPLAINED_MS && !mayStall ? 'no write is acknowledged' : undefined
      const cause = (await this.#cause()) ?? unexplained
      last.isReported = cause !== undefined && progress() === count && !this.#isClosed
      if (last.isReported) say(`Waiting for the brokers: ${cause}. Ctrl-C stops.`)
    }
  }
}

/** `n1 is CRASHED`, if the cluster cannot acknowledge writes until a node returns. */
function outageOf(snapshot: ClusterSnapshot): string | undefined {
  const hasBroker = brokersOf(snapshot).some(node => node.state === 'up')
  const absent = snapshot.nodes.filter(node => node.state !== 'up')
  if (absent.length === 0 || (hasBroker && snapshot.health !== 'NO QUORUM')) return undefined
  if (absent.length === 1) return `n${absent[0].id} is ${absent[0].state}`
  return `${someOf(absent.map(({id}) => `n${id}`))} are not up`
}
