import * as z from 'zod/mini'
import type {Selector} from '../../../base/contracts/action.ts'
import type {DirectedLink} from '../../../base/contracts/faults.ts'
import type {NodeId} from '../../../base/ids.ts'
import {nodeNames} from '../../../base/node-names.ts'
import {oneOf} from '../../../base/random.ts'
import {durationFlag, linksArgument, selectorFlags} from '../arguments.ts'
import type {ActionDefinition, FaultType} from '../definition.ts'
import {directedLinks, maybeFlag, maybeMs, maybeWho, nodeGroups} from '../fields.ts'

/**
 * Cuts `who` off from all other nodes, or each of `groups` from the other groups, or exactly the given `links`. Nodes
 * that `groups` does not list form a group.
 */
export interface PartitionAction {
  do: 'partition'
  who?: Selector
  groups?: NodeId[][]
  links?: DirectedLink[]
  /** `in` cuts only what `who` or the first group receives, and `out` only what it sends. */
  oneWay?: 'in' | 'out'
  /** Clients do not reach `who`, or any group but the first. */
  clients?: boolean
  /** The open connections between the nodes are closed at once. Otherwise their bytes are dropped silently. */
  reset?: boolean
  /** Neither the fault nor its heal is confirmed by probes. Use it after an earlier fault has been confirmed. */
  skipProbes?: boolean
  forMs?: number
}

export const partition: ActionDefinition<PartitionAction> & FaultType<PartitionAction, 'partition'> = {
  name: 'partition',
  summary: 'cut nodes off from the others, in one or both directions',
  needs: ['links', 'peers'],
  effect: 'unavailable',
  simulated: ['isolate', 'split', 'cut'],
  isPromised: () => true,
  fields: {
    who: maybeWho,
    groups: z.optional(nodeGroups),
    links: z.optional(directedLinks),
    oneWay: z.optional(z.enum(['in', 'out'])),
    clients: maybeFlag,
    reset: maybeFlag,
    skipProbes: maybeFlag,
    forMs: maybeMs,
  },
  command: ({clients, forMs, groups, links, oneWay, reset, who}) => [
    'partition',
    groups ? `--groups ${groups.map(group => group.join(',')).join('/')}` : selectorFlags(who),
    links && `--links ${linksArgument(links)}`,
    oneWay && `--one-way ${oneWay}`,
    clients && '--clients',
    reset && '--reset',
    durationFlag('for', forMs),
  ],
  describe({clients, groups, links, oneWay, reset}, nodes) {
    const what = groups ? `split the network into ${groups.map(nodeNames).join(' | ')}` : `isolate ${nodes}`
    return [
      links ? `cut the links ${linksArgument(links)}` : what,
      oneWay && `${oneWay}bound only`,
      clients && 'from clients too',
      reset && 'and reset the connections',
    ]
      .filter(Boolean)
      .join(', ')
  },
  presets: () => [
    {name: 'partition', action: {do: 'partition'}},
    {name: 'partition, one-way', action: {do: 'partition', oneWay: 'in'}},
  ],
  next: () => ['chronik link ls', 'chronik heal'],
  draw: ({has, random}) => ({
    do: 'partition',
    oneWay: oneOf(random, [undefined, 'in', 'out'] as const),
    clients: (random.below(2) === 0 && has('client-links')) || undefined,
  }),
}
