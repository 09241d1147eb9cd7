// Finds the values of known secrets in a text, in the forms in which programs print them.
import {REDACTED, type Secret, type SecretSpan, secretSpans} from '../secrets.ts'

/**
 * Where a value counts as the secret, and not as text that is equal to it by chance. Each includes those before it.
 * `in output`: in what a program has printed, but not in chronik's own sentences or in commands.
 */
type Reach = 'after its name' | 'in output' | 'anywhere'

/** For one form of a secret. */
interface Matcher {
  pattern: RegExp
  /** It counts only as a whole word. */
  isWord: boolean
}

const LENGTH_MIN = 6
/** Shorter values are matched only as whole words. */
const INSIDE_WORDS_LENGTH_MIN = 10
/** How far a name is looked for around a value. */
const CONTEXT_CHARACTERS = 200
/** A longer value is matched in parts, because the size of a regular expression is limited. */
const FORM_LENGTH_MAX = 256
/** A value such as `1` occurs too often in a long text to look for a name at each place. */
const FREQUENT = {lengthBelow: 3, inCharacters: 65_536}
const SHORT_NUMBER = /^[\d.]{1,7}$/
const WORD = /^([A-Za-z][a-z]{0,7}|[A-Z]{1,8})$/
/** The usual passwords of test set-ups, which are also words of every log. */
const PLACEHOLDER =
  /^(password|passwd|secret|testing|example|default|development|production|localhost|database|postgres(ql)?|mariadb|mongodb|rabbitmq|chronik)$/i
