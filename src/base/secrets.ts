export const REDACTED = '[redacted]'

/** Does the name of a setting suggest that its value is a secret? */
export function isSecret(name: string): boolean {
  return /password|secret|credential|jaas|user\.info|(^|[._])(key|pass|token|seed)$/i.test(name)
}

export function withoutUrlPasswords(text: string, placeholder: string): string {
  return text.replace(/(:\/\/[^/:@\s]+:)[^/@\s]+@/g, `$1${placeholder}@`)
}

export function redacted(name: string, value: string): string {
  return isSecret(name) ? REDACTED : withoutUrlPasswords(value, REDACTED)
}

/** The same for NAME=VALUE. */
export function redactedPair(pair: string): string {
  const name = pair.split('=', 1)[0]
  return `${name}=${redacted(name, pair.slice(name.length + 1))}`
}
