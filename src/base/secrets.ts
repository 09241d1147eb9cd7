// Finds secrets in settings, variables and command lines by their names and structure, and redacts them.
import {unescape as unescapeUrl} from 'node:querystring'

export const REDACTED = '[redacted]'

/** Names that mean a secret wherever they appear. */
const SECRET_NAME =
  /passw(or)?d|passphrase|secret|credential|jaas|user\.info|(api|access|private|signing|encryption|license|account|auth)[._-]?key|(token|authorization|cookie|[._-]pwd|(^|[._-])(pass|auth|ek|jwt))$/i
/** Only as the name of a setting or variable: in running text, `key` is usually that of a record. */
const SECRET_SETTING = /(^|[._-])(key|seed|accounts|users|resolver_preload)$|(^|\.)(accounts|authorization)\./i

/** In each of these patterns, group 1 is a secret. */
const SECRET_SHAPES: readonly RegExp[] = [
  // user:password@ in a URL. The user may be empty, and the password may contain an @.
  /:\/\/[^/:@\s]*:([^/\s]+)@/dg,
  // A token instead of a user.
  /\b(?:https?|nats|tls|wss?|rediss?):\/\/([^/:@\s]+)@/dgi,
  /\bjdbc:oracle:\w+:[^/@\s]+\/([^@\s]+)@/dgi,
  /[?&](?:key|pwd|sig|[\w-]*signature)=([^&#\s"']+)/dgi,
  /;\s*pwd=([^;\s"']+)/dgi,
  /\b(?:Bearer|Basic) ([\w.~+/=-]{8,})/dg,
  /\bcurl\s(?:[^|;&]*?\s)?(?:-u|--user)[ =]?["']?[^:\s]*:([^\s"']+)/dg,
  // The encryption key in a NATS block, and the users of a JAAS entry.
  /\bjetstream\b[^}]*?[\s,{](?:key|prev_key)["']?\s*[:=]\s*["']?([^\s,}"']+)/dg,
  /\buser_\w+="([^"]+)"/dg,
  /(-----BEGIN [A-Z ]*PRIVATE KEY-----[^-]+-----END [A-Z ]*PRIVATE KEY-----)/dg,
]
/** `name=value`, `"name": "value"` or `--name value`. The value is not consumed, because it may hold further pairs. */
const NAMED_VALUE =
  /(?<![\w.-])(?:(--[\w.-]+) +(?!-)|([\w.-]+)["']? *[:=] *)(?=(?:"([^"]+)"|'([^']+)'|(?:Bearer |Basic )?([^\s,;&}"'{[][^\s,;&}"']*)))/dg
/** A placeholder of `verify app`, or a reference to a variable. */
const REFERENCE = /^(\{\w+\}|\$\{?[A-Z_][A-Z\d_]*\}?)$/

/** Does the name of a setting, variable or header suggest that its value is a secret? */
export function isSecret(name: string): boolean {
  return SECRET_NAME.test(name) || SECRET_SETTING.test(name)
}

/** A text without its secrets, and those secrets. */
export interface Redaction<T = string> {
  shown: T
  secrets: string[]
}

/** Redacts the secrets inside a URL, connection string, configuration block or shell command. */
export function redactText(text: string): Redaction {
  const matches = SECRET_SHAPES.flatMap(shape => [...text.matchAll(shape)])
  const spans = matches.map(match => match.indices?.[1]).filter(span => span !== undefined)
  for (const match of text.matchAll(NAMED_VALUE)) {
    const span = match.indices?.slice(3).find(Boolean)
    const isHost = text.endsWith('//', match.index)
    if (span && !isHost && SECRET_NAME.test(match[1] ?? match[2])) spans.push(span)
  }
  const secrets: string[] = []
  let shown = ''
  let at = 0
  for (const [start, end] of spans.sort((a, b) => a[0] - b[0] || b[1] - a[1])) {
    const secret = text.slice(start, end)
    if (REFERENCE.test(secret) || secret === REDACTED) continue
    secrets.push(secret)
    if (start >= at) shown += `${text.slice(at, start)}${REDACTED}`
    at = Math.max(at, end)
  }
  return {shown: shown + text.slice(at), secrets}
}

/** Redacts the value of a setting, variable or header. */
export function redactValue(name: string, value: string): Redaction {
  const inner = redactText(`${name} ${value}`)
  if (!isSecret(name) || value === '' || REFERENCE.test(value))
    return {shown: inner.shown.slice(name.length + 1), secrets: inner.secrets}
  return {shown: REDACTED, secrets: [value, ...inner.secrets]}
}

/** Redacts one argument: NAME=VALUE, `--flag=VALUE`, `Header: VALUE` or any other text. */
export function redactWord(word: string): Redaction {
  const [, flag, rest] = /^(--[\w.-]+=)(.*)$/s.exec(word) ?? []
  if (flag && !SECRET_NAME.test(flag.slice(0, -1))) {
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
    const isValue = flag !== undefined && SECRET_NAME.test(flag) && !word.startsWith('--') && !REFERENCE.test(word)
    return isValue ? {shown: REDACTED, secrets: [word]} : redactWord(word)
  })
  return {shown: parts.map(part => part.shown), secrets: parts.flatMap(part => part.secrets)}
}

export function redacted(name: string, value: string): string {
  return redactValue(name, value).shown
}

/** Returns NAME=VALUE with the value redacted if it is a secret. */
export function redactedPair(pair: string): string {
  return redactWord(pair).shown
}

/** Shorter values occur in ordinary output by chance. */
const ECHO_LENGTH_MIN = 4
/** Shorter values are matched only as whole words. */
const ANYWHERE_LENGTH_MIN = 10

/**
 * Returns a function that redacts these secrets wherever a program has printed them: as they are, or encoded for JSON,
 * a URL or base64. Undefined if there is nothing to redact.
 */
export function echoRedactor(secrets: readonly string[]): ((text: string) => string) | undefined {
  const known = secrets.filter(secret => secret.length >= ECHO_LENGTH_MIN && !/^(true|false|none|null)$/i.test(secret))
  const forms = [...new Set(known.flatMap(encodingsOf))].sort((a, b) => b.length - a.length)
  if (forms.length === 0) return undefined
  const patterns = forms.map(form => {
    const literal = form.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&')
    return form.length >= ANYWHERE_LENGTH_MIN ? literal : `(?<![A-Za-z\\d])${literal}(?![A-Za-z\\d])`
  })
  // An existing marker is matched first, so that a secret such as "redacted" does not nest.
  const any = new RegExp(['\\[redacted\\]', ...patterns].join('|'), 'g')
  return text => text.replace(any, REDACTED)
}

function encodingsOf(secret: string): string[] {
  const bytes = Buffer.from(secret)
  const lines = secret.split('\n').filter(line => line.length >= ANYWHERE_LENGTH_MIN)
  const forms = [secret, JSON.stringify(secret).slice(1, -1), encodeURIComponent(bytes.toString()), unescapeUrl(secret)]
  return [...forms, bytes.toString('base64'), ...lines].filter(form => form.length >= ECHO_LENGTH_MIN)
}
