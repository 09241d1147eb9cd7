// The topics of the workload: their limits, and how records are removed from each.
import {oneOf} from '../../base/random.ts'
import type {WorkloadContext} from '../calls/definition.ts'
import type {RemovalClient, RetentionLimits} from './client.ts'

export type Context = WorkloadContext<RemovalClient>

/** What follows a series of appends. */
export type Removal =
  | 'none'
  | 'wait for expiry'
  | 'purge all'
  | 'purge to an offset'
  | 'keep last'
  | 'roll up the topic'
  | 'purge a key'
  | 'keep last of a key'
  | 'roll up a key'
  | 'delete a record'
  | 'lower the limits'
  | 'raise the limits'

export interface TopicPlan {
  limits(random: Context['random']): RetentionLimits
  /** Removals that run once, in this order, before all other removals. */
  first?: readonly Removal[]
  /** Each of these removals runs once, in this order. After that, the removals are drawn at random. */
  removals: readonly Removal[]
  /** Later removals would hide a mistake, so the topic is also read while the workload runs. */
  isAudited: boolean
  /** A few records of the topic are as large as this. */
  largeBytesMax?: number
}

/**
 * A limit that seldom removes a record. A broker may derive the size of its files from the limit, so that files roll
 * more often.
 */
const HIGH_MAX_BYTES = 120_000
const BY_KEY: readonly Removal[] = ['delete a record', 'purge a key', 'keep last of a key', 'roll up a key']

export const TOPICS: Readonly<Record<string, TopicPlan>> = {
  purged: {
    limits: () => ({maxBytes: HIGH_MAX_BYTES}),
    removals: ['purge to an offset', 'keep last', 'purge all', 'delete a record', 'roll up the topic', 'purge a key'],
    isAudited: true,
    largeBytesMax: HIGH_MAX_BYTES / 3,
  },
  limited: {
    limits: random => ({
      maxBytes: 8_000 + random.below(24_000),
      maxAgeMs: 1_500 + random.below(3_000),
      maxRecords: random.below(2) === 0 ? 5 + random.below(25) : undefined,
    }),
    removals: ['none', 'none', 'none', 'none', 'none', 'purge to an offset', 'none', 'wait for expiry'],
    isAudited: true,
  },
  keyed: {
    limits: random => ({maxPerKey: random.below(2) === 0 ? 1 : 2 + random.below(3), maxBytes: HIGH_MAX_BYTES}),
    removals: ['none', ...BY_KEY, 'none', 'purge to an offset'],
    isAudited: true,
  },
  // No removal covers the records of an earlier removal again, so a record that returns stays until the final read.
  sparse: {
    limits: () => ({}),
    first: ['purge to an offset', 'keep last'],
    removals: BY_KEY,
    isAudited: false,
    largeBytesMax: Infinity,
  },
  // Only the oldest records of this topic are purged. A replica that lags applies new limits before earlier removals,
  // so with any other kind of removal, that replica could drop more records than the other replicas.
  reconfigured: {
    limits: highLimits,
    removals: ['none', 'lower the limits', 'none', 'raise the limits', 'none', 'none', 'none', 'purge to an offset'],
    isAudited: true,
  },
}

export function highLimits(): RetentionLimits {
  return {maxBytes: HIGH_MAX_BYTES}
}

/** One low limit. Every broker that has a limit per key supports 1. */
export function lowLimits(random: Context['random']): RetentionLimits {
  const choices = [{maxBytes: 4_000 + random.below(4_000)}, {maxRecords: 3 + random.below(5)}, {maxPerKey: 1}]
  return {...highLimits(), ...oneOf(random, choices)}
}
