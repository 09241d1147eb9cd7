import {describe, expect, it} from 'vitest'
import type {Call} from '../../src/checks/evidence.ts'
import type {Delivery, QueueClient, QueueGuarantees} from '../../src/workloads/queue/client.ts'
import {queue} from '../../src/workloads/queue/index.ts'
import {checkQueues} from '../../src/workloads/queue/model.ts'
import {runWorkload, verdictOf} from './calls/run-workload.ts'

/** As in AMQP: a receipt is valid only on its client, and closing the client requeues its deliveries. */
function broker(bug?: string): () => QueueClient {
  const ready: string[] = []
  let [published, acknowledgements] = [0, 0]
  return () => {
    const held = new Map<string, string>()
    let tags = 0
    const take = (deliveries: Delivery[]) =>
      deliveries.map(({receipt, value}) => {
        if (held.get(receipt) !== value) ready.push('a receipt of another client')
        held.delete(receipt)
        return value
      })
    return {
      create: async () => ({redeliveryMs: 10, acknowledgementIsFinal: true}),
      async publish({value}) {
        if (++published > 1 || bug !== 'drops a message') ready.push(value)
      },
      receive: async ({max}) =>
        ready.splice(0, max).map(value => {
          held.set(String(++tags), value)
          return {value, receipt: String(tags)}
        }),
      async acknowledge({deliveries}) {
        if (++acknowledgements === 1) throw new Error('timeout')
        const values = take(deliveries)
        if (bug === 'ignores acknowledgements') ready.push(...values)
        return {confirmed: true}
      },
      async reject({deliveries, requeue}) {
        const values = take(deliveries)
        if (requeue) ready.push(...values)
      },
      close: () => void ready.push(...held.values()),
    }
  }
}

describe.concurrent('against a mock', () => {
  const until = (calls: Call[]) => calls.filter(call => call.f === 'acknowledge').length >= 3

  it('passes a queue whose receipts end with their client', async () => {
    expect((await runWorkload(queue, broker(), {until})).verdict.result).toBe('pass')
  })

  it.each([
    [undefined, 'pass'],
    ['drops a message', 'fail'],
  ])('goes on with another queue after a purge without a response: %s', async (bug, result) => {
    const queues = new Map<string, () => QueueClient>()
    const connect = (): QueueClient => {
      const clients = new Map<string, QueueClient>()
      const of = ({queue}: {queue: string}): QueueClient => {
        if (!queues.has(queue)) queues.set(queue, broker(bug))
        return clients.get(queue) ?? (clients.set(queue, queues.get(queue)?.() as never).get(queue) as QueueClient)
      }
      return {
        create: (request, options) => of(request).create(request, options),
        publish: (request, options) => of(request).publish(request, options),
        receive: (request, options) => of(request).receive(request, options),
        acknowledge: (request, options) => of(request).acknowledge(request, options),
        reject: (request, options) => of(request).reject(request, options),
        purge: () => Promise.reject(new Error('timeout')),
        close: () => void [...clients.values()].map(client => client.close()),
      }
    }
    const {verdict} = await runWorkload(queue, connect, {until, failoverTimeoutMs: 800})
    expect([verdict.result, queues.size]).toEqual([result, 2])
  })

  it.each([
    ['drops a message', 'lost'],
    ['ignores acknowledgements', 'undrained'],
  ])('fails a queue that %s', async (bug, kind) => {
    const {verdict, findings} = await runWorkload(queue, broker(bug), {until, failoverTimeoutMs: 800})
    expect(verdict.result).toBe('fail')
    expect(findings().anomalies.map(anomaly => anomaly.kind)).toContain(kind)
  })
})

