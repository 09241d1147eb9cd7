import type {Random} from '../base/random.ts'

const FIRST = 4
/** Below the 1 MB that brokers accept by default, even with the rest of a transaction. */
const BYTES = {min: 70_000, max: 400_000}

/**
 * The size of a writer's nth record if that is a large one: the 4th, 32nd, 108th and so on. So a run of a few seconds
 * has one, and the final read of a long run has few.
 */
export function largeBytes(n: number, random: Pick<Random, 'below'>): number | undefined {
  const isLarge = n > 0 && FIRST * Math.round(Math.cbrt(n / FIRST)) ** 3 === n
  return isLarge ? BYTES.min + random.below(BYTES.max - BYTES.min) : undefined
}
