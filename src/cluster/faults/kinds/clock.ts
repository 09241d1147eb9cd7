import * as z from 'zod/mini'
import type {Selector} from '../../../base/contracts/action.ts'
import {CLOCK_RATES} from '../../../base/contracts/inside.ts'
import {duration, durationFlag, selectorFlags} from '../arguments.ts'
import type {ActionDefinition, FaultType} from '../definition.ts'
import {integer, MS_MAX, maybeMs, who} from '../fields.ts'

/**
 * Of a random jump. It or its heal sets the clock back, and timers on the wall clock, such as those of Kafka's quorum,
 * then stand still for as long. No broker promises to recover in time from a large one.
 */
const SHIFT_MS_MAX = 5_000

const RATE_RANGE = `must be between ${CLOCK_RATES.min} and ${CLOCK_RATES.max}`

/** Moves the wall clock of running nodes, or changes the speed of their clocks. */
export interface ClockAction {
  do: 'clock'
  who: Selector
  /** The jump of the wall clock. Monotonic clocks do not jump. */
  byMs: number
  /** The speed of all clocks of a node, and so of its timers: 2 is twice as fast. */
  rate?: number
  forMs?: number
}

export const clock: ActionDefinition<ClockAction> & FaultType<ClockAction, 'clock'> = {
  name: 'clock',
  summary: 'shift the wall clock by up to 5 s',
  needs: ['clock'],
  effect: 'degraded',
  simulated: ['clock-jump'],
  isPromised: () => true,
  fields: {
    who,
    byMs: integer(-MS_MAX, MS_MAX),
    rate: z.optional(
      z.number('must be a number').check(z.gte(CLOCK_RATES.min, RATE_RANGE), z.lte(CLOCK_RATES.max, RATE_RANGE)),
    ),
    forMs: maybeMs,
  },
  command: ({who, byMs, rate, forMs}) => [
    'clock',
    selectorFlags(who),
    (byMs !== 0 || !rate) && `--by=${duration(byMs)}`,
    rate !== undefined && `--rate=${rate}`,
    durationFlag('for', forMs),
  ],
  presets: () => [{name: 'clock jump', action: {do: 'clock', byMs: 60_000}}],
  next: () => ['chronik fault ls', 'chronik heal'],
  draw: ({random}) => ({do: 'clock', byMs: random.below(2 * SHIFT_MS_MAX) - SHIFT_MS_MAX}),
}
