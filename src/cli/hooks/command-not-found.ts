import type {Hook} from '@oclif/core'
import {UsageError} from '../../base/errors.ts'
import {nearest} from '../../base/nearest.ts'
import {oneLine} from '../../base/one-line.ts'

/** Suggests the most similar command and exits 2. It never prompts. */
const hook: Hook.CommandNotFound = async options => {
  const words = options.id.split(':')
  const known = options.config.commands
    .filter(command => !command.hidden)
    .flatMap(command => [command.id, ...command.aliases])
    .map(id => id.split(':'))
  const {typed, like} = nearestCommand(words, known)
  throw new UsageError(
    like ? `Unknown command "${oneLine(typed)}". Did you mean: ${like}` : `Unknown command "${oneLine(typed)}".`,
    like ? undefined : 'chronik help',
  )
}

/** Finds the first argument that matches no command, and replaces it with the most similar valid one. */
export function nearestCommand(
  words: readonly string[],
  known: ReadonlyArray<readonly string[]>,
): {typed: string; like?: string} {
  const right: string[] = []
  let candidates = known
  for (const [at, word] of words.entries()) {
    const here = [...new Set(candidates.flatMap(c => (c.length > at ? [c[at]] : [])))]
    if (!here.includes(word)) {
      // A name that exists only as a subcommand, such as `up`, is looked up there.
      const below = at === 0 ? known.find(c => c.length === 2 && c[1] === word) : undefined
      const like = below?.join(' ') ?? nearest(word, here)
      const typed = [...right, word].join(' ')
      if (like === undefined) return {typed}
      const whole = [...right, like]
      // A topic alone is not a command, so the next argument is matched too.
      const rest = known.filter(c => whole.every((w, i) => c[i] === w) && c.length === whole.length + 1)
      const next = words[at + 1]
      const tail =
        next === undefined
          ? undefined
          : nearest(
              next,
              rest.map(c => c[whole.length]),
            )
      return {typed, like: [...whole, ...(tail === undefined ? [] : [tail])].join(' ')}
    }
    right.push(word)
    candidates = candidates.filter(c => c[at] === word)
  }
  return {typed: words.join(' ')}
}

export default hook
