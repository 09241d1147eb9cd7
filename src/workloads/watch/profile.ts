// The shape of a run. With a mix it is drawn. Without one it is fixed, and light enough to run beside other workloads.
import {oneOf} from '../../base/random.ts'
import type {Context} from './keys.ts'

export interface Profile {
  keys: number
  /** Each value draws one of these. */
  paddingsBytes: readonly number[]
  /** Plain writes are no feature, so they have no weight in a mix. */
  writeWeight: number
  clients: number
  /** The average pause of each client. */
  pauseMs: number
  /** Each node has one subscriber for each of these. */
  streamLivesMs: readonly number[]
  /** Some records are large and stay, and a range deletion removes only a few keys. */
  keepsData: boolean
}

const USUAL: Profile = {
  keys: 60,
  paddingsBytes: [0, 0, 0, 0, 100, 2_000],
  writeWeight: 4,
  clients: 3,
  pauseMs: 65,
  streamLivesMs: [2_500],
  keepsData: true,
}

export function profileOf({mix, random}: Context): Profile {
  if (!mix) return USUAL
  const keys = oneOf(random, [2, 8, 40])
  const paddingsBytes = [oneOf(random, [0, 500, 4_000])]
  const writeWeight = oneOf(random, [2, 4, 16])
  const clients = oneOf(random, [1, 2, 4, 8])
  // Several clients pause longer, so that all make about 200 calls a second.
  const pauseMs = clients * oneOf(random, [1, 3, 6])
  return {keys, paddingsBytes, writeWeight, clients, pauseMs, streamLivesMs: [400, 2_500, 8_000], keepsData: false}
}
