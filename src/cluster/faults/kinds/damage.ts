import * as z from 'zod/mini'
import type {Selector} from '../../../base/contracts/action.ts'
import {DAMAGES, type Damaged, type DamageKind, type DamageTarget} from '../../../base/contracts/damage.ts'
import type {NodeId} from '../../../base/ids.ts'
import {shellWord} from '../../../base/shell-word.ts'
import {selectorFlags} from '../arguments.ts'
import type {ActionDefinition, FaultType} from '../definition.ts'
import {integer, maybeText, who} from '../fields.ts'

/** Damages files of nodes that do not run. */
export interface DamageAction extends Omit<DamageTarget, 'group'> {
  do: 'damage'
  how: DamageKind
  who: Selector
}

export const damage: ActionDefinition<DamageAction> = {
  name: 'damage',
  changesFiles: true,
  fields: {how: z.enum(DAMAGES), who, path: maybeText, byte: z.optional(integer(0))},
  command: ({byte, how, path, who}) => [
    `disk ${how}`,
    selectorFlags(who),
    path !== undefined && `--path ${JSON.stringify(path)}`,
    byte !== undefined && `--byte ${byte}`,
  ],
  presets: () =>
    DAMAGES.map(how => ({name: `damage: ${how}`, target: 'down', needs: ['damage'], action: {do: 'damage', how}})),
  next: (_, facts) => facts.flatMap(f => (f.fact === 'damaged' ? inspectCommands(f.node, f.damage) : [])),
}

/** For a torn file, the record that was cut is the interesting place. */
function inspectCommands(node: NodeId, {how, file, at, hit}: Damaged): string[] {
  const start = `chronik start ${node}`
  if (how === 'drop-file') return [start]
  // Only the segments of the embedded broker and of Kafka have a dump in hex.
  if (!/\/(wal_\d+_\d+|\d{20})\.log$/.test(file)) return [`chronik wal verify ${node}`, start]
  return [`chronik wal dump ${shellWord(file)} --at ${how === 'tear' ? (hit?.at ?? 0) : at} --hex`, start]
}

// These two are steps of a schedule, not actions: they cannot be undone, so they need a temporary cluster.

export const wipe: FaultType<{do: 'wipe'}, 'wipe'> = {
  name: 'wipe',
  summary: 'kill a node and erase its disk (explore only)',
  needs: ['peers'],
  effect: 'data-loss',
  draw: () => ({do: 'wipe'}),
}

export const corrupt: FaultType<{do: 'corrupt'}, 'corrupt'> = {
  name: 'corrupt',
  summary: 'kill a node and flip a bit in its files (explore only)',
  needs: ['damage', 'peers'],
  simulated: ['flip'],
  effect: 'data-loss',
  isPromised: ({isReplicated}) => isReplicated,
  draw: () => ({do: 'corrupt'}),
}
