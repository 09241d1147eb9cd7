// Two kinds of keys. Registers are read and written through every node at once, which shows stale reads and lost
// updates. All other keys are written once, so that no later write hides a loss.
import type {NodeId} from '../../base/ids.ts'
import {oneOf} from '../../base/random.ts'
import type {Value} from '../../judge/linearizability.ts'
import {type Context, type KvCall, newKeys, onlyValueOf, supports} from './bucket.ts'

/** Per second. Without `readReplica`, the final read needs a call for each key and node. */
const INSERT_RATE = {withReadReplica: 100, without: 20}
const INSERTERS = 4
/** Between two operations of a register's reader or writer. */
const INTERVAL_MS = 120
/** A register is replaced after this many operations, or unknown outcomes. The search is exponential in the latter. */
const OPERATIONS_MAX = 80
const UNKNOWN_MAX = 4
const BACKOFF_MS = 200
const WRITES = ['put', 'put', 'put', 'compareAndSet', 'compareAndSet', 'compareAndSet', 'delete'] as const

interface Register {
  key: string
  /** The value that a call has last shown. */
  value: Value
  operations: number
  unknown: number
}

export async function generate(context: Context): Promise<void> {
  await Promise.all([insertKeys(context), contend(context)])
}

async function insertKeys(context: Context): Promise<void> {
  const {now, pause, prefix: bucket, signal} = context
  const nextKey = newKeys(context, 'w')
  const rate = supports(context.calls, 'readReplica') ? INSERT_RATE.withReadReplica : INSERT_RATE.without
  // They share one schedule, so the others make up for one that waits for an unreachable node.
  let dueMs = now()
  const awaitTurn = (): Promise<void> => {
    dueMs = Math.max(dueMs + 1_000 / rate, now())
    return pause(dueMs - now())
  }
  const insert = async (number: number): Promise<void> => {
    const inserter = context.process(`inserter-${number}`)
    for (; !signal.aborted; await awaitTurn()) {
      const key = nextKey()
      const {result} = await inserter.call('put', {bucket, key, value: onlyValueOf(key)})
      if (result !== 'ok') await pause(BACKOFF_MS)
    }
  }
  await Promise.all(Array.from({length: INSERTERS}, (_, number) => insert(number)))
}

/** Each node has a reader apart from its writer, because a write through an isolated node blocks. */
async function contend(context: Context): Promise<void> {
  const nodes = context.brokers()
  const nextKey = newKeys(context, 'r')
  let register: Register | undefined
  const take = (): Register => {
    if (!register || register.operations >= OPERATIONS_MAX || register.unknown >= UNKNOWN_MAX)
      register = {key: nextKey(), value: null, operations: 0, unknown: 0}
    register.operations++
    return register
  }
  await Promise.all(nodes.flatMap(node => [write, read].map(loop => loop(context, node, take))))
}

async function write(context: Context, node: NodeId, take: () => Register): Promise<void> {
  const {now, pause, prefix: bucket, random, signal} = context
  const writer = context.process(`writer-n${node}`, {node})
  let methods = [...WRITES]
  // All writers start at the same instants, so that they contend.
  for (let n = 0; !signal.aborted; await pause(INTERVAL_MS + 1 - (now() % INTERVAL_MS))) {
    const register = take()
    const address = {bucket, key: register.key}
    const value = `n${node}-${n++}`
    const requests = {
      put: {...address, value},
      compareAndSet: {...address, expected: register.value, value},
      delete: address,
    }
    const method = oneOf(random, methods)
    const call: KvCall = await writer.call(method, requests[method])
    if (call.result === 'ok' && call.value !== false) register.value = method === 'delete' ? null : value
    if (call.result === 'info') register.unknown++
    if (call.unsupported) methods = methods.filter(other => other !== method)
    else if (call.result !== 'ok') await pause(BACKOFF_MS)
  }
}

async function read(context: Context, node: NodeId, take: () => Register): Promise<void> {
  const {pause, prefix: bucket, random, signal} = context
  const reader = context.process(`reader-n${node}`, {node})
  for (; !signal.aborted; await pause(1 + random.below(2 * INTERVAL_MS))) {
    const register = take()
    const call = await reader.call('get', {bucket, key: register.key})
    if (call.result === 'ok') register.value = call.value
    else await pause(BACKOFF_MS)
  }
}
