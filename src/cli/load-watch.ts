import type {JournalEvent} from '../base/contracts/journal.ts'
import {formatCount, formatDuration} from '../base/units.ts'
import type {SupervisorClient} from '../cluster/supervisor/client.ts'
import type {Checkpoint, CountedLoad} from '../workloads/continuous/counted-load.ts'

const NAMED_MAX = 3
const SILENT_MS = 5_000

interface FaultWindow {
  moment: Checkpoint
  /** The affected nodes. Faults that occur before writes resume count as one. */
  nodes: Set<number | undefined>
  /** The monotonic time of the fault, or of the last search for lost records. */
  sinceMs: number
  searching: boolean
  /** `leader n3 killed` */
  after: string
  /** The action's name, as in "before the kill". */
  what: string
}

/** After each fault, reports how long writes were blocked and whether any acknowledged write is missing. */
export class FaultImpactReporter {
  readonly #load: CountedLoad
  readonly #client: SupervisorClient
  #open: FaultWindow | undefined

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
          after: faultLabel(event),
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
    this.#report(`every partition written again: writes blocked ${formatDuration(stoodMs)}`, {
      stoodMs: Math.round(stoodMs),
      after: w.after,
    })
    this.#load
      .readBack(w.moment)
      .then(lost => this.#reportLoss(w, lost))
      .catch(() => undefined)
  }

  /**
   * Writes may stay blocked because the partition lost the producer's last records, so missing ones are reported now.
   * If none is missing, they are read again once writes resume, because only that shows that a quorum has them.
   */
  #search(w: FaultWindow): void {
    w.searching = true
    this.#load
      .readBack(w.moment)
      .then(lost => {
        if (lost.length === 0 || this.#open !== w) return
        this.#open = undefined
        this.#load.forget(w.moment)
        this.#reportLoss(w, lost)
      })
      .catch(() => undefined)
      .finally(() => {
        w.searching = false
        w.sinceMs = performance.now()
      })
  }

  #reportLoss({moment, after, what}: FaultWindow, lost: readonly string[]): void {
    const acked = formatCount(moment.acked)
    const {open} = this.#load.figures()
    const still = open > 0 ? ` (${formatCount(open)} still open: no response yet)` : ''
    const deleted = this.#load.deletedSince(moment)
    const all = deleted === 0 ? `all ${acked}` : `${formatCount(moment.acked - deleted)} of ${acked}`
    const gone = deleted === 0 ? '' : ', the others were deleted since'
    const named = lost.slice(0, NAMED_MAX).join(', ') + (lost.length > NAMED_MAX ? ', …' : '')
    this.#report(
      lost.length === 0
        ? `${all} writes acknowledged before the ${what} read back${gone}${still}`
        : `${formatCount(lost.length)} of ${acked} writes acknowledged before the ${what} are MISSING: ${named}`,
      {acked: moment.acked, missing: lost.length, open, after},
    )
  }

  #report(text: string, data: Record<string, unknown>): void {
    this.#client.report('load', text, {pid: process.pid, ...data}).catch(() => undefined)
  }
}

function verbOf(event: JournalEvent): string {
  return typeof event.data?.action === 'string' ? event.data.action : 'fault'
}

/** `leader n3 killed`, `n1 paused` */
function faultLabel(event: JournalEvent): string {
  const past = {kill: 'killed', stop: 'stopped', pause: 'paused', partition: 'cut off'}[verbOf(event)] ?? verbOf(event)
  const was = event.data?.was === 'leader' ? 'leader ' : ''
  return event.node === undefined ? past : `${was}n${event.node} ${past}`
}
