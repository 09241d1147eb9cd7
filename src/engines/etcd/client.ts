import {messageOf} from '../../base/errors.ts'
import type {Broker, KvClient, Rejected} from '../api.ts'
import {decode, encode, keysUnder, rejection} from './gateway.ts'
import {call} from './http.ts'

interface RangeResponse {
  kvs?: Array<{key: string; value?: string}>
}

/** A `serializable` read is served from the node's own copy, without a quorum. */
export function connectKv([node]: readonly Broker[], serializable: boolean): KvClient {
  const write = (method: string, body: object, signal: AbortSignal): Promise<Rejected | undefined> =>
    call(node, method, body, signal).then(() => undefined, rejection)
  const rangeOf = (key: string): object => ({key: encode(key), serializable})
  const getMany = async (keys: string[], signal: AbortSignal): Promise<Array<string | null>> => {
    try {
      const txn = {success: keys.map(key => ({request_range: rangeOf(key)}))}
      const {responses} = await call<{responses: Array<{response_range: RangeResponse}>}>(node, 'kv/txn', txn, signal)
      return responses.map(response => valueIn(response.response_range))
    } catch (error) {
      // The user has lowered max-txn-ops.
      if (keys.length < 2 || !messageOf(error).includes('too many operations')) throw error
      const halves = [keys.slice(0, keys.length >> 1), keys.slice(keys.length >> 1)]
      return (await Promise.all(halves.map(half => getMany(half, signal)))).flat()
    }
  }
  return {
    get: async ({key}, {signal}) => valueIn(await call<RangeResponse>(node, 'kv/range', rangeOf(key), signal)),
    getMany: ({keys}, {signal}) => getMany(keys, signal),
    put: ({key, value}, {signal}) => write('kv/put', {key: encode(key), value: encode(value)}, signal),
    delete: ({key}, {signal}) => write('kv/deleterange', {key: encode(key)}, signal),
    compareAndSet({key, expected, value}, {signal}) {
      const target = expected === null ? {target: 'VERSION', version: 0} : {target: 'VALUE', value: encode(expected)}
      const txn = {
        compare: [{key: encode(key), result: 'EQUAL', ...target}],
        success: [{request_put: {key: encode(key), value: encode(value)}}],
      }
      return call<{succeeded?: boolean}>(node, 'kv/txn', txn, signal).then(
        ({succeeded = false}) => succeeded,
        rejection,
      )
    },
    async readReplica({prefix}, {signal}) {
      const range = {...keysUnder(prefix), serializable: true}
      const {kvs = []} = await call<RangeResponse>(node, 'kv/range', range, signal)
      return Object.fromEntries(kvs.map(({key, value}) => [decode(key), decode(value)]))
    },
    close() {},
  }
}

function valueIn({kvs}: RangeResponse): string | null {
  return kvs?.length ? decode(kvs[0].value) : null
}
