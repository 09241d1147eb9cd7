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

/** Creates one queue of each kind, and any replacement that was attempted, unless that was acknowledged before. */
export async function createQueues(context: Context): Promise<void> {
  const {calls, prefix, process, random, replicas} = context
  const known = calls.find(call => call.f === 'kinds' && call.result === 'ok') as
    | CallOf<QueueClient, 'kinds'>
    | undefined
  const kinds = known ?? (await process('admin').retry('kinds', {}))
  const creations = calls.filter(call => call.f === 'create')
  const specs = new Map(creations.map(({request}) => [request.queue, request]))
  for (const kind of kinds.unsupported ? [undefined] : (kinds.value ?? [])) {
    const queue = kind === undefined ? prefix : `${prefix}-${kind}`
    if (specs.has(queue)) continue
    const unacknowledgedMax = oneOf(random, UNACKNOWLEDGED_MAX)
    specs.set(queue, {queue, replicas, kind, redeliveryMs: REDELIVERY_MS, unacknowledgedMax})
  }
  for (const {name} of queuesIn(creations)) specs.delete(name)
  await Promise.all([...specs.values()].map(spec => process(`${spec.queue} admin`).retry('create', spec)))
}

/** Creates another queue like this one. Undefined if the phase ends first. */
export async function replaceQueue({calls, process, signal}: Context, {name}: Queue): Promise<Queue | undefined> {
  const original = calls.filter(call => call.f === 'create').find(call => call.request.queue === name)
  const queue = replacementOf(name)
  while (original && !signal.aborted) {
    const {value} = await process(`${queue} admin`).retry('create', {...original.request, queue})
    if (value) return {...value, name: queue}
  }
  return undefined
}

export function replacementOf(queue: string): string {
  return `${queue}-2`
}