describe('the check', () => {
  type Step = Partial<Call>
  const deliveries = (value: string, attempt?: number) => [{value, receipt: '1', attempt}]
  const publish = (value: string, result: Call['result'] = 'ok'): Step => ({f: 'publish', request: {value}, result})
  const receive = (value: string, attempt?: number): Step => ({f: 'receive', value: deliveries(value, attempt)})
  const acknowledge = (value: string, confirmed = true): Step => ({
    f: 'acknowledge',
    request: {deliveries: deliveries(value)},
    value: {confirmed},
  })
  const reject = (requeue: boolean): Step => ({f: 'reject', request: {deliveries: deliveries('a'), requeue}})
  const ending = (step: Step, result: Call['result']): Step => ({...step, result, value: undefined})
  const empty: Step = {f: 'receive', value: []}
  const timeout = ending(empty, 'info')
  const purge: Step = {f: 'purge'}
  const listen: Step = {...receive('a'), f: 'listen'}
  const idle: Step = {f: 'listen', value: []}
  const delivered = [publish('a'), receive('a')]
  const acknowledged = [...delivered, acknowledge('a')]
  const both = (...values: string[]): Step[] => [
    publish('b'),
    {f: 'listen', value: values.flatMap(value => deliveries(value))},
    acknowledge('b'),
  ]

  /** One call every 100 ms, and a final read. */
  function history(steps: Step[], guarantees: Partial<QueueGuarantees> = {}, last: Step = empty): Call[] {
    const create = {f: 'create', value: {redeliveryMs: 1, ...guarantees}}
    const final = [publish('z'), receive('z'), acknowledge('z'), last].map((step): Step => ({...step, final: true}))
    return [create, ...steps, ...final].map((step: Step, n) => ({
      number: n + 1,
      workload: 'queue',
      process: 'p',
      invokedAtMs: 100 * n,
      endedAtMs: 100 * n + 10,
      result: 'ok',
      ...step,
      request: {queue: 'q', ...(step.request as object)},
    })) as Call[]
  }
  const isFinal = {acknowledgementIsFinal: true}
  const limited = {deliveryLimit: 2}

  it.each<[string, Call[], string?]>([
    ['a publish with an unknown outcome is not delivered', history([publish('a', 'info')])],
    ['it is delivered only once', history([publish('a', 'info'), receive('a')]), 'stuck'],
    ['a rejected publish is delivered', history([publish('a', 'fail'), receive('a')]), 'unexpected'],
    ['a value is delivered that was not published', history([receive('a')]), 'unexpected'],
    ['a requeued message does not return', history([...delivered, reject(true)]), 'stuck'],
    ['a discarded message does not return', history([...delivered, reject(false)])],
    ['an acknowledgement has an unknown outcome', history([...delivered, ending(acknowledge('a'), 'info')])],
    ['a rejected acknowledgement takes effect', history([...delivered, ending(acknowledge('a'), 'fail')]), 'stuck'],
    ['an acknowledged message returns', history([...delivered, acknowledge('a'), receive('a')])],
    ['the broker rules that out', history([...delivered, acknowledge('a'), receive('a')], isFinal), 'redelivered'],
    ['it was not confirmed', history([...delivered, acknowledge('a', false), receive('a')], isFinal)],
    ['the receive overlaps', history([...delivered, {...acknowledge('a'), endedAtMs: 405}, receive('a')], isFinal)],
    ['it was published twice', history([publish('a', 'info'), ...delivered, acknowledge('a'), receive('a')], isFinal)],
    ['a message ends below the delivery limit', history(delivered, limited), 'stuck'],
    ['the broker counts it at the limit', history([publish('a'), receive('a', 2)], limited)],
    ['lost responses may have used up the limit', history([publish('a'), timeout, timeout], limited)],
    ['they came after the message had gone', history([publish('a'), empty, timeout, timeout], limited), 'lost'],
    ['a purged message is not delivered', history([publish('a'), purge])],
    ['it is', history([publish('a'), purge, receive('a'), acknowledge('a')]), 'purged'],
    ['its publish came late', history([publish('a', 'info'), purge, receive('a'), acknowledge('a')])],
    ['a purge removes a later message', history([purge, publish('a')]), 'lost'],
    ['it was rejected', history([publish('a'), ending(purge, 'fail')]), 'lost'],
    ['a subscription has the only delivery', history([publish('a'), listen]), 'stuck'],
    ['it returns a prefetched message late', history([idle, ...acknowledged, listen], isFinal)],
    ['it was opened after the acknowledgement', history([...acknowledged, listen], isFinal), 'redelivered'],
    ['it was reopened', history([idle, ...acknowledged, ending(idle, 'info'), listen], isFinal), 'redelivered'],
    ['it had returned a later message', history([idle, ...acknowledged, ...both('b', 'a')], isFinal), 'redelivered'],
    ['it returns the later message second', history([idle, ...acknowledged, ...both('a', 'b')], isFinal)],
    ['a backlog remains', history([], {}, {f: 'status', value: {backlog: 1}}), 'undrained'],
  ])('%s', (_, calls, kind) => {
    const {anomalies} = checkQueues(calls as never)
    expect(anomalies.map(anomaly => anomaly.kind)).toEqual(kind ? [kind] : [])
    expect(verdictOf(queue, {calls}).result).toBe(kind ? 'fail' : 'pass')
  })

  it('is unknown if a purge without a response may have removed every message', () => {
    const calls = history([ending(purge, 'info'), publish('a')])
    expect([checkQueues(calls as never).anomalies, verdictOf(queue, {calls}).result]).toEqual([[], 'unknown'])
  })

  it('is unknown if the final read was cut short', () => {
    expect(verdictOf(queue, {calls: history([publish('a')], {}, timeout)}).result).toBe('unknown')
  })
})
