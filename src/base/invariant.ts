import {ChronikError, EXIT} from './errors.ts'

/** An invariant is violated. Continuing could turn a bug into data loss. */
export class InvariantError extends ChronikError {
  readonly belief: string
  readonly values: Record<string, unknown>

  constructor(description: string, values: Record<string, unknown>) {
    super('CHRONIK_BUG', EXIT.bug, `${description} ${JSON.stringify(values, printable)}`)
    this.name = 'InvariantError'
    this.belief = description
    this.values = values
  }
}

/** Stops the program when a condition that it relies on is false, in every build. State it positively. */
export function invariant(
  condition: unknown,
  description: string,
  values: Record<string, unknown> = {},
): asserts condition {
  if (!condition) throw new InvariantError(description, values)
}

function printable(_key: string, value: unknown): unknown {
  if (typeof value === 'bigint') return value.toString()
  if (value instanceof Uint8Array) return `${value.length} bytes`
  return value
}
