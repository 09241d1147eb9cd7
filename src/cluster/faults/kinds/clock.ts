import type {Selector} from '../../../base/contracts/action.ts'
import {duration, durationFlag, selectorFlags} from '../arguments.ts'
import type {ActionDefinition, FaultType} from '../definition.ts'
import {integer, MS_MAX, maybeMs, who} from '../fields.ts'

const SHIFT_MS_MAX = 7_200_000

/** Moves the wall clock of running nodes; their monotonic clock stays. */
export interface ClockAction {
  do: 'clock'
  who: Selector
  byMs: number
  forMs?: number
}

export const clock: ActionDefinition<ClockAction> & FaultType<ClockAction, 'clock'> = {
  name: 'clock',
  summary: 'shift the wall clock by up to two hours',
  needs: ['clock'],
  effect: 'degraded',
  simulated: ['clock-jump'],
  isPromised: () => true,
  fields: {who, byMs: integer(-MS_MAX, MS_MAX), forMs: maybeMs},
  command: ({who, byMs, forMs}) => ['clock', selectorFlags(who), `--by=${duration(byMs)}`, durationFlag('for', forMs)],
  presets: () => [{name: 'clock jump', action: {do: 'clock', byMs: 60_000}}],
  next: () => ['chronik fault ls', 'chronik heal'],
  draw: ({random}) => ({do: 'clock', byMs: random.below(2 * SHIFT_MS_MAX) - SHIFT_MS_MAX}),
}
