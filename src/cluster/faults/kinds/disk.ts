import * as z from 'zod/mini'
import type {Selector} from '../../../base/contracts/action.ts'
import type {DiskFaults} from '../../../base/contracts/inside.ts'
import {oneOf} from '../../../base/random.ts'
import {shellWord} from '../../../base/shell-word.ts'
import {durationFlag, selectorFlags} from '../arguments.ts'
import type {ActionDefinition, DrawContext, FaultType} from '../definition.ts'
import {integer, maybeFlag, maybeMs, maybeText, who} from '../fields.ts'

const SYNC_DELAY_MS_MAX = 300

/** Makes the disk of running nodes full, failing or slow, or holds its calls. */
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
      writeDelayMs: maybeMs,
      hold: z.optional(z.enum(['write', 'sync'])),
      holdsSyncs: maybeFlag,
      file: maybeText,
    }),
    forMs: maybeMs,
  },
  command({who, trouble, forMs}) {
    const [verb, ...flags] = commandOf(trouble)
    const file = trouble.file && `--file ${shellWord(trouble.file)}`
    return [`disk ${verb}`, selectorFlags(who), ...flags, file, durationFlag('for', forMs)]
  },
  presets: ({has}) => [
    {name: 'disk full', action: {do: 'disk', trouble: {roomBytes: 0}}},
    {name: 'disk slow', action: {do: 'disk', trouble: {syncDelayMs: 200}}},
    {name: 'disk error', action: {do: 'disk', trouble: {eio: {on: 'sync', times: 1}}}},
    // Only intercepted calls can be held.
    ...(has('simulated-disk') ? [] : [{name: 'disk hold', action: {do: 'disk', trouble: {hold: 'sync'}}} as const]),
  ],
  next: () => ['chronik fault ls', 'chronik heal'],
  draw: context => ({
    do: 'disk',
    trouble: context.has('simulated-disk') ? drawTrouble(context) : drawExternalTrouble(context),
  }),
}

function commandOf(faults: DiskFaults): Array<string | false | undefined> {
  const {eio, hold, holdsSyncs, syncDelayMs, writeDelayMs} = faults
  if (holdsSyncs) return ['hold', '--every-sync']
  if (eio) return ['eio', `--on ${eio.on}`, eio.times === 1 && '--once']
  if (hold) return ['hold', `--on ${hold}`]
  if (syncDelayMs !== undefined) return ['slow', durationFlag('by', syncDelayMs)]
  return writeDelayMs === undefined ? ['full'] : ['slow', '--on write', durationFlag('by', writeDelayMs)]
}

/** An external broker may exit on a full disk, too. */
function drawExternalTrouble({allowsExit, allowsReboot, random}: DrawContext): DiskFaults {
  const delayMs = 1 + random.below(SYNC_DELAY_MS_MAX)
  const choices: DiskFaults[] = [{syncDelayMs: delayMs}, {writeDelayMs: delayMs}]
  if (allowsExit) choices.push({roomBytes: 0}, {eio: {on: 'write', times: 1}})
  if (allowsExit && allowsReboot) choices.push({eio: {on: 'sync', times: 1}}, {eio: {on: 'sync'}})
  return oneOf(random, choices)
}

function drawTrouble({allowsExit, random}: DrawContext): DiskFaults {
  if (allowsExit && random.below(5) === 0) return {eio: {on: oneOf(random, ['write', 'sync'] as const), times: 1}}
  return random.below(2) === 0 ? {roomBytes: 0} : {syncDelayMs: 1 + random.below(SYNC_DELAY_MS_MAX)}
}
