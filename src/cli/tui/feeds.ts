import type {Feed, Host} from './host.ts'
import type {Model} from './model.ts'
import type {Dispatch} from './reduce.ts'

/** Fills the WAL and log panes from files, which needs no supervisor. */
export class Feeds {
  readonly #host: Host
  readonly #dispatch: Dispatch
  readonly #open = new Map<'wal' | 'log', {source: string; feed: Feed}>()

  constructor(host: Host, dispatch: Dispatch) {
    this.#host = host
    this.#dispatch = dispatch
  }

  read({group, selected, snapshot, tour}: Model, showsWal: boolean): void {
    // If another cluster takes over the directory, its files are read from the start.
    const cluster = snapshot?.clusterId
    // A task of the tour reads the votes from the rows of the WAL pane.
    this.#fill('wal', `${cluster} ${group}`, () => this.#host.walFeed(group), showsWal || tour !== undefined)
    this.#fill('log', `${cluster} ${selected}`, () => this.#host.logFeed(selected), true)
  }

  #fill(pane: 'wal' | 'log', source: string, open: () => Feed, isShown: boolean): void {
    const before = this.#open.get(pane)
    const feed = before?.source === source ? before.feed : open()
    this.#open.set(pane, {source, feed})
    const anew = feed !== before?.feed
    const rows = feed(isShown)
    if (anew || rows.length > 0) this.#dispatch({what: 'rows', pane, rows, anew})
  }
}
