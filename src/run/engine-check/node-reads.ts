// The kv workload reads through each node. A client that throws a follower's refusal makes that node look broken.

import type {Broker, ClientFactory} from '../../base/contracts/log-client.ts'
import {timeoutClock} from '../../base/io/node/timeout-clock.ts'
import {nodeNames} from '../../base/node-names.ts'
import {ClientSource, type GuardedClient} from '../../workloads/clients/guarded-client.ts'
import type {KvClient} from '../../workloads/kv/client.ts'

const ADDRESS = {bucket: 'engine-check-reads', key: 'engine-check-reads.a'}
const CALL_MS = 3_000
const RETRY_MS = 100

/** A warning that names the nodes through which no read has returned a value or a rejection within `withinMs`. */
export async function failedNodeReads(
  open: ClientFactory<KvClient>,
  brokers: readonly Broker[],
  withinMs: number,
): Promise<string | undefined> {
  const source = new ClientSource(open, () => brokers, [])
  const lastError = async (
    client: GuardedClient<KvClient>,
    method: string,
    call: (store: KvClient, signal: AbortSignal) => Promise<unknown>,
  ): Promise<string | undefined> => {
    let error: string | undefined
    const succeeds = async (): Promise<boolean> => {
      const called = await client.call(method, CALL_MS, call)
      error = 'error' in called ? called.error : undefined
      return error === undefined
    }
    await timeoutClock.until(succeeds, {withinMs, everyMs: RETRY_MS})
    await client.close()
    return error
  }
  const bucket = {bucket: ADDRESS.bucket, replicas: Math.min(3, brokers.length)}
  await lastError(source.guarded(), 'create', async (store, signal) => store.create?.(bucket, {signal}))
  // The workload prefers `readReplica` for its final read.
  const read = async (store: KvClient, signal: AbortSignal): Promise<unknown> =>
    store.readReplica ?? store.get(ADDRESS, {signal})
  const errors = await Promise.all(brokers.map(({id}) => lastError(source.guarded(id), 'get', read)))
  const failed = brokers.filter((_, at) => errors[at] !== undefined).map(({id}) => id)
  if (failed.length === 0) return undefined
  return (
    `Warning: reads through ${nodeNames(failed)} fail, so the kv check cannot pass: ${errors.find(Boolean)}. ` +
    'If followers refuse reads, return {rejected} from get().'
  )
}
