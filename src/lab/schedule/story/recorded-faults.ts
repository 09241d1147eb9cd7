// The faults of a story in a run without incidents, from the run's evidence.
import type {StoryEvent} from '../../../base/contracts/raft-story.ts'
import type {Evidence, FaultRecord} from '../../../checks/evidence.ts'
import {nodeWords} from '../../../checks/words.ts'

/** The most important first: those in force at `decisiveMs`, those between the events, and the last one before. */
export function recordedFaults(
  {faults, starts}: Pick<Evidence, 'faults' | 'starts'>,
  events: readonly StoryEvent[],
  decisiveMs: number,
): StoryEvent[] {
  const times = events.map(({atMs}) => atMs)
  const landed = faults.filter(fault => fault.landed)
  const restartsOf = ({ended = []}: FaultRecord): Evidence['starts'] =>
    starts.filter(({previous}) => ended.includes(previous))
  const endOf = (fault: FaultRecord): number => {
    const restarts = restartsOf(fault).map(({orderedAtMs}) => orderedAtMs)
    const isBack = fault.ended !== undefined && restarts.length > 0 && restarts.length >= fault.ended.length
    return isBack
      ? Math.max(...restarts)
      : (fault.healedAtMs ?? fault.restoredAtMs ?? fault.atMs + (fault.forMs ?? Infinity))
  }
  const before = landed.filter(({atMs}) => atMs <= decisiveMs).toReversed()
  const between = landed.filter(({atMs}) => Math.min(...times) <= atMs && atMs <= Math.max(...times))
  const chosen = [...before.filter(fault => endOf(fault) > decisiveMs), ...before.slice(0, 1), ...between]
  return [...new Set(chosen)].map(fault => {
    const until = Number.isFinite(endOf(fault)) ? `, until ${(endOf(fault) / 1_000).toFixed(3)} s` : ''
    return {atMs: fault.atMs, source: 'fault', text: `${fault.what} ${nodeWords(fault.nodes)}`.trim() + until}
  })
}
