// Writes new keys through every node of a store, and reads recent ones. The `kv` workload checks them.
import type {NodeId} from '../../base/ids.ts'
import {oneOf} from '../../base/random.ts'
import {type Context, newKeys, onlyValueOf} from '../kv/bucket.ts'
import {type EveryNode, NodeClients, sendToEveryNode} from './pace.ts'

const WRITERS_MAX = 32
const READERS_MAX = 16
/** Most reads ask for the newest acknowledged key. The others ask for one of these many, whatever its outcome. */
const RECENT_KEYS = 50

export function useKeysOnEveryNode(context: Context, target: EveryNode): Promise<void> {
  const {prefix: bucket, process, random, signal} = context
  const writers = new NodeClients(WRITERS_MAX, (node, number) => process(`writer-n${node}-${number}`, {node}))
  const readers = new NodeClients(READERS_MAX, (node, number) => process(`reader-n${node}-${number}`, {node}))
  const nextKey = newKeys(context, 'n')
  const recent: string[] = []
  let newest: string | undefined

  const write = (node: NodeId): Promise<void> =>
    writers.use(node, async writer => {
      const key = nextKey()
      if (recent.push(key) > RECENT_KEYS) recent.shift()
      const ended = target.writing(node)
      const {result} = await writer.call('put', {bucket, key, value: onlyValueOf(key)})
      if (result === 'ok') newest = key
      ended(result === 'ok')
    })
  const read = async (node: NodeId): Promise<void> => {
    const key = random.below(4) === 0 && recent.length > 0 ? oneOf(random, recent) : newest
    if (key !== undefined) await readers.use(node, reader => reader.call('get', {bucket, key}))
  }
  return sendToEveryNode(target, signal, {read, write})
}
