/** A failed or corrupt read. `code` is the system's error code, or EIO if only the content is wrong. */
export class LogReadError extends Error {
  readonly file: string
  readonly at: number
  readonly code: string

  constructor(file: string, at: number, why: string, code: string, cause?: unknown) {
    super(`${file}@${at}: ${why}`, cause === undefined ? undefined : {cause})
    this.name = 'LogReadError'
    this.file = file
    this.at = at
    this.code = code
  }
}

export function isUnreadable(error: unknown): error is LogReadError {
  return error instanceof LogReadError && error.code === 'EIO'
}

export const UNREADABLE = 'the disk cannot be read (EIO)'
