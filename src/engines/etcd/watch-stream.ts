import {setImmediate as nextTurn} from 'node:timers/promises'
import type {ProgressNotice, WatchEvent, WatchRequest} from '../api.ts'
import {GrpcStream} from './grpc-stream.ts'
import type {Endpoint} from './http.ts'
import {createRequest, progressRequest, responseOf, type WatchResponse} from './watch-messages.ts'

const WINDOW_BYTES = {usual: 1 << 20, slow: 1 << 14}

interface Watch {
  id: number
  events: WatchEvent[]
  notices: ProgressNotice[]
  isCreated: boolean
  /** It was added after a request for progress, so a notice for the whole stream may not apply to it. */
  isLate: boolean
  /** The revision of the compaction that has ended it. */
  oldest?: number
}

/** The watches of one gRPC stream. A response has all events of its revisions. */
export class WatchStream {
  /** Resolves when the node has accepted the first watch. */
  readonly opened: Promise<void>
  readonly #grpc: GrpcStream
  readonly #watches = new Map<string, Watch>()
  #onCreated = (): void => undefined
  #lastId = 0
  #hasAskedForProgress = false
  #end: {error: unknown} | undefined

  constructor(node: Endpoint, first: WatchRequest, token?: string) {
    let onEnd: (error: unknown) => void
    this.opened = new Promise((resolve, reject) => {
      this.#onCreated = resolve
      onEnd = reject
    })
    this.#grpc = new GrpcStream(node, '/etcdserverpb.Watch/Watch', {
      token,
      windowBytes: first.isSlow ? WINDOW_BYTES.slow : WINDOW_BYTES.usual,
      onMessage: message => this.#receive(responseOf(message)),
      onEnd: error => {
        this.#end ??= {error}
        onEnd(error)
      },
    })
    this.#add(first)
  }

  /** What has arrived for a watch, which is added if it is new. After its last event, why it has ended. */
  async take(request: WatchRequest): Promise<{events: WatchEvent[]; notices?: ProgressNotice[]} | {oldest: number}> {
    const watch = this.#watches.get(request.watcher) ?? this.#add(request)
    if (request.progress === 'now') {
      this.#hasAskedForProgress = true
      this.#grpc.send(progressRequest())
    }
    this.#grpc.resume()
    if (request.isSlow) await nextTurn().then(() => this.#grpc.pause())
    const [events, notices] = [watch.events.splice(0), watch.notices.splice(0)]
    if (notices.length > 0) return {events, notices}
    if (events.length > 0) return {events}
    if (watch.oldest !== undefined) {
      this.#watches.delete(request.watcher)
      return {oldest: watch.oldest}
    }
    if (this.#end) throw this.#end.error
    return {events}
  }

  get isEmpty(): boolean {
    return this.#watches.size === 0
  }

  close(): void {
    this.#grpc.close()
  }

  #add(request: WatchRequest): Watch {
    const watch = {id: ++this.#lastId, events: [], notices: [], isCreated: false, isLate: this.#hasAskedForProgress}
    this.#watches.set(request.watcher, watch)
    this.#grpc.send(createRequest(watch.id, request))
    return watch
  }

  #receive(response: WatchResponse): void {
    if (response.is === 'cancelled') throw new Error(`the watch was cancelled: ${reasonOf(response.reason)}`)
    for (const watch of this.#watches.values()) {
      const isAddressed = response.id === undefined ? watch.isCreated && !watch.isLate : response.id === watch.id
      if (!isAddressed || watch.oldest !== undefined) continue
      if (response.is === 'compacted') watch.oldest = response.oldest
      else if (response.is === 'events') watch.events = watch.events.concat(response.events)
      else if (response.is === 'progress')
        watch.notices.push({revision: response.revision, afterEvents: watch.events.length})
      else {
        watch.isCreated = true
        this.#onCreated()
      }
    }
  }
}

/** Root may watch any key. Early releases of 3.5 give this reason for every problem with a token. */
function reasonOf(reason: string): string {
  return reason.includes('permission denied') ? 'invalid auth token' : reason
}
