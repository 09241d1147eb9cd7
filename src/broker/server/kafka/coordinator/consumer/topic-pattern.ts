import type {Io} from '../../../../../base/io/ports.ts'

/** The number of cached expressions. */
const PATTERNS_MAX = 100
/** The number of cached match results per expression. */
const NAMES_MAX = 5_000

export interface TopicPattern {
  matches(name: string): boolean
}

/**
 * Regular expressions that match whole topic names, in RE2's syntax as in Kafka. Unlike JavaScript's, they run in
 * linear time.
 */
export class TopicPatterns {
  readonly #known = new Map<string, TopicPattern>()
  #compile: ((expression: string) => TopicPattern) | undefined

  /** Await this before the first use. RE2 is loaded lazily to keep startup fast. */
  async ready(loaded?: Io['re2']): Promise<void> {
    if (this.#compile) return
    const {RE2JS} = loaded ?? (await import('re2js'))
    this.#compile = expression => {
      const compiled = RE2JS.compile(expression)
      const responses = new Map<string, boolean>()
      return {matches: name => kept(responses, NAMES_MAX, name, () => compiled.matches(name))}
    }
  }

  /** Throws an error that says what is wrong with the expression. */
  of(expression: string): TopicPattern {
    const compile = this.#compile
    if (!compile) throw new Error('the patterns are not ready')
    return kept(this.#known, PATTERNS_MAX, expression, () => compile(expression))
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
