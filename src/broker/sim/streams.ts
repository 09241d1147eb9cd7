import {SeededRandom} from '../../base/random.ts'

/**
 * Random numbers from the seed, with a separate stream for each purpose and node. What one part of the simulation draws
 * does not affect others, so a shortened schedule still has the same delays.
 */
export class Streams {
  readonly #seed: number
  readonly #known = new Map<string, SeededRandom>()

  constructor(seed: number) {
    this.#seed = seed
  }

  of(purpose: string, node: string | number = ''): SeededRandom {
    const name = `${purpose}/${node}`
    let stream = this.#known.get(name)
    if (!stream) {
      stream = new SeededRandom(`${this.#seed}/${name}`)
      this.#known.set(name, stream)
    }
    return stream
  }
}

/** A whole number from low to high. */
export function between(random: {below(n: number): number}, low: number, high: number): number {
  return low + random.below(high - low + 1)
}

/** True in `permille` of a thousand cases. */
export function chance(random: {below(n: number): number}, permille: number): boolean {
  return random.below(1_000) < permille
}
