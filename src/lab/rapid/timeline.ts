// The leaders and faults that led to a failure under rapid faults.
import type {Evidence} from '../../checks/evidence.ts'
import type {Verdict, VerdictLine} from '../../checks/verdict.ts'
import type {Leadership} from './leader-watch.ts'

/** A write is decided by the next few leaders, so the lines end there even if its loss was seen much later. */
const LEADERS_AFTER = 3
const LINES_MAX = 16

interface Entry {
  atMs: number
  text: string
  isLeader?: boolean
}

type Requests = Pick<Evidence, 'calls' | 'history'>

export class Timeline {
  readonly #faults: Entry[] = []
  readonly #leaderships: readonly Leadership[]
  readonly #now: () => number

  /** `leaderships` goes on growing. */
  constructor(leaderships: readonly Leadership[], now: () => number) {
    this.#leaderships = leaderships
    this.#now = now
  }

  add(fault: string): void {
    this.#faults.push({atMs: this.#now(), text: fault})
  }

  /** What happened around the requests that a verdict cites. Without any, these are the last events. */
  linesFor(verdict: Pick<Verdict, 'calls' | 'cites'>, requests: Requests): VerdictLine[] {
    const leaders = this.#leaderships.map(({atMs, node, term}) => ({
      atMs,
      text: term === undefined ? `n${node} leads` : `n${node} leads term ${term}`,
      isLeader: true,
    }))
    const entries = [...leaders, ...this.#faults].sort((a, b) => a.atMs - b.atMs)
    const period = periodOf(verdict, requests)
    const shown = period ? around(entries, period) : entries.slice(-LINES_MAX)
    if (!shown.some(entry => !entry.isLeader)) return []
    return shown.map(({atMs, text}, at) => ({
      label: at === 0 ? 'faults' : '',
      text: `${(atMs / 1_000).toFixed(3)} s  ${text}`,
      context: true,
    }))
  }
}

interface Period {
  fromMs: number
  toMs: number
}

/** From the invocation of the first cited request to the end of the last. */
function periodOf({calls = [], cites}: Pick<Verdict, 'calls' | 'cites'>, requests: Requests): Period | undefined {
  const numbers = new Set(calls.map(call => call.number))
  const cited = [
    ...requests.calls.filter(call => numbers.has(call.number)),
    ...cites.flatMap(cite => (cite.kind === 'operation' ? (requests.history[cite.operation - 1] ?? []) : [])),
  ]
  if (cited.length === 0) return undefined
  const fromMs = Math.min(...cited.map(({invokedAtMs}) => invokedAtMs))
  // A single request is a write that is missing, so what followed it matters.
  const ends = cited.length === 1 ? [Infinity] : cited.map(({endedAtMs = Infinity}) => endedAtMs)
  return {fromMs, toMs: Math.max(...ends)}
}

/** Begins with the predecessor of the leader at `fromMs`, because its log is the one that may differ. */
function around(entries: readonly Entry[], {fromMs, toMs}: Period): Entry[] {
  const leadersBefore = entries.filter(({atMs, isLeader}) => isLeader && atMs <= fromMs)
  const leadersAfter = entries.filter(({atMs, isLeader}) => isLeader && atMs > fromMs)
  const firstMs = leadersBefore.slice(-2)[0]?.atMs ?? 0
  // A leader is seen only some time after its election, so the next one is included.
  const last = leadersAfter.slice(0, LEADERS_AFTER).find((leader, at) => leader.atMs > toMs || at === LEADERS_AFTER - 1)
  const inPeriod = entries.filter(({atMs}) => atMs >= firstMs && atMs <= (last?.atMs ?? toMs))
  // If there are too many, the faults that are furthest from the first request are left out.
  const leaders = inPeriod.filter(({isLeader}) => isLeader)
  const nearest = inPeriod
    .filter(({isLeader}) => !isLeader)
    .sort((a, b) => Math.abs(a.atMs - fromMs) - Math.abs(b.atMs - fromMs))
    .slice(0, LINES_MAX - leaders.length)
  return inPeriod.filter(entry => entry.isLeader || nearest.includes(entry))
}
