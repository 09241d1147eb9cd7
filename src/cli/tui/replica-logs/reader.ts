import type {ClusterSnapshot} from '../../../base/contracts/supervisor-protocol.ts'
import {messageOf} from '../../../base/errors.ts'
import {METADATA_GROUP} from '../../../base/ids.ts'
import type {Host, ReplicaFeed} from '../host.ts'
import type {Model} from '../model.ts'
import type {Dispatch} from '../reduce.ts'
import type {ReplicaView} from './view.ts'

interface Context {
  model(): Model
  dispatch: Dispatch
  /** Undefined if the supervisor is not running. */
  snapshot(): Promise<ClusterSnapshot | undefined>
}

/** Fills the pane from the nodes' files. */
export class ReplicaReader {
  readonly #host: Host
  readonly #context: Context
  #open: {source: string; feed: ReplicaFeed} | undefined
  #isReading = false

  constructor(host: Host, context: Context) {
    this.#host = host
    this.#context = context
  }

  /** The nodes are asked first, so that their commit indexes are only a moment older than the files. */
  async readLogs(): Promise<void> {
    const {model, dispatch} = this.#context
    const {group, snapshot: known} = model()
    const feed = this.#feed()
    if (!known || !feed?.isDue() || this.#isReading) return
    this.#isReading = true
    try {
      const logs = await feed.read((await this.#context.snapshot()) ?? allStopped(known))
      if (logs) dispatch({what: 'replicas', group, logs, entry: await this.#entry(feed)})
    } catch (error) {
      dispatch({what: 'replicas', group, whyNot: messageOf(error)})
    } finally {
      this.#isReading = false
    }
  }

  async readEntry(): Promise<void> {
    const {group} = this.#context.model()
    const feed = this.#feed()
    const entry = feed && (await this.#entry(feed))
    if (entry) this.#context.dispatch({what: 'replicas', group, entry})
  }

  close(): void {
    this.#open?.feed.close()
  }

  async #entry(feed: ReplicaFeed): Promise<ReplicaView['entry']> {
    const {
      replicas: {cursor: index},
      focus,
      selected: node,
      snapshot,
    } = this.#context.model()
    const view = snapshot?.nodes.find(({id}) => id === node)
    if (index === undefined || focus !== 'replicas' || !view) return undefined
    // The node may be deleting the file.
    const entry = await feed.entry(view, index).catch(() => undefined)
    return entry && {...entry, node, index}
  }

  #feed(): ReplicaFeed | undefined {
    const {group, snapshot} = this.#context.model()
    const source = `${snapshot?.clusterId} ${group}`
    if (snapshot && this.#open?.source !== source) {
      this.close()
      this.#open = {source, feed: this.#host.replicaFeed(group === METADATA_GROUP ? snapshot.group : group)}
    }
    return this.#open?.feed
  }
}

function allStopped(snapshot: ClusterSnapshot): ClusterSnapshot {
  return {
    ...snapshot,
    nodes: snapshot.nodes.map(node => ({...node, state: 'stopped', pid: undefined, live: undefined})),
  }
}
