import type {LogClient} from '../../base/contracts/log-client.ts'
import {
  ADAPTED_METHODS,
  type Adapter,
  IncompleteResult,
  InvalidResult,
  requireMethods,
} from '../clients/guarded-client.ts'
import type {QueueClient} from '../queue/client.ts'
import {REDELIVERY_MS} from '../queue/queues.ts'
import {RESULTS} from '../queue/results.ts'
import {accepted} from './results.ts'
import type {ValueSet, ValueSets} from './value-set.ts'

const BATCH = 100

/** Keeps the values in a queue. A read consumes them, so each is read from the broker only once. */
export function setsInQueue(client: QueueClient, sets: ValueSets): LogClient & Adapter {
  requireMethods(client, ['create', 'publish', 'receive', 'acknowledge', 'close'])
  /** False: the queue has delivered nothing. */
  const consume = async (set: ValueSet, signal: AbortSignal): Promise<boolean> => {
    const queue = set.name
    const deliveries = accepted(await client.receive({queue, max: BATCH}, {signal}))
    if (!RESULTS.receive.safeParse(deliveries).success) throw new InvalidResult('receive()', deliveries, 'deliveries')
    for (const {value} of deliveries) set.consume(value)
    if (deliveries.length > 0) accepted(await client.acknowledge({queue, deliveries, confirm: true}, {signal}))
    return deliveries.length > 0
  }
  const requireNoBacklog = async (queue: string, signal: AbortSignal): Promise<void> => {
    const backlog = accepted(await client.status?.({queue}, {signal}))?.backlog
    if (backlog) throw new IncompleteResult(`${queue} delivers nothing of its backlog of ${backlog}`)
  }
  return {
    [ADAPTED_METHODS]: {append: ['publish'], read: ['receive', 'acknowledge', ...(client.status ? ['status'] : [])]},
    async create(topic, {partitions, replicas, signal}) {
      const [kind] = accepted(await client.kinds?.({}, {signal})) ?? []
      const spec = {replicas, kind, redeliveryMs: REDELIVERY_MS, unacknowledgedMax: 10 * BATCH}
      for (let partition = 0; partition < partitions; partition++) {
        const set = sets.of({topic, partition})
        const guarantees = accepted(await client.create({...spec, queue: set.name}, {signal}))
        if (!RESULTS.create.safeParse(guarantees).success)
          throw new InvalidResult('create()', guarantees, '{redeliveryMs}')
        set.visibleWithinMs = REDELIVERY_MS + guarantees.redeliveryMs
      }
    },
    append(log, value, {signal}) {
      const set = sets.of(log)
      return set.add(value, signal, () => client.publish({queue: set.name, value}, {signal}))
    },
    async read(log, from, {signal}) {
      const set = sets.of(log)
      // Even a read of consumed values shows whether the queue responds.
      await consume(set, signal)
      let isEmpty = false
      let backlogChecked: Promise<void> | undefined
      return set.read(from, async ([element]) => {
        while (!element.isConsumed && !isEmpty) isEmpty = !(await consume(set, signal))
        if (element.isConsumed) return [element.value]
        if (element.state === 'acknowledged') backlogChecked ??= requireNoBacklog(set.name, signal)
        await backlogChecked
        return [null]
      })
    },
    close: () => client.close(),
  }
}
