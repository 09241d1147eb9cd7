import {existsSync, readFileSync} from 'node:fs'
import {join} from 'node:path'
import type {AppEvidence} from '../../app/checks/evidence.ts'
import {cut} from '../text.ts'
import type {TimelineData} from './data.ts'

const APP_FILE = 'app.json'
const POINTS_MAX = 4_000
const BINS = 240

/** The timeline lanes of a service under test; empty without one. */
export function appLanes(
  dir: string,
  toMs: number,
): Pick<TimelineData, 'instances' | 'faults' | 'sends' | 'acknowledged'> | undefined {
  const path = join(dir, APP_FILE)
  if (!existsSync(path)) return undefined
  const seen = JSON.parse(readFileSync(path, 'utf8')) as AppEvidence
  const numbers = [...new Set(seen.lives.map(l => l.instance))].sort((a, b) => a - b)
  return {
    instances: numbers.map(number => ({number, bars: barsOf(number, seen, toMs)})),
    faults: faultsOf(seen, toMs),
    ...flowOf(seen, toMs),
  }
}

type Bar = NonNullable<TimelineData['instances']>[number]['bars'][number]

/** A bar for each partition assignment of each incarnation, for its pauses, and for an unrequested exit. */
function barsOf(number: number, seen: AppEvidence, toMs: number): Bar[] {
  return seen.lives
    .filter(l => l.instance === number)
    .flatMap((incarnation, n, incarnations) => {
      const endMs = incarnation.endedAtMs ?? Number.POSITIVE_INFINITY
      const isOfIncarnation = (atMs: number): boolean => atMs >= incarnation.beganAtMs && atMs < endMs
      const changes = [
        {atMs: incarnation.beganAtMs, role: 'starting', words: 'starting'},
        ...seen.assignments
          .filter(a => a.instance === number && isOfIncarnation(a.atMs))
          .map(a => ({atMs: a.atMs, role: 'follower', words: `reads ${a.partitions.join(' ') || 'nothing'}`})),
        ...seen.faults
          .filter(f => f.instance === number && isOfIncarnation(f.atMs) && f.isPause)
          .map(f => ({atMs: f.atMs, role: f.isEnd ? 'starting' : 'paused', words: f.isEnd ? 'goes on' : 'PAUSED'})),
      ].sort((a, b) => a.atMs - b.atMs)
      const next = incarnations[n + 1]?.beganAtMs ?? Number.POSITIVE_INFINITY
      if (incarnation.alone) changes.push({atMs: endMs, role: 'down', words: `ENDED: ${incarnation.alone.how}`})
      return changes.map(({atMs, role, words}, i) => {
        const end = changes[i + 1]?.atMs ?? (incarnation.alone ? next : endMs)
        return {from: Math.round(atMs), to: Number.isFinite(end) ? Math.round(end) : toMs, role, words: cut(words)}
      })
    })
}

/** Faults of the service or its network. Broker faults come from the cluster's journal. */
function faultsOf({faults}: AppEvidence, toMs: number): TimelineData['faults'] {
  return faults.flatMap((fault, i) => {
    if (fault.isEnd || fault.onBroker) return []
    const end = faults.slice(i + 1).find(f => f.isEnd && f.instance === fault.instance)
    const to = end ? Math.round(end.atMs) : toMs
    return [{from: Math.round(fault.atMs), to, text: cut(fault.text), nodes: [], landed: true}]
  })
}

/** Outputs per second, and the latency of each input. */
function flowOf(seen: AppEvidence, toMs: number): Pick<TimelineData, 'sends' | 'acknowledged'> {
  const everyMs = Math.max(20, Math.ceil(toMs / BINS / 10) * 10)
  const counts = new Array<number>(Math.ceil(toMs / everyMs)).fill(0)
  const first = new Map<number, number>()
  for (const {number, atMs} of seen.outputs) {
    if (!first.has(number)) first.set(number, atMs)
    const bin = Math.floor(atMs / everyMs)
    if (bin >= 0 && bin < counts.length) counts[bin]++
  }
  // An input that is filtered or aggregated has no output of its own.
  const inputs = seen.inputs.filter(input => seen.baseline?.yields[input.kind].length !== 0)
  const every = Math.max(1, Math.ceil(inputs.length / POINTS_MAX))
  const shown = inputs.filter((input, i) => i % every === 0 || !first.has(input.number))
  const tookMs = shown.map(({number, sentAtMs}) => {
    const atMs = first.get(number)
    return atMs === undefined ? -1 : Math.max(0, Math.round(atMs - sentAtMs))
  })
  return {
    acknowledged: {everyMs, counts},
    sends: {
      at: shown.map(i => Math.round(i.sentAtMs)),
      took: tookMs,
      end: tookMs.map(ms => (ms < 0 ? 2 : 0)),
      total: inputs.length,
    },
  }
}
