import {ChronikError, EXIT} from '../base/errors.ts'
import type {Operation} from '../checks/evidence.ts'

/** The cluster does not work although no fault was injected yet. That says nothing about its recovery. */
export class ClusterUnusable extends ChronikError {
  constructor(cause: string) {
    super('CHRONIK_UNUSABLE', EXIT.unknown, `the cluster is unusable before the first fault: ${cause}`)
  }
}

/** The most frequent error of the writes to these partitions. */
export function whyNoWrites(history: readonly Operation[], partitions: readonly string[]): string {
  const errors = new Map<string, number>()
  for (const {do: what, error, partition, topic} of history)
    if (what === 'send' && error && partitions.includes(`${topic}/${partition}`))
      errors.set(error, (errors.get(error) ?? 0) + 1)
  const [[error] = ['no response']] = [...errors].sort(([, a], [, b]) => b - a)
  return `no write to ${partitions[0]} was acknowledged (${error})`
}
