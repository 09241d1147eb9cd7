/** Exit codes of every chronik program, in one table that `chronik help exit-codes` and the README print. */
export const EXIT = {
  ok: 0,
  failed: 1,
  usage: 2,
  unknown: 3,
  environment: 4,
  labState: 5,
  bug: 70,
  diskFailed: 74,
  interrupted: 130,
} as const

export type ExitCode = (typeof EXIT)[keyof typeof EXIT]

export const EXIT_MEANINGS: ReadonlyArray<{code: ExitCode; meaning: string}> = [
  {code: EXIT.ok, meaning: 'success; for a test, a pass, or a shard that has done its part'},
  {code: EXIT.failed, meaning: 'a check failed, or warned with --strict (never another error)'},
  {code: EXIT.usage, meaning: 'invalid usage'},
  {code: EXIT.unknown, meaning: 'unknown or partial result: required work is open, or no check ran'},
  {code: EXIT.environment, meaning: 'environment error: port, engine, Java, Node.js or disk'},
  {code: EXIT.labState, meaning: 'cluster missing, down, busy or set up otherwise; suite not applicable'},
  {code: EXIT.bug, meaning: 'internal error in chronik'},
  {code: EXIT.diskFailed, meaning: "a node's disk failed (nodes only)"},
  {code: EXIT.interrupted, meaning: 'interrupted'},
]

/** An error in `--json` output and in messages between processes. */
export interface ErrorShape {
  code: string
  message: string
  next?: string
  /** Distinguishes the causes of a code that has several. */
  reason?: string
  exitCode: ExitCode
}

/**
 * A user-facing error: a stable `code` (CHRONIK_…), the exit code, a message with the actual values, and optionally the
 * next step as a command that works as printed.
 */
export class ChronikError extends Error {
  readonly code: string
  readonly exitCode: ExitCode
  readonly next?: string
  readonly reason?: string

  constructor(
    code: string,
    exitCode: ExitCode,
    message: string,
    options: {next?: string; reason?: string; cause?: unknown} = {},
  ) {
    super(message, options.cause === undefined ? undefined : {cause: options.cause})
    this.name = 'ChronikError'
    this.code = code
    this.exitCode = exitCode
    this.next = options.next
    this.reason = options.reason
  }

  /** The same error with another message. The code, reason and exit code are kept. */
  reworded({message = this.message, next = this.next}: {message?: string; next?: string}): ChronikError {
    return new ChronikError(this.code, this.exitCode, message, {next, reason: this.reason, cause: this.cause ?? this})
  }

  toShape(): ErrorShape {
    return {code: this.code, message: this.message, next: this.next, reason: this.reason, exitCode: this.exitCode}
  }

  static fromShape(shape: ErrorShape): ChronikError {
    return new ChronikError(shape.code, shape.exitCode, shape.message, {next: shape.next, reason: shape.reason})
  }
}

export class UsageError extends ChronikError {
  constructor(message: string, next?: string) {
    super('CHRONIK_USAGE', EXIT.usage, message, {next})
  }
}

/** A message, ready to be followed by its `next` command. */
export function beforeTry(message: string): string {
  return `${message}${/[.!?)]$/.test(message) ? '' : '.'} Try:`
}

export function messageOf(thrown: unknown): string {
  return thrown instanceof Error ? thrown.message : String(thrown)
}

/** An error in the form of Node's system errors. */
export function systemError(code: string, path: string, message = `${code}: ${path}`): Error {
  return Object.assign(new Error(message), {code, path})
}

/** Node's `code` of a system error (`ENOENT`, …), or undefined. */
export function systemCode(thrown: unknown): string | undefined {
  const code = (thrown as {code?: unknown} | null | undefined)?.code
  return typeof code === 'string' ? code : undefined
}

/** System error codes that point to a disk, a directory or a limit of this machine. */
const ENVIRONMENT_CODES =
  /^(ENOSPC|EDQUOT|EROFS|EACCES|EPERM|EMFILE|ENFILE|EIO|ENOTDIR|EISDIR|ELOOP|ENAMETOOLONG|ENODEV|ENXIO|ESTALE|ERR_FS_EISDIR)$/

/**
 * The error with its path when the environment is to blame, else undefined. `where` is used when the system names no
 * path.
 */
export function environmentError(thrown: unknown, where?: string): ChronikError | undefined {
  if (!ENVIRONMENT_CODES.test(systemCode(thrown) ?? '')) return undefined
  const {path = where} = thrown as {path?: string}
  // `ENOSPC: no space left on device, write`, or `Path is a directory: rm returned EISDIR (is a directory) PATH`
  const [, description = messageOf(thrown)] = /(?:^E[A-Z]+: |returned E[A-Z]+ \()([^,)]+)/.exec(messageOf(thrown)) ?? []
  const message = path === undefined ? messageOf(thrown) : `${path}: ${description}`
  return new ChronikError('CHRONIK_ENVIRONMENT', EXIT.environment, message, {cause: thrown})
}

/** True when the disk or the user's quota has no free space. Unlike other write errors, this one can be retried. */
export function isDiskFull(thrown: unknown): boolean {
  const code = systemCode(thrown)
  return code === 'ENOSPC' || code === 'EDQUOT'
}
