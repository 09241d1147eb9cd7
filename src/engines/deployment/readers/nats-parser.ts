// The syntax of nats-server.conf (conf/lex.go and conf/parse.go in nats-server).
import {FileProblem} from '../problem.ts'
import type {Source} from '../source.ts'
import {placeholder} from '../variables.ts'

export type Value = string | Value[] | Block
export type Block = Map<string, Value>

const DEPTH_MAX = 32
const BETWEEN_ENTRIES = /(?:[\s,;]+|#.*|\/\/.*)*/y
const QUOTED = /"(?:[^"\\]|\\.)*"|'[^']*'/y
const KEY = /[^\s:={}[\]"']+/y
const SEPARATOR = /\s*[:=]?\s*/y
/** At the top level, a value begins on the line of its `:` or `=`, and ends that line. */
const TOP_SEPARATOR = /\s*(?:[:=][ \t]*)?/y
const TOP_VALUE_END = /[ \t]*(?=[\r\n;,}#]|\/\/|$)/y
const BARE = /[^\s,;\]}"][^\s,;\]}]*/y

export function parseNatsConf(source: Source): Block {
  return new Parser(source).file([])
}

class Parser {
  readonly #source: Source
  #at = 0

  constructor(source: Source) {
    this.#source = source
  }

  /** `scopes` are the enclosing blocks, innermost first. Their keys are the variables. */
  file(scopes: Block[]): Block {
    this.#take(BETWEEN_ENTRIES)
    return this.#block(scopes, this.#take(/\{/y) ? /\}/y : /$/y, true)
  }

  #block(outer: Block[], end: RegExp, isTop = false): Block {
    const block: Block = new Map()
    const scopes = [block, ...outer]
    while (!this.#reaches(end)) {
      const key = this.#quoted() ?? this.#take(KEY) ?? this.#fail('a key or a closing brace')
      this.#take(isTop ? TOP_SEPARATOR : SEPARATOR)
      const value = this.#value(scopes)
      if (isTop && this.#take(TOP_VALUE_END) === undefined) this.#fail('the end of the line after a value')
      if (key.toLowerCase() !== 'include' || typeof value !== 'string') block.set(key, value)
      else for (const entry of new Parser(this.#source.open(value)).file(scopes)) block.set(...entry)
    }
    return block
  }

  #value(scopes: Block[]): Value {
    if (scopes.length > DEPTH_MAX) this.#fail(`at most ${DEPTH_MAX} levels of blocks and includes`)
    if (this.#take(/\{/y)) return this.#block(scopes, /\}/y)
    if (!this.#take(/\[/y)) return this.#quoted() ?? this.#bare(scopes)
    const items: Value[] = []
    while (!this.#reaches(/\]/y)) items.push(this.#value([new Map(), ...scopes]))
    return items
  }

  #bare(scopes: Block[]): Value {
    // `${NAME}` is not NATS syntax, but files are often passed through envsubst.
    const word = this.#take(/(?:[^\s,;\]}$]*\$\{[^}\n]*\})+[^\s,;\]}]*/y) ?? this.#take(BARE) ?? this.#fail('a value')
    if (!/^\$\w+$/.test(word)) return withoutUnit(word)
    const name = word.slice(1)
    return scopes.find(scope => scope.has(name))?.get(name) ?? withoutUnit(this.#source.env[name] ?? placeholder(name))
  }

  #quoted(): string | undefined {
    return this.#take(QUOTED)?.slice(1, -1)
  }

  #reaches(end: RegExp): boolean {
    this.#take(BETWEEN_ENTRIES)
    return this.#take(end) !== undefined
  }

  #take(token: RegExp): string | undefined {
    token.lastIndex = this.#at
    const text = token.exec(this.#source.text)?.[0]
    this.#at += text?.length ?? 0
    return text
  }

  #fail(expected: string): never {
    const {text, path} = this.#source
    throw new FileProblem(`expected ${expected} in line ${text.slice(0, this.#at).split('\n').length} of ${path}.`)
  }
}

/** `1k` is 1000, and `1kb` and `1ki` are 1024. An unquoted `2m` is therefore two million, even for a duration. */
function withoutUnit(word: string): string {
  const [, digits, unit, binary] = /^(\d+)([kmgtpe])(i?b?)$/.exec(word.toLowerCase()) ?? []
  return unit ? String(BigInt(digits) * (binary ? 1024n : 1000n) ** BigInt('kmgtpe'.indexOf(unit) + 1)) : word
}
