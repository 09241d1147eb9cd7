import * as z from 'zod/mini'
import type {Selector} from '../../../base/contracts/action.ts'
import {FILE_SYSTEM_MODELS, type FileSystemModel} from '../../../base/contracts/power-loss.ts'
import {oneOf, type Random} from '../../../base/random.ts'
import {shellWord} from '../../../base/shell-word.ts'
import {formatDuration} from '../../../base/units.ts'
import {durationFlag, selectorFlags} from '../arguments.ts'
import type {ActionDefinition, FaultType} from '../definition.ts'
import {integer, matching, maybeFlag, maybeMs, maybeText, who} from '../fields.ts'

/**
 * A kill of the leader returns when another node leads and serves, or `timeoutMs` (30 s) after the request.
 * `powerLoss`: a random part of what was not synced is lost too, drawn by `seed`; with `losesAll` all of it.
 */
export interface KillAction {
  do: 'kill'
  who: Selector
  signal?: string
  powerLoss?: boolean
  seed?: string
  losesAll?: boolean
  /** Absent: ext4 or XFS, as the seed decides. With `losesAll`, the one that undoes more. */
  fileSystem?: FileSystemModel
  /** The same as `fileSystem: 'posix'`. */
  strictNames?: boolean
  forMs?: number
  repeat?: number
  timeoutMs?: number
  /** A crash point: a name from the engine's `crashPoints`, or a file operation such as `before:fsync:*.log:3`. */
  at?: string
  /** Starts the nodes that are down, and kills all of them this long after, whether or not they are ready. */
  afterStartMs?: number
  /** The kill waits until this is true of the node: `hardstate.term>=3`. */
  when?: string
  /** How long `at` and `when` may take, 30 s; without them, how long a `signal` other than SIGKILL may, 10 s. */
  waitMs?: number
}

export const kill: ActionDefinition<KillAction> & FaultType<KillAction, 'kill'> = {
  name: 'kill',
  summary: 'send SIGKILL',
  effect: 'exit',
  isPromised: () => true,
  fields: {
    who,
    signal: z.optional(matching(/^SIG[A-Z0-9]{2,10}$/)),
    powerLoss: maybeFlag,
    losesAll: maybeFlag,
    fileSystem: z.optional(z.enum(FILE_SYSTEM_MODELS)),
    strictNames: maybeFlag,
    seed: z.optional(matching(/^[0-9a-f]{1,16}$/)),
    forMs: maybeMs,
    repeat: z.optional(integer(1, 1_000)),
    at: maybeText,
    afterStartMs: maybeMs,
    when: maybeText,
    waitMs: maybeMs,
    timeoutMs: maybeMs,
  },
  command: action => [
    'kill',
    selectorFlags(action.who),
    action.signal && action.signal !== 'SIGKILL' && `-s ${action.signal}`,
    action.powerLoss && '--power-loss',
    action.seed && `--seed ${action.seed}`,
    action.losesAll && '--lose-all',
    action.fileSystem && `--file-system ${action.fileSystem}`,
    action.strictNames && '--strict-names',
    durationFlag('for', action.forMs),
    action.repeat !== undefined && `--repeat ${action.repeat}`,
    action.at && `--at ${shellWord(action.at)}`,
    action.when && `--when '${action.when}'`,
  ],
  describe({afterStartMs, at, losesAll, powerLoss, signal = 'SIGKILL'}, nodes) {
    if (afterStartMs !== undefined) return `start ${nodes}, and kill them ${formatDuration(afterStartMs)} later`
    if (powerLoss)
      return `cut the power of ${nodes}${at ? ` at ${at}` : ''}, losing ${losesAll ? 'all' : 'some'} unsynced data`
    return at ? `crash ${nodes} at ${at}` : `kill ${nodes} (${signal})`
  },
  presets: ({crashPoints}) => [
    {name: 'kill', action: {do: 'kill'}},
    {name: 'power loss', needs: powerLoss.needs, action: {do: 'kill', powerLoss: true}},
    {
      name: 'crash point',
      needs: crashPoint.needs,
      action: {do: 'kill', at: crashPoints.find(name => name.includes('sync')) ?? crashPoints.at(0) ?? 'after:write'},
    },
  ],
  next: ({repeat = 1}) => (repeat > 1 ? ['chronik status'] : ['chronik hardstate', 'chronik start']),
  draw: () => ({do: 'kill'}),
}

export const crashPoint: FaultType<KillAction, 'crash-point'> = {
  name: 'crash-point',
  summary: 'crash a node at a named point in its code, or at a file operation',
  // A broker without named points needs its file operations intercepted, as for disk faults.
  needs: ['disk'],
  simulated: ['crash-at'],
  effect: 'exit',
  isPromised: () => true,
  draw: ({crashPoints, random}) => ({
    do: 'kill',
    at: crashPoints.length > 0 ? oneOf(random, crashPoints) : drawFilePoint(random),
  }),
}

/** Changes of names and lengths are rare, and would hardly ever be drawn among all operations. */
function drawFilePoint(random: Random): string {
  const when = oneOf(random, ['before', 'after'])
  if (random.below(3) === 0) return `${when}:create,truncate,rename,unlink:*:${1 + random.below(3)}`
  return `${when}:any:*:${1 + random.below(20)}`
}

export const powerLoss: FaultType<KillAction, 'power-loss'> = {
  name: 'power-loss',
  summary: 'kill one node and discard unsynced data',
  needs: ['power-loss'],
  effect: 'exit',
  isPromised: ({fsyncsRecords, fsyncsVotes, isReplicated}) => fsyncsRecords || (fsyncsVotes && isReplicated),
  draw: ({random}) => ({
    do: 'kill',
    powerLoss: true,
    ...(random.below(2) === 0 ? {losesAll: true} : {seed: random.u32().toString(16)}),
  }),
}

export const powerLossMany: FaultType<KillAction, 'power-loss-many'> = {
  ...powerLoss,
  name: 'power-loss-many',
  summary: 'kill several nodes and discard unsynced data',
  needs: ['power-loss', 'peers'],
  hitsSeveral: true,
  simulated: ['power-loss-all'],
  isPromised: ({fsyncsRecords}) => fsyncsRecords,
}
