import * as z from 'zod/mini'
import {oneOf} from '../../base/random.ts'
import type {Selector} from '../../contracts/action.ts'
import type {DiskFaults} from '../../contracts/inside.ts'
import {durationFlag, selectorFlags} from '../arguments.ts'
import type {ActionDefinition, DrawContext, FaultType} from '../definition.ts'
import {integer, maybeMs, who} from '../fields.ts'

const SYNC_DELAY_MS_MAX = 300

/** Makes the disk of running nodes full, failing or slow. */
export interface DiskAction {
  do: 'disk'
  who: Selector
  trouble: DiskFaults
  forMs?: number
}

export const disk: ActionDefinition<DiskAction> & FaultType<DiskAction, 'disk'> = {
  name: 'disk',
  summary: 'make the disk full or slow; in explore, also fail a write or an fsync',
  needs: ['disk'],
  effect: 'degraded',
  simulated: ['disk-full', 'disk-stall', 'disk-error'],
  isPromised: () => true,
  fields: {
    who,
    trouble: z.strictObject({
      roomBytes: z.optional(integer(0)),
      eio: z.optional(
        z.strictObject({on: z.enum(['read', 'write', 'sync']), times: z.optional(integer(1, 1_000_000))}),
      ),
      syncDelayMs: maybeMs,
    }),
    forMs: maybeMs,
  },
  command: ({who, trouble: {eio, syncDelayMs}, forMs}) => [
    `disk ${eio ? 'eio' : syncDelayMs === undefined ? 'full' : 'slow'}`,
    selectorFlags(who),
    eio ? `--on ${eio.on}` : durationFlag('by', syncDelayMs),
    eio?.times === 1 && '--once',
    durationFlag('for', forMs),
  ],
  next: () => ['chronik fault ls', 'chronik heal'],
  draw: context => ({do: 'disk', trouble: drawTrouble(context)}),
}

function drawTrouble({allowsExit, random}: DrawContext): DiskFaults {
  if (allowsExit && random.below(5) === 0) return {eio: {on: oneOf(random, ['write', 'sync'] as const), times: 1}}
  return random.below(2) === 0 ? {roomBytes: 0} : {syncDelayMs: 1 + random.below(SYNC_DELAY_MS_MAX)}
}
