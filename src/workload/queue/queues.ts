import {oneOf} from '../../base/random.ts'
import type {CallOf, WorkloadContext} from '../calls/definition.ts'
import type {QueueClient, QueueGuarantees} from './client.ts'

export type Context = WorkloadContext<QueueClient>
export type QueueCall = CallOf<QueueClient>

export interface Queue extends QueueGuarantees {
  name: string
}

/** Shorter than a failover, so that deliveries expire during one. */
export const REDELIVERY_MS = 1_000
export const UNACKNOWLEDGED_MAX = [20, 1_000]

/** The queues whose creation was acknowledged. */
export function queuesIn(calls: readonly QueueCall[]): Queue[] {
  return calls.flatMap(call => (call.f === 'create' && call.value ? {...call.value, name: call.request.queue} : []))
}

/** Creates one queue of each kind, unless that was acknowledged before. */
export async function createQueues(context: Context): Promise<void> {
  const {calls, prefix, process, random, replicas} = context
  const known = calls.find(call => call.f === 'kinds' && call.result === 'ok') as
    | CallOf<QueueClient, 'kinds'>
    | undefined
  const kinds = known ?? (await process('admin').retry('kinds', {}))
  const create = async (kind?: string): Promise<void> => {
    const queue = kind === undefined ? prefix : `${prefix}-${kind}`
    const earlier = calls.filter(call => call.f === 'create').findLast(call => call.request.queue === queue)
    if (earlier?.result === 'ok') return
    const unacknowledgedMax = oneOf(random, UNACKNOWLEDGED_MAX)
    const spec = earlier?.request ?? {queue, replicas, kind, redeliveryMs: REDELIVERY_MS, unacknowledgedMax}
    await process(`${queue} admin`).retry('create', spec)
  }
  await (kinds.unsupported ? create() : Promise.all((kinds.value ?? []).map(create)))
}
