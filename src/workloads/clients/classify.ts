import type {OperationResult} from '../../checks/evidence.ts'

/**
 * Kafka error codes that guarantee that nothing was appended. Those that Metadata also returns (3, 17, 29) are
 * excluded: a client that loses its connection during a send refreshes its metadata, and that error says nothing about
 * the send.
 */
const DEFINITE_FAILURES: ReadonlySet<number> = new Set([2, 10, 19, 45, 47, 87])

/** A failure that the client has classified itself. */
export class OperationFailed extends Error {
  readonly result: 'fail' | 'info'

  constructor(result: 'fail' | 'info', error: string) {
    super(error)
    this.result = result
  }
}

/**
 * Classifies a failed send. Only a broker's response can guarantee that nothing was appended; after a timeout, a lost
 * connection or any other error, the outcome is unknown. The same holds if the send may have been retried
 * (`triedBefore`): a write can time out waiting for its replicas and stay in the log, while its retry is rejected with
 * NOT_ENOUGH_REPLICAS.
 */
export function classifyFailure(
  thrown: unknown,
  triedBefore = false,
): {result: Extract<OperationResult, 'fail' | 'info'>; error: string} {
  if (thrown instanceof OperationFailed) return {result: thrown.result, error: thrown.message}
  const root = rootOf(thrown)
  const code = numberOf(root, 'code')
  const name = textOf(root, 'type') ?? textOf(root, 'code') ?? textOf(root, 'name') ?? 'error'
  const isBrokerError = textOf(root, 'name') === 'KafkaJSProtocolError' || textOf(root, 'type') !== undefined
  return {
    result: !triedBefore && isBrokerError && code !== undefined && DEFINITE_FAILURES.has(code) ? 'fail' : 'info',
    error: name,
  }
}

/** kafkajs wraps the broker's error, which is the innermost cause. */
function rootOf(thrown: unknown): unknown {
  let at = thrown
  for (let depth = 0; depth < 8; depth++) {
    const inner =
      (at as {cause?: unknown; originalError?: unknown} | undefined)?.cause ??
      (at as {originalError?: unknown} | undefined)?.originalError
    if (inner === undefined || inner === null || inner === at) return at
    at = inner
  }
  return at
}

function numberOf(of: unknown, name: string): number | undefined {
  const value = (of as Record<string, unknown> | undefined)?.[name]
  return typeof value === 'number' ? value : undefined
}

function textOf(of: unknown, name: string): string | undefined {
  const value = (of as Record<string, unknown> | undefined)?.[name]
  return typeof value === 'string' && value !== '' ? value : undefined
}
