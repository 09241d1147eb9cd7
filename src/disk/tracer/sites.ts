// Groups file operations into sites: the same call on the same kind of file.
import {formatCount} from '../../base/units.ts'
import type {FileOperation, OperationKind} from './records.ts'

export interface Site {
  kind: OperationKind
  /** The kind, or `open(O_TRUNC)`. */
  call: string
  /** A glob that matches the files of this site, with `*` for numbers and generated names. */
  file: string
}

const SYNCS: ReadonlySet<OperationKind> = new Set(['fsync', 'fdatasync', 'msync', 'sync'])
const ERRORS: Readonly<Record<number, string>> = {5: 'EIO', 28: 'ENOSPC'}

export function isSync({kind}: Pick<FileOperation, 'kind'>): boolean {
  return SYNCS.has(kind)
}

/** A read, or an open that changes nothing. */
export function isRead({kind}: {kind: string}): boolean {
  return kind === 'read' || kind === 'open'
}

/** False if no rule can give it a fault: it has no system call of its own. */
export function canMeetFault({isMapped, isAsynchronous}: FileOperation): boolean {
  return !isMapped && !isAsynchronous
}

export function errorName(error: number): string {
  return ERRORS[error] ?? `error ${error}`
}

/** The site of a rename has its new name. */
export function siteOf(operation: FileOperation): Site {
  const {kind, byOpen} = operation
  const {path, to} = operation.generic ?? operation
  const name = kind === 'symlink' ? path : to || path
  return {kind, call: byOpen ? 'open(O_TRUNC)' : kind, file: filePattern(name)}
}

/** The patterns of the files that an operation concerns. A rename has two. */
export function filesOf(operation: FileOperation): string[] {
  const {path, to} = operation.generic ?? operation
  return (operation.kind === 'symlink' ? [path] : [path, to]).filter(name => name !== '').map(filePattern)
}

/** An absent field matches all. */
export function matchesSite({call, file}: Partial<Pick<Site, 'call' | 'file'>>, site: Site): boolean {
  return (call ?? site.call) === site.call && (file ?? site.file) === site.file
}

/** `fsync *.log` */
export function siteName({call, file}: Pick<Site, 'call' | 'file'>): string {
  return `${call} ${file}`
}

/** Do two sites differ at most in one directory with a generated name, as the same file of two partitions does? */
export function areSiblings(a: string, b: string): boolean {
  if (a === b || a.at(-1) !== b.at(-1)) return a === b
  const [ours, theirs] = [a, b].map(site => site.split(/[ /]/))
  const [at, ...others] = ours.flatMap((part, index) => (part === theirs[index] ? [] : index))
  const isDirectory = ours.length === theirs.length && at < ours.length - 1
  return isDirectory && others.length === 0 && ours[at].includes('*') && theirs[at].includes('*')
}

