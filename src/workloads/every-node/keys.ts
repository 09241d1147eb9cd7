// Writes new keys through every node of a store, overwrites some, and reads recent ones.
// The `kv` workload checks them.
import type {NodeId} from '../../base/ids.ts'
import {oneOf} from '../../base/random.ts'
import {type Context, newKeys, onlyValueOf} from '../kv/bucket.ts'
import {OverwrittenKeys} from './overwritten-keys.ts'
import {type EveryNode, NodeClients, sendToEveryNode} from './pace.ts'

const WRITERS_MAX = 32
const READERS_MAX = 16
/** Most reads ask for the newest acknowledged key. The others ask for one of these many, whatever its outcome. */
const RECENT_KEYS = 50
/** One in so many acknowledged writes is followed by an overwrite through the same node. */
const OVERWRITE_EVERY = 3

export function useKeysOnEveryNode(context: Context, target: EveryNode): Promise<void> {
  const {prefix: bucket, process, random, signal} = context
  const writers = new NodeClients(WRITERS_MAX, (node, number) => process(`writer-n${node}-${number}`, {node}))
  const readers = new NodeClients(READERS_MAX, (node, number) => process(`reader-n${node}-${number}`, {node}))
  const nextKey = newKeys(context, 'n')
  const recent: string[] = []
  let newest: string | undefined

  const overwritten = new OverwrittenKeys(context)

  const write = (node: NodeId, onAcknowledged: () => void): Promise<void> =>
    writers.use(node, async writer => {
      const key = nextKey()
      if (recent.push(key) > RECENT_KEYS) recent.shift()
      const ended = target.writing(node)
      const {result} = await writer.call('put', {bucket, key, value: onlyValueOf(key)})
      ended(result === 'ok')
      if (result !== 'ok') return
      newest = key
      onAcknowledged()
      const mayOverwrite = !signal.aborted && target.writesAtOnce(node) > 0
      if (mayOverwrite && random.below(OVERWRITE_EVERY) === 0) await overwritten.write(writer)
    })
  const get = async (node: NodeId, key: string | undefined): Promise<void> => {
    if (key !== undefined) await readers.use(node, reader => reader.call('get', {bucket, key}))
  }
  const read = async (node: NodeId): Promise<void> => {
    const key = random.below(4) === 0 && recent.length > 0 ? oneOf(random, recent) : newest
    const readsOverwritten = random.below(2) === 0
    await Promise.all([get(node, key), readsOverwritten && readers.use(node, reader => overwritten.read(reader))])
  }
  return sendToEveryNode(target, signal, {read, readNewest: node => get(node, newest), write})
}
