/** Expressions that are kept. */
const PATTERNS_MAX = 100
/** Names whose answer is kept, for each expression. */
const NAMES_MAX = 5_000

let re2: typeof import('re2js') | undefined

/** To be waited for before the first pattern is made. What no other client needs is no part of a node's start. */
export async function loadRe2(): Promise<void> {
  re2 ??= await import('re2js')
}

export interface TopicPattern {
  matches(name: string): boolean
}

/**
 * Regular expressions for whole names of topics, in RE2's syntax, as Kafka's brokers have it. None of them takes for
 * ever, as JavaScript's own may.
 */
export class TopicPatterns {
  readonly #known = new Map<string, TopicPattern>()

  /** Throws an error that says what is wrong with the expression. */
  of(expression: string): TopicPattern {
    return kept(this.#known, PATTERNS_MAX, expression, () => {
      if (!re2) throw new Error('RE2 is not loaded')
      const compiled = re2.RE2JS.compile(expression)
      const answers = new Map<string, boolean>()
      return {matches: name => kept(answers, NAMES_MAX, name, () => compiled.matches(name))}
    })
  }
}

function kept<V>(known: Map<string, V>, max: number, key: string, make: () => V): V {
  let value = known.get(key)
  if (value === undefined) {
    value = make()
    if (known.size >= max) known.clear()
    known.set(key, value)
  }
  return value
}
