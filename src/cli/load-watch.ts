import {formatCount, formatDuration} from '../base/units.ts'
import type {JournalEvent} from '../contracts/journal.ts'
import type {SupervisorClient} from '../supervisor/client.ts'
import type {Checkpoint, CountedLoad} from '../workload/continuous/counted-load.ts'

const NAMED_MAX = 3
const SILENT_MS = 5_000

interface Watched {
  moment: Checkpoint
  /** Nodes that were harmed: faults that come before writes go on again count as one. */
  nodes: Set<number | undefined>
  /** Monotonic ms since which nothing was looked for. */
  sinceMs: number
  searching: boolean
  /** `leader n3 killed` */
  after: string
  /** `kill`: before the kill. */
  what: string
}

/** After each fault: how long writes were blocked, and whether all that had been acknowledged is there. */
export class Watch {
  readonly #load: CountedLoad
  readonly #client: SupervisorClient
  #open: Watched | undefined

  constructor(load: CountedLoad, client: SupervisorClient) {
    this.#load = load
    this.#client = client
  }

  seen(event: JournalEvent): void {
    if (event.kind === 'fault') {
      if (this.#open) {
        this.#open.nodes.add(event.node)
        this.#open.after = `${this.#open.nodes.size} nodes down`
        this.#open.what = 'faults'
      } else
        this.#open = {
          moment: this.#load.moment(),
          nodes: new Set([event.node]),
          sinceMs: performance.now(),
          searching: false,
          after: faultWords(event),
          what: verbOf(event),
        }
    }
    if (event.kind === 'proven' && this.#open?.nodes.has(event.node)) {
      this.#open.moment.inForce(performance.now())
      this.#open.sinceMs = performance.now()
    }
  }

  look(): void {
    const w = this.#open
    if (!w) return
    const {stoodMs} = w.moment
    if (stoodMs === undefined) {
      if (performance.now() - w.sinceMs > SILENT_MS && !w.searching) this.#search(w)
      return
    }
    this.#open = undefined
    this.#load.forget(w.moment)
    this.#say(`every partition written again: writes blocked ${formatDuration(stoodMs)}`, {
      stoodMs: Math.round(stoodMs),
      after: w.after,
    })
    this.#load
      .readBack(w.moment)
      .then(lost => this.#account(w, lost))
      .catch(() => undefined)
  }

  /**
   * A partition that is not written again may have lost what its writer goes on from. What is missing is said; what is
   * there is read again when writes go on, for only then has a quorum spoken.
   */
  #search(w: Watched): void {
    w.searching = true
    this.#load
      .readBack(w.moment)
      .then(lost => {
        if (lost.length === 0 || this.#open !== w) return
        this.#open = undefined
        this.#load.forget(w.moment)
        this.#account(w, lost)
      })
      .catch(() => undefined)
      .finally(() => {
        w.searching = false
        w.sinceMs = performance.now()
      })
  }

  #account({moment, after, what}: Watched, lost: readonly string[]): void {
    const acked = formatCount(moment.acked)
    const {open} = this.#load.figures()
    const still = open > 0 ? ` (${formatCount(open)} still open: not yet answered)` : ''
    const deleted = this.#load.deletedSince(moment)
    const all = deleted === 0 ? `all ${acked}` : `${formatCount(moment.acked - deleted)} of ${acked}`
    const gone = deleted === 0 ? '' : ', the others were deleted since'
    const named = lost.slice(0, NAMED_MAX).join(', ') + (lost.length > NAMED_MAX ? ', …' : '')
    this.#say(
      lost.length === 0
        ? `${all} writes acknowledged before the ${what} read back${gone}${still}`
        : `${formatCount(lost.length)} of ${acked} writes acknowledged before the ${what} are MISSING: ${named}`,
      {acked: moment.acked, missing: lost.length, open, after},
    )
  }

  #say(text: string, data: Record<string, unknown>): void {
    this.#client.report('load', text, {pid: process.pid, ...data}).catch(() => undefined)
  }
}

function verbOf(event: JournalEvent): string {
  return typeof event.data?.action === 'string' ? event.data.action : 'fault'
}

/** `leader n3 killed`, `n1 paused`: the fault in short. */
function faultWords(event: JournalEvent): string {
  const past = {kill: 'killed', stop: 'stopped', pause: 'paused', partition: 'cut off'}[verbOf(event)] ?? verbOf(event)
  const was = event.data?.was === 'leader' ? 'leader ' : ''
  return event.node === undefined ? past : `${was}n${event.node} ${past}`
}
