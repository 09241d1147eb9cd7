// Estimates how long the required work that is left will take.

import type {SearchState} from '../search-state.ts'
import type {Timings} from './budget.ts'

/** The first states of a kind do work that later ones share, so an average needs this share of them. */
const TIMED_SHARE_MIN = 0.2
/** The checks that follow the trace of an event or a workload, besides those of new sites. */
const CHECKS_PER_TRACE = 4

/** `isReliable`: every workload is traced, and each kind of state that is left has been timed. */
export function timeLeft(search: SearchState): {ms: number; isReliable: boolean} {
  const {budget, ledger, timingsOf, workers} = search
  const left = new Map<Timings, number>()
  let ms = 0
  let isTraced = true
  for (const [key, kind] of ledger.unfinished()) {
    const timings = timingsOf.get(key)
    const isScript = kind === 'trace' || kind === 'event'
    ms += isScript ? budget.traces.averageMs + CHECKS_PER_TRACE * budget.checks.averageMs : search.stateMs(key)
    if (timings) left.set(timings, (left.get(timings) ?? 0) + 1)
    isTraced &&= kind !== 'trace'
  }
  const isTimed = [...left].every(([{count}, waiting]) => count >= TIMED_SHARE_MIN * (count + waiting))
  return {ms: ms / workers, isReliable: isTraced && isTimed}
}
