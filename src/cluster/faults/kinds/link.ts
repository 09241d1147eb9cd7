import * as z from 'zod/mini'
import type {LinkShape, Selector} from '../../../base/contracts/action.ts'
import type {DirectedLink} from '../../../base/contracts/faults.ts'
import type {NodeId} from '../../../base/ids.ts'
import {durationFlag, linksArgument, selectorFlags} from '../arguments.ts'
import type {ActionDefinition, FaultType} from '../definition.ts'
import {directedLinks, integer, maybeFlag, maybeMs, maybeWho, node} from '../fields.ts'

const LATENCY_MS_MAX = 300
const LOSS_PERCENT_MAX = 20
const PERCENT = 'must be between 0 and 100'

/**
 * Shapes the link from one node to another, in that direction only; or each of `links`; or every link of `who`, in both
 * directions.
 */
export interface LinkAction {
  do: 'link'
  from?: NodeId
  to?: NodeId
  links?: DirectedLink[]
  who?: Selector
  shape: LinkShape
  /** Neither the fault nor its heal is confirmed by probes. Use it after an earlier fault has been confirmed. */
  skipProbes?: boolean
  forMs?: number
}

export const link: ActionDefinition<LinkAction> & FaultType<LinkAction, 'link'> = {
  name: 'link',
  summary: 'add latency or packet loss',
  needs: ['links', 'peers'],
  effect: 'degraded',
  simulated: ['shape'],
  isPromised: () => true,
  fields: {
    from: z.optional(node),
    to: z.optional(node),
    links: z.optional(directedLinks),
    who: maybeWho,
    shape: z.strictObject({
      latencyMs: maybeMs,
      jitterMs: maybeMs,
      lossPercent: z.optional(z.number('must be a number').check(z.gte(0, PERCENT), z.lte(100, PERCENT))),
      bytesPerSecond: z.optional(integer(1)),
    }),
    skipProbes: maybeFlag,
    forMs: maybeMs,
  },
  command: ({forMs, from, links, shape, to, who}) => [
    'link set',
    who ? selectorFlags(who) : links ? linksArgument(links) : `${from}:${to}`,
    durationFlag('latency', shape.latencyMs),
    durationFlag('jitter', shape.jitterMs),
    shape.lossPercent !== undefined && `--loss ${shape.lossPercent}`,
    shape.bytesPerSecond !== undefined && `--bandwidth ${shape.bytesPerSecond}B/s`,
    durationFlag('for', forMs),
  ],
  presets: () => [
    {name: 'slow links', action: {do: 'link', shape: {latencyMs: 200}}},
    {name: 'slow link, one-way', target: 'link', action: {do: 'link', shape: {latencyMs: 200}}},
    {name: 'packet loss', action: {do: 'link', shape: {lossPercent: 10}}},
  ],
  next: () => ['chronik link ls', 'chronik heal'],
  draw: ({link, random}) => ({
    do: 'link',
    // A directed link replaces the target.
    ...(link && {who: undefined, ...link()}),
    shape:
      random.below(2) === 0
        ? {latencyMs: 1 + random.below(LATENCY_MS_MAX)}
        : {lossPercent: 1 + random.below(LOSS_PERCENT_MAX)},
  }),
}