/** An engine's own directory is `data` within the node's. Paths are shown relative to it. */
export function shownPath(path: string): string {
  return path.replace(/^data\//, '')
}

/** Topics named `WORD-traced` or `WORD-traced-REST` share their sites, because the same code writes their files. */
export const TOPIC_TAG = 'traced'
const TAGGED_TOPIC = new RegExp(`[a-z]+-${TOPIC_TAG}[a-z\\d-]*`, 'g')

/**
 * A random id can look like a word by chance: one in a hundred does among those of eight letters and digits. These
 * are recognised by their length and position, whatever characters were drawn.
 */
const ID_FORMATS = [
  // A UUID.
  /[\da-fA-F]{8}(?:-[\da-fA-F]{4}){3}-[\da-fA-F]{12}/,
  // After a short code, as in NATS's `S-R3F-` and RabbitMQ's `2F_`.
  /(?<=\b[A-Z]?\d[A-Z][_-](?:[A-Z\d]{1,2}[_-])?)[A-Za-z\d]{8,}/,
  // Base 32 or 36, longer than a word, and no word with a counter.
  /(?![A-Z]+\d{6,}(?![A-Z\d]))[A-Z\d]{15,}/,
  // The names of mkstemp and of Python's tempfile.
  /(?<=\bte?mp[._-])[A-Za-z\d]{6}/,
  /tmp(?!\d+\b)(?:[a-z\d_]{8}|[A-Za-z\d]{6})(?<!tmp_[a-z]{7})/,
]
const ID = new RegExp(`(?<![A-Za-z\\d])(?:${ID_FORMATS.map(format => format.source).join('|')})(?![A-Za-z\\d])`, 'g')
/** A Kafka Uuid or a Nano ID, in which `-` and `_` are digits. It does not begin with a word. */
const BASE64_ID = /(?<![\w-])(?![a-z]{4,}[_-])[\w-]{21,22}(?![\w-])/g

const patterns = new Map<string, string>()

/** `data/orders-0/00000000000000000120.log` gives `orders-*` and `*.log`, joined by a slash. */
export function filePattern(path: string): string {
  if (patterns.size > 10_000) patterns.clear()
  const pattern =
    patterns.get(path) ??
    shownPath(path)
      .replace(TAGGED_TOPIC, '*')
      .replace(BASE64_ID, name =>
        /[a-z]/.test(name) && name.split(/[_-]/).some(word => /[A-Z]/.test(word) && isRandom(word)) ? '*' : name,
      )
      .replace(ID, '*')
      .replace(/[^\s/._-]+/g, generalise)
      .replace(/\*(?:[_-]*\*)+/g, '*')
  patterns.set(path, pattern)
  return pattern
}

/** Hexadecimal numbers and random identifiers vary as a whole; in other words only the digits do. */
function generalise(word: string): string {
  const isHex = /^[\da-f]+$/i.test(word) && (/\d/.test(word) || word.length >= 6)
  return isHex || isRandom(word) ? '*' : word.replace(/\d+/g, '*')
}

/** Mixed case that is not camel case, or letters between digits. */
function isRandom(word: string): boolean {
  const isCamelCase = /^[A-Za-z][a-z]{2,}([A-Z][a-z]{2,})*\d*$/.test(word)
  const isMixedCase = /[a-z]/.test(word) && /[A-Z]/.test(word) && !isCamelCase
  const lettersAfterDigits = word.match(/\d[A-Za-z]/g)?.length ?? 0
  return word.length >= 6 && (isMixedCase || lettersAfterDigits >= (word.length >= 8 ? 1 : 2))
}

/** Matches paths as a `FaultRule` with this pattern does (native/faults.c). */
export function pathMatcher(pattern: string): (operation: Pick<FileOperation, 'path' | 'to'>) => boolean {
  const source = pattern.replace(/\*+|\?|[^\w/]/gu, token => {
    if (token.startsWith('*')) return token.length > 1 ? '.*' : '[^/]*'
    return token === '?' ? '[^/]' : `\\u{${token.codePointAt(0)?.toString(16)}}`
  })
  const regex = new RegExp(`(?:^|/)${source}$`, 'su')
  return ({path, to}) => [path, to].some(name => name !== '' && regex.test(name))
}

/** `rename manifest.tmp manifest`, `write 000001.log: 61 bytes at 4,096` */
export function describeOperation(operation: FileOperation, {brief = false} = {}): string {
  const {kind, path, to, at, length, error, isDirectory, isInjected} = operation
  const names = [path, to].filter(Boolean).map(name => `${shownPath(name)}${isDirectory ? '/' : ''}`)
  const text = [siteOf(operation).call, ...names].join(' ')
  if (error) return `${text} fails with ${errorName(error)}`
  if (isInjected) return `${text} stores only ${formatCount(length)} bytes`
  if (brief) return text
  if (kind === 'chmod') return `${text} to ${((operation.mode ?? 0) & 0o7777).toString(8)}`
  if (kind === 'write' || kind === 'allocate' || operation.isOfRange)
    return `${text}: ${formatCount(length)} bytes at ${formatCount(at)}`
  return kind === 'truncate' && !operation.byOpen ? `${text} to ${formatCount(at)} bytes` : text
}
