import type {GroupName} from '../../base/ids.ts'
import {timeoutClock} from '../../base/io/node/timeout-clock.ts'
import type {Links} from './links/links.ts'
import type {NodeHandle} from './processes/node-handle.ts'

/** How long a peer's bytes wait for a node that has opened its connection, but has reported no state yet. */
const HOLD_MS = 1_000
/** For a node that neither reports a state nor gets any bytes. */
const SILENT_MS = 600_000

interface Watched {
  readonly nodes: readonly NodeHandle[]
  readonly metadataGroup: GroupName
  until<T>(fact: () => T | undefined, withinMs: number): Promise<T | undefined>
}

/**
 * Delays what peers send to a starting node until its first state has been polled, so that this state is the one that
 * it has recovered. No byte is dropped, so no connection has to be opened again.
 */
export class FirstStates {
  readonly #cluster: Watched
  readonly #links: Pick<Links, 'delayTo' | 'hasProxiedPeers'> | undefined
  /** Whether the program reports a state without its peers. If it does not, later starts are not delayed. */
  #respondsAlone: boolean | undefined

  /** `links`: undefined if there are none, or if the engine reports its recovery in another way. */
  constructor(cluster: Watched, links: Pick<Links, 'delayTo' | 'hasProxiedPeers'> | undefined) {
    this.#cluster = cluster
    this.#links = links
  }

  /** `start` starts the node's process. The result does not wait for the first state. */
  async whileStarting<T>(n: NodeHandle, start: () => Promise<T>): Promise<T> {
    const {nodes, metadataGroup} = this.#cluster
    n.hasHeardNoPeer = nodes.length === 1
    // Peers that bypass the proxies cannot be delayed.
    if (n.hasHeardNoPeer || n.isTraced || this.#respondsAlone === false || !this.#links?.hasProxiedPeers) return start()
    let cancelLimit: (() => void) | undefined
    let isOver = false
    const end = (): void => {
      if (isOver) return
      isOver = true
      n.hasHeardNoPeer = false
      cancelLimit?.()
      deliver()
    }
    const deliver = this.#links.delayTo(n.config.node, () => {
      cancelLimit ??= timeoutClock.after(HOLD_MS, () => {
        this.#respondsAlone ??= false
        end()
      })
    })
    n.hasHeardNoPeer = true
    try {
      return await start()
    } finally {
      const isSettled = (): true | undefined => {
        if (!isOver && n.running && n.group(metadataGroup)) this.#respondsAlone = true
        else if (!isOver && n.running) return undefined
        end()
        return true
      }
      void this.#cluster.until(isSettled, SILENT_MS).then(end)
    }
  }
}
