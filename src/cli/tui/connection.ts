import type {ClusterSnapshot} from '../../base/contracts/supervisor-protocol.ts'
import type {SupervisorClient} from '../../cluster/supervisor/client.ts'
import type {Host} from './host.ts'
import type {Model} from './model.ts'
import type {Dispatch} from './reduce.ts'

const BACKLOG_EVENTS = 1_000

interface Listener {
  model(): Model
  dispatch: Dispatch
  /** `takeSnapshot` has a new result. */
  changed(): void
}

/** Follows the supervisor, and connects again when the cluster is restarted. */
export class Connection {
  client: SupervisorClient | undefined
  readonly #host: Host
  readonly #listener: Listener
  #latest: ClusterSnapshot | undefined
  #isPolling = false

  constructor(host: Host, listener: Listener) {
    this.#host = host
    this.#listener = listener
  }

  async connect(): Promise<void> {
    const {dispatch, model} = this.#listener
    const client = await this.#host.connect()
    const first = await client.snapshot()
    const known = model().snapshot
    const seen = known?.clusterId === first.clusterId ? known.eventNumber : 0
    dispatch({what: 'back'})
    dispatch({what: 'snapshot', snapshot: first, nowMs: Date.now()})
    await client.subscribe(
      {
        event: event => {
          if (event.number > seen) dispatch({what: 'event', event})
        },
        group: change => dispatch({what: 'group', change}),
        changed: snapshot => this.#received(snapshot),
      },
      Math.max(1, seen + 1, first.eventNumber - BACKLOG_EVENTS),
    )
    this.client = client
    // The tour can send actions only once there is a client.
    dispatch({what: 'tick', nowMs: Date.now()})
    client.closed.then(() => {
      if (this.client === client) this.#closed()
    })
  }

  /** Advances the clock, and fetches the state that nodes do not push, such as partitions. */
  async poll(): Promise<void> {
    this.#listener.dispatch({what: 'tick', nowMs: Date.now()})
    if (this.#isPolling) return
    this.#isPolling = true
    try {
      if (this.client) await this.snapshot()
      else if (this.#host.clusterState() === 'up') await this.connect()
    } catch {
      // `closed` reports the end of a connection, and the next poll tries again.
    } finally {
      this.#isPolling = false
    }
  }

  /** Asks the nodes now. */
  async snapshot(): Promise<ClusterSnapshot | undefined> {
    const snapshot = await this.client?.snapshot().catch(() => undefined)
    if (snapshot) this.#received(snapshot)
    return snapshot
  }

  /** The newest snapshot since the last call. Snapshots can arrive faster than frames are drawn. */
  takeSnapshot(): ClusterSnapshot | undefined {
    const latest = this.#latest
    this.#latest = undefined
    return latest
  }

  #received(snapshot: ClusterSnapshot): void {
    this.#latest = snapshot
    this.#listener.changed()
  }

  #closed(): void {
    this.client = undefined
    this.#latest = undefined
    const cause = this.#host.clusterState() === 'none' ? 'its directory was deleted' : 'its supervisor died'
    const {endedBy} = this.#listener.model()
    const gone = endedBy
      ? {word: 'DOWN' as const, by: endedBy.replace(/^down /, '')}
      : {word: 'LOST' as const, by: cause}
    this.#listener.dispatch({what: 'gone', gone: {...gone, atMs: Date.now()}})
  }
}
