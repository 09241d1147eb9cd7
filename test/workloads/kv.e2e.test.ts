import {describe, expect, it} from 'vitest'
import type {Broker} from '../../src/base/contracts/log-client.ts'
import type {Call} from '../../src/checks/evidence.ts'
import type {KvClient} from '../../src/workloads/kv/client.ts'
import {kv} from '../../src/workloads/kv/index.ts'
import {runWorkload} from './calls/run-workload.ts'

/** Three copies, which each write changes at once. */
class Store {
  readonly copies = [1, 2, 3].map(() => new Map<string, string>())

  get firstInsert(): string {
    return [...this.copies[0].keys()].find(key => key.includes('.w')) as string
  }

  client(node: number): Required<Omit<KvClient, 'getMany'>> {
    const own = this.copies[node - 1]
    const put = ({key, value}: {key: string; value: string}) => this.copies.map(copy => copy.set(key, value))
    return {
      create: async () => ({}),
      get: async ({key}) => own.get(key) ?? null,
      put: async request => void put(request),
      compareAndSet: async request => (own.get(request.key) ?? null) === request.expected && !!put(request),
      delete: async ({key}) => void this.copies.map(copy => copy.delete(key)),
      readReplica: async ({prefix}) => Object.fromEntries([...own].filter(([key]) => key.startsWith(prefix))),
      close() {},
    }
  }
}

interface Scenario {
  /** Replaces methods of a node's client. */
  change?(correct: Required<Omit<KvClient, 'getMany'>>, node: number, isFinal: boolean): Partial<KvClient> | false
  damage?(store: Store): unknown
  isHealed?: boolean
}

const GET_AND_PUT = {create: undefined, compareAndSet: undefined, delete: undefined, readReplica: undefined}
const withoutPauses: typeof kv = {...kv, run: context => kv.run({...context, pause: () => new Promise(setImmediate)})}
const refuse = () => Promise.reject(new Error('no response'))

async function run({change, damage, isHealed}: Scenario, methods: Partial<KvClient> = {}) {
  const store = new Store()
  let isFinal = false
  const connect = ([{id}]: readonly Broker[]) => ({
    ...store.client(id),
    ...change?.(store.client(id), id, isFinal),
    ...methods,
  })
  const ran = await runWorkload(withoutPauses, connect, {
    until: (calls: Call[]) => calls.length >= 300,
    failoverTimeoutMs: 500,
    finalReadMs: 5_000,
    isHealed,
    beforeFinalRead() {
      isFinal = true
      damage?.(store)
    },
  })
  const anomalies = ran.verdict.result === 'fail' ? ran.findings().anomalies : []
  return {...ran, store, kinds: [...new Set(anomalies.map(({kind}) => kind))]}
}

describe.concurrent.for([
  ['every method', {}],
  ['only get and put', GET_AND_PUT],
] as const)('kv with %s', ([, methods]) => {
  it('passes a correct store', async () => {
    expect((await run({}, methods)).verdict.result).toBe('pass')
  })

  it('passes writes with an unknown outcome, whether or not they took effect', async () => {
    let writes = 0
    const change: Scenario['change'] = (correct, node) =>
      node === 2 && {put: (...args) => (writes++ % 2 ? refuse() : correct.put(...args).then(refuse))}
    expect((await run({change}, methods)).verdict.result).toBe('pass')
  })

  it('passes a store whose followers reject requests', async () => {
    const reject = async () => ({rejected: 'not the leader'})
    const {verdict} = await run({change: (_, node) => node !== 2 && {get: reject, put: reject}}, methods)
    expect(verdict.result).toBe('pass')
  })

  it('names the node that lacks an old key', async () => {
    const {verdict, kinds} = await run({damage: store => store.copies[2].delete(store.firstInsert)}, methods)
    expect([verdict.result, kinds, verdict.nodes]).toEqual(['fail', ['diverged'], [3]])
  })

  it('fails a key that every node has lost', async () => {
    const damage = ({copies, firstInsert}: Store) => copies.map(copy => copy.delete(firstInsert))
    expect((await run({damage}, methods)).kinds).toEqual(['lost'])
  })

  it('fails a value that nobody wrote', async () => {
    const {verdict, kinds} = await run({damage: store => store.copies[1].set(store.firstInsert, 'x')}, methods)
    expect([kinds, verdict.nodes]).toEqual([['unexpected'], [2]])
  })

  it('finds the loss of a key that an earlier final read has seen', async () => {
    const {workload, store, findings} = await run({}, methods)
    store.copies[0].delete(store.firstInsert)
    await workload.finalRead(1_000)
    expect(findings().anomalies).toMatchObject([{kind: 'diverged', nodes: [1]}])
  })

  it.for([
    [true, 'fail'],
    [false, 'pass'],
  ] as const)('a node that does not respond, healed %s: %s', async ([isHealed, result]) => {
    const change: Scenario['change'] = (_, node) => node === 3 && {get: refuse, readReplica: refuse}
    expect((await run({change, isHealed}, methods)).verdict.result).toBe(result)
  })
})