/** A word may also begin after an escape sequence of JSON, a URL or a terminal. */
const BEFORE_WORD = /(^|[^A-Za-z\d]|\\[nrt]|%[\dA-F]{2}|\\u[\dA-F]{4}|\[[\d;]*m)$/i
/** What stands between a name and its value. It is tested first, because the search for a name is slow. */
const BEFORE_VALUE = /([:=/]|-[\w.-]+["',]*|Bearer|Basic) *\\?["']?$/
const ENTITIES: Readonly<Record<string, string>> = {'&': 'amp', '<': 'lt', '>': 'gt', '"': 'quot', "'": 'apos'}
const ESCAPES: Readonly<Record<string, string>> = {'\n': 'n', '\r': 'r', '\t': 't'}

function reachOf(value: string): Reach {
  if (value.length < LENGTH_MIN || SHORT_NUMBER.test(value) || PLACEHOLDER.test(value)) return 'after its name'
  return WORD.test(value) ? 'in output' : 'anywhere'
}

/** Can no text be equal to it by chance? */
export function isDistinctive(value: string): boolean {
  return reachOf(value) === 'anywhere'
}

/** Finds one secret. */
export class Echoes {
  readonly secret: Secret
  readonly #reach: Reach
  readonly #matchers: Matcher[]
  readonly #afterOwnName: RegExp

  constructor(secret: Secret) {
    this.secret = secret
    this.#reach = reachOf(secret.value)
    this.#matchers = formsOf(secret.value).map(matcherOf)
    const name = literally(secret.name)
    this.#afterOwnName = new RegExp(
      `(?<![\\w-])${name}(\\\\?["'])?( *[:=] *${name[0] === '-' ? '|,? +' : ''})(\\\\?["'])?$`,
    )
  }

  /** `before`: the text that precedes it, such as the flag whose value it is. */
  spansIn(text: string, {isOutput = false, before = ''} = {}): SecretSpan[] {
    const isAlways = this.#reach === 'anywhere' || (isOutput && this.#reach === 'in output')
    if (this.secret.value.length < FREQUENT.lengthBelow && text.length > FREQUENT.inCharacters) return []
    const spans: SecretSpan[] = []
    for (const {pattern, isWord} of this.#matchers)
      for (let match = pattern.exec(text); match; match = pattern.exec(text)) {
        const [from, to] = [match.index, pattern.lastIndex]
        if (text.startsWith(REDACTED, from - 1) || (isWord && !isWordAt(text, from, to))) continue
        if (isAlways || this.#isAfterName(before + text, before.length + from, before.length + to))
          spans.push({...this.secret, from, to})
      }
    return spans
  }

  #isAfterName(text: string, from: number, to: number): boolean {
    if (!BEFORE_VALUE.test(text.slice(Math.max(0, from - 64), from))) return false
    const start = Math.max(0, from - CONTEXT_CHARACTERS)
    const isWhole = !/^[\w/-]|^\.\w/.test(text.slice(to, to + 2))
    if (isWhole && this.#afterOwnName.test(text.slice(start, from))) return true
    const around = text.slice(start, to + CONTEXT_CHARACTERS)
    return secretSpans(around).some(span => span.from === from - start && span.to === to - start)
  }
}

function formsOf(value: string): string[] {
  if (reachOf(value) === 'after its name') return [value]
  const lines = value.split('\n').map(line => line.trim())
  const parts = lines.filter(line => line.length >= INSIDE_WORDS_LENGTH_MIN)
  const forms = [value, ...parts.filter(part => reachOf(part) === 'anywhere'), ...base64Forms(value)]
  return [...new Set(forms.flatMap(partsOf))]
}

/** Each part overlaps the one before it, so that their matches become one span. */
function partsOf(form: string): string[] {
  const characters = Array.from(form)
  return Array.from({length: Math.ceil(characters.length / FORM_LENGTH_MAX)}, (_, nth) => {
    const to = Math.min(characters.length, (nth + 1) * FORM_LENGTH_MAX + 1)
    return characters.slice(Math.max(0, to - FORM_LENGTH_MAX - 1), to).join('')
  })
}

/** The value by itself, and the characters that it alone decides at each offset of a longer text, such as `user:`. */
function base64Forms(value: string): string[] {
  const bytes = Buffer.from(value)
  const inner = [0, 1, 2].map(skipped => {
    const rest = bytes.subarray(skipped)
    return rest.subarray(0, rest.length - (rest.length % 3)).toString('base64')
  })
  return [bytes.toString('base64'), ...inner.filter(form => form.length >= INSIDE_WORDS_LENGTH_MIN)]
}

function matcherOf(form: string): Matcher {
  const pattern = new RegExp(Array.from(form, characterPattern).join(''), 'g')
  return {pattern, isWord: form.length < INSIDE_WORDS_LENGTH_MIN || /^\d+$/.test(form)}
}

function isWordAt(text: string, from: number, to: number): boolean {
  return !/[A-Za-z\d]/.test(text.charAt(to)) && BEFORE_WORD.test(text.slice(Math.max(0, from - 12), from))
}

/** Encoders differ in the characters that they escape, so each one may be escaped or not. */
function characterPattern(character: string): string {
  if (/[A-Za-z\d]/.test(character)) return character
  const code = character.codePointAt(0) ?? 0
  const units = character.split('').map(unit => unit.charCodeAt(0))
  const forms = [
    // URLs, also inside URLs
    Array.from(Buffer.from(character), byte => `%(?:25)?${hex(byte, 2)}`).join(''),
    character === ' ' && '\\+',
    // HTML and XML
    `&(?:#0*${code}|#x0*${hex(code, 1)}${character in ENTITIES ? `|${ENTITIES[character]}` : ''});`,
    // A shell's quote inside quotes
    character === "'" && String.raw`'\\{1,2}''|'"'"'`,
    // JSON, also inside JSON, Markdown, and the strings of most languages
    units.map(unit => String.raw`\\{1,4}u${hex(unit, 4)}`).join(''),
    character in ESCAPES && String.raw`\\{1,4}${ESCAPES[character]}`,
    String.raw`\\{0,7}${literally(character)}`,
  ]
  return `(?:${forms.filter(Boolean).join('|')})`
}

function hex(number: number, digits: number): string {
  const text = number.toString(16).padStart(digits, '0')
  return text.replace(/[a-f]/g, letter => `[${letter}${letter.toUpperCase()}]`)
}

function literally(text: string): string {
  return text.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&')
}
