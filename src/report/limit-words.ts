// The limits of a verdict, in words.
import type {Limit} from '../contracts/limits.ts'

/** `not tested: durability, io_uring`. Undefined: there is no limit. */
export function limitWords(limits: readonly Limit[] = []): string | undefined {
  const names = new Set(limits.map(({what}) => what))
  return names.size > 0 ? `not tested: ${[...names].join(', ')}` : undefined
}
