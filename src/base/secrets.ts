// Finds secrets in settings, variables and command lines by their names and structure, and redacts them.

export const REDACTED = '[redacted]'

export interface Secret {
  /** That of its setting, variable, header or flag. */
  name: string
  value: string
}

/** Names that mean a secret wherever they appear. */
const SECRET_NAME =
  /passw(or)?d|passphrase|secret|credential|jaas|user\.info|(api|access|private|signing|encryption|license|account|auth|master)[._-]?key|(token|authorization|cookie|[._-]pwd|requirepass|masterauth|(^|[._-])(pass|auth|ek|jwt))$/i
/** Only as the name of a setting or variable: in running text, `key` is usually that of a record. */
const SECRET_SETTING = /(^|[._-])(key|seed|accounts|users|encrypt|resolver_preload)$|(^|\.)(accounts|authorization)\./i
/** Switches, and names that say where or how a secret is kept. */
const ABOUT_A_SECRET =
  /^-+(no|enable|disable|skip|use|require)-|(file|path|[._-]dir|directory|location|ttl|length|timeout|enabled|required|policy|provider|algorithm|encryption|[._-](type|name|ms|stdin))$/i

/** In each of these patterns, group 1 is a secret. */
const SECRET_SHAPES: ReadonlyArray<readonly [name: string, shape: RegExp]> = [
  // user:password@ in a URL. The user may be empty, and the password may contain an @.
  ['URL_PASSWORD', /:\/\/[^/:@\s]*:([^/\s]+)@/dg],
  // A token instead of a user.
  ['URL_TOKEN', /\b(?:https?|nats|tls|wss?|rediss?):\/\/([^/:@\s]+)@/dgi],
  ['URL_PASSWORD', /\bjdbc:oracle:\w+:[^/@\s]+\/([^@\s]+)@/dgi],
  // Go's driver for MySQL.
  ['URL_PASSWORD', /(?<![\w.-])[\w.-]+:([^\s/]{1,100})@(?:tcp|unix)\(/dg],
  ['URL_KEY', /[?&](?:key|pwd|sig|[\w-]*signature)=([^&#\s"']+)/dgi],
  ['DB_PASSWORD', /;\s*pwd=([^;\s"']+)/dgi],
  ['AUTH_TOKEN', /\b(?:Bearer|Basic) (?![a-z]+(?![\w+/=-]))([\w.~+/=-]{8,})/dg],
  ['CURL_PASSWORD', /\bcurl\s(?:[^|;&]*?\s)?(?:-u|--user)[ =]?["']?[^:\s]*:([^\s"']+)/dg],
  // The encryption key in a NATS block, and the users of a JAAS entry.
  ['JETSTREAM_KEY', /\bjetstream\b[^}]*?[\s,{](?:key|prev_key)["']?\s*[:=]\s*["']?([^\s,}"']+)/dg],
  ['JAAS_PASSWORD', /\buser_\w+="([^"]+)"/dg],
  ['PRIVATE_KEY', /(-----BEGIN [A-Z ]*PRIVATE KEY-----[^-]+-----END [A-Z ]*PRIVATE KEY-----)/dg],
]
/** `name=value`, `"name": "value"` or `--name value`. The value is not consumed, because it may hold further pairs. */
const NAMED_VALUE = new RegExp(
  `${/(?<![\w.-])(?:(?<flag>--?[A-Za-z][\w.-]*) +(?!-)|(?<key>[\w.-]+)(?:\\?["'])? *(?<sign>[:=]) *)/.source}(?=${[
    /"(?<doubleQuoted>(?:[^"\\]|\\.)+)"/.source,
    /\\"(?<escapedQuoted>[^"]+)\\"/.source,
    /'(?<singleQuoted>[^']+)'/.source,
    /(?:Bearer |Basic )?(?<bare>[^\s,;&|<>}"'{[=:][^\s,;&|<>}"']*(?<![)`\\]))/.source,
  ].join('|')})`,
  'dg',
)
/** A placeholder of `verify app`, or a reference to a variable. */
const REFERENCE = /^(\{\w+\}|\$\{?[A-Z_][A-Z\d_]*\}?)$/
/** What a shell replaces with a value from elsewhere. */
const EXPANSION = /^(`|\$[({]|\$\w+$)/
const NO_VALUE = /^(true|false|none|null|nil|undefined)$/i
/** How a message goes on after a colon or a flag, as in `invalid token: expired`. */
const PROSE = /^([A-Za-z][a-z']{0,13}|[A-Z]{1,6}|\d{1,5})[.!?]?$|:$/

/** Does the name of a setting, variable or header suggest that its value is a secret? */
export function isSecret(name: string): boolean {
  return suggestsSecret(name) && !ABOUT_A_SECRET.test(name)
}

/** Unlike `isSecret`, it includes names such as `password.file`. */
export function suggestsSecret(name: string): boolean {
  return SECRET_NAME.test(name) || SECRET_SETTING.test(name)
}

function isSecretInText(name: string): boolean {
  return SECRET_NAME.test(name) && !ABOUT_A_SECRET.test(name)
}

/** A text without its secrets, and those secrets. */
export interface Redaction<T = string> {
  shown: T
  secrets: Secret[]
}

/** A secret at its place in a text. `to` is exclusive. */
export interface SecretSpan extends Secret {
  from: number
  to: number
}

/** `isOutput`: a program has printed the text, so it may have sentences and the names of loggers. */
export function secretSpans(text: string, {isOutput = false} = {}): SecretSpan[] {
  const spans: SecretSpan[] = []
  const add = (name: string, [from, to]: [number, number] = [0, 0]): void => {
    const value = text.slice(from, to)
    const isRedacted = /^['"\\]*$/.test(value.replace(REDACTED, ''))
    const isExpanded = EXPANSION.test(value) && text[from - 1] !== "'"
    if (isRedacted || isExpanded || REFERENCE.test(value) || NO_VALUE.test(value)) return
    spans.push({name, value, from, to})
  }
  for (const [name, shape] of SECRET_SHAPES) for (const match of text.matchAll(shape)) add(name, match.indices?.[1])
  for (const {groups = {}, indices, index} of text.matchAll(NAMED_VALUE)) {
    const {flag, key, sign, bare} = groups
    const name = flag ?? key
    const isHost = text.endsWith('//', index)
    if (isHost || !isSecretInText(name)) continue
    const isLogger = sign === ':' && !isSecretInText(name.slice(name.lastIndexOf('.') + 1))
    if (isOutput && bare !== undefined && sign !== '=' && (isLogger || PROSE.test(bare))) continue
    const places = indices?.groups ?? {}
    add(name, places.doubleQuoted ?? places.escapedQuoted ?? places.singleQuoted ?? places.bare)
  }
  return spans
}

/** The spans in the order of the text. Those that overlap become one. */
export function mergedSpans<Span extends {from: number; to: number}>(spans: readonly Span[]): Span[] {
  const merged: Span[] = []
  for (const span of spans.toSorted((a, b) => a.from - b.from || b.to - a.to)) {
    const last = merged.at(-1)
    if (last && span.from < last.to) last.to = Math.max(last.to, span.to)
    else merged.push({...span})
  }
  return merged
}

/** Replaces each span with the marker. The text keeps its number of lines. */
export function withoutSpans(text: string, spans: ReadonlyArray<{from: number; to: number}>): string {
  let shown = ''
  let at = 0
  for (const {from, to} of mergedSpans(spans)) {
    shown += text.slice(at, from) + REDACTED + text.slice(from, to).replace(/[^\n]+/g, '')
    at = to
  }
  return shown + text.slice(at)
}

/** Redacts the secrets inside a URL, connection string, configuration block or shell command. */
export function redactText(text: string): Redaction {
  const spans = secretSpans(text)
  return {shown: withoutSpans(text, spans), secrets: spans.map(({name, value}) => ({name, value}))}
}

/** Redacts the value of a setting, variable or header. */
export function redactValue(name: string, value: string): Redaction {
  // A block, such as that of `jetstream`, is recognised by its name.
  const inner = redactText(`${name}\n${value}`)
  if (!isSecret(name) || value === '' || REFERENCE.test(value) || NO_VALUE.test(value))
    return {shown: inner.shown.slice(name.length + 1), secrets: inner.secrets}
  return {shown: REDACTED, secrets: [{name, value}, ...inner.secrets]}
}

/** Redacts one argument: NAME=VALUE, `--flag=VALUE`, `Header: VALUE` or any other text. */
export function redactWord(word: string): Redaction {
  const [, flag, rest] = /^(--[\w.-]+=)(.*)$/s.exec(word) ?? []
  if (flag && !isSecretInText(flag.slice(0, -1))) {
    const {shown, secrets} = redactWord(rest)
    return {shown: flag + shown, secrets}
  }
  const [, name, separator, value] = /^([\w.-]+)(=|: )(.*)$/s.exec(word) ?? []
  if (name === undefined) return redactText(word)
  const {shown, secrets} = redactValue(name, value)
  return {shown: name + separator + shown, secrets}
}

/** Redacts a command line, including the word after a flag such as `--password`. */
export function redactArguments(words: readonly string[]): Redaction<string[]> {
  const parts = words.map((word, at): Redaction => {
    const flag = /^--?[\w.-]+$/.exec(words[at - 1] ?? '')?.[0]
    const isValue = flag !== undefined && isSecretInText(flag) && !word.startsWith('--')
    return isValue ? redactValue(flag, word) : redactWord(word)
  })
  return {shown: parts.map(part => part.shown), secrets: parts.flatMap(part => part.secrets)}
}

export function redacted(name: string, value: string): string {
  return redactValue(name, value).shown
}
