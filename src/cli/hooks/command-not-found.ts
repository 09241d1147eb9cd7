import type {Hook} from '@oclif/core'
import {UsageError} from '../../base/errors.ts'
import {nearest} from '../../base/nearest.ts'
import {oneLine} from '../../base/one-line.ts'
import {SUITES} from '../../run/suites.ts'

/** What people type who know other tools. */
const SYNONYMS: ReadonlyMap<string, string> = new Map([
  ...['run', 'test', 'check'].map(word => [word, 'verify SUITE, or crash'] as const),
  ...['fuzz', 'crashtest', 'crash-test', 'crashpoints'].map(word => [word, 'crash, or verify crash-points'] as const),
  ['init', 'adapter new'],
  ['fsck', 'wal verify'],
  ['wal check', 'wal verify'],
  ['wal fsck', 'wal verify'],
  ['wal show', 'wal dump'],
  ['cluster start', 'cluster up'],
  ['cluster create', 'cluster up'],
  ['cluster stop', 'cluster down'],
  ['cluster delete', 'cluster purge'],
  ['cluster rm', 'cluster purge'],
  ['cluster list', 'cluster ls'],
])

/** Suggests the most similar command and exits 2. It never prompts. */
const hook: Hook.CommandNotFound = async options => {
  const words = options.id.split(':')
  const known = options.config.commands
    .filter(command => !command.hidden)
    .flatMap(command => [command.id, ...command.aliases])
    .map(id => id.split(':'))
  const {typed, like: similar} = nearestCommand(words, known)
  const isSuite = SUITES.some(({name}) => name === typed)
  const like = isSuite ? `verify ${typed}` : (SYNONYMS.get(typed) ?? withSpaces(typed, known) ?? similar)
  throw new UsageError(
    like ? `Unknown command "${oneLine(typed)}". Did you mean: ${like}` : `Unknown command "${oneLine(typed)}".`,
    like ? undefined : 'chronik help',
  )
}

/** The command that was meant, if its words were joined as in `verify-recovery` or `wal_dump`. */
function withSpaces(typed: string, known: ReadonlyArray<readonly string[]>): string | undefined {
  if (!/\w[-_]\w/.test(typed)) return undefined
  const [topic, ...rest] = typed.split(/[-_ ]/)
  const suites = topic === 'verify' ? SUITES.map(({name}) => name) : []
  const subcommands = known.flatMap(words => (words.length === 2 && words[0] === topic ? words[1] : []))
  const like = nearest(rest.join('-'), [...suites, ...subcommands])
  return like && `${topic} ${like}`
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