describe.concurrent('kv', () => {
  const stale: Scenario['change'] = (_, node, isFinal) => node === 2 && !isFinal && {get: async () => null}
  const declaresStaleReads = {...GET_AND_PUT, create: async () => ({staleReads: true})}

  it('shows a stale read with the write that it missed', async () => {
    const {verdict, kinds, calls} = await run({change: stale}, GET_AND_PUT)
    const cited = verdict.calls?.map(({number}) => calls.find(call => call.number === number))
    expect([kinds, verdict.nodes]).toEqual([['nonlinearizable'], [2]])
    expect(cited).toMatchObject([{f: 'put'}, {f: 'get', node: 2, value: null}])
  })

  it('permits declared stale reads, but not a node that stays behind', async () => {
    expect((await run({change: stale}, declaresStaleReads)).verdict.result).toBe('pass')
    expect((await run({damage: store => store.copies[1].clear()}, declaresStaleReads)).verdict.nodes).toEqual([2])
  })

  it('fails, but names no node, if any replica may have served a read', async () => {
    const methods = {...GET_AND_PUT, create: async () => ({staleReads: true, readsAnyReplica: true})}
    const {verdict} = await run({damage: store => store.copies[1].clear()}, methods)
    expect([verdict.result, verdict.nodes ?? []]).toEqual(['fail', []])
  })

  it('waits for a replica that lags', async () => {
    const asked = new Set<string>()
    const change: Scenario['change'] = (correct, node) =>
      node === 3 && {
        readReplica: async (request, options) =>
          asked.size < asked.add(request.prefix).size ? {} : correct.readReplica(request, options),
      }
    expect((await run({change})).verdict.result).toBe('pass')
  })

  it('fails a compare-and-set that does not compare', async () => {
    const {kinds} = await run({change: ({put}) => ({compareAndSet: (...args) => put(...args).then(() => true)})})
    expect(kinds).toEqual(['nonlinearizable'])
  })

  it('fails a deletion that has no effect', async () => {
    expect((await run({}, {delete: async () => {}})).kinds).toContain('nonlinearizable')
  })

  it('is unknown if no read succeeds, or a result has the wrong type', async () => {
    expect((await run({}, {get: refuse})).verdict.result).toBe('unknown')
    expect((await run({}, {get: async () => undefined as never})).verdict.result).toBe('unknown')
  })
})

describe.concurrent('kv, if only n2 serves current values in the final read', () => {
  const reject = async () => ({rejected: 'not the leader'})
  const absent = async () => null

  it.for([
    ['both others reject reads', 'pass', reject, reject],
    ['both others fail them', 'unknown', refuse, refuse],
    ['one rejects them, and one serves an empty copy', 'fail', reject, absent],
  ] as const)('and %s: %s', async ([, result, first, third]) => {
    // A client of all nodes finds the leader.
    const store = new Store()
    let isFinal = false
    const connect = (brokers: readonly Broker[]) => {
      const id = brokers.length > 1 ? 2 : brokers[0].id
      const own = store.client(id)
      const get: KvClient['get'] = (...args) => (isFinal && id !== 2 ? (id === 1 ? first : third)() : own.get(...args))
      return {...own, ...GET_AND_PUT, get}
    }
    const {verdict} = await runWorkload(withoutPauses, connect, {
      failoverTimeoutMs: 500,
      finalReadMs: 5_000,
      beforeFinalRead() {
        isFinal = true
      },
    })
    expect(verdict.result).toBe(result)
  })
})
