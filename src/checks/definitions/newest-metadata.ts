import type {NodeId} from '../../base/ids.ts'
import type {MetadataReading} from '../evidence.ts'
import {type Judgement, unknown} from '../verdict.ts'
import {nodeWords} from '../words.ts'

/**
 * The topic metadata of all nodes from the last round of requests. The result is unknown if a node did not respond in
 * that round, because its older response is not comparable.
 */
export function newestMetadata(
  metadata: readonly MetadataReading[],
  nodes: readonly NodeId[],
  expected: string,
): {newest: Map<NodeId, MetadataReading>} | {missing: Judgement} {
  const askedAtMs = metadata.at(-1)?.askedAtMs
  const newest = new Map(metadata.filter(m => m.askedAtMs === askedAtMs).map(m => [m.node, m]))
  const missing = nodes.filter(n => !newest.has(n))
  if (missing.length === 0) return {newest}
  const seen = `no response from ${nodeWords(missing)}`
  return {missing: unknown({expected, seen, because: 'this check needs a response from every node', nodes: missing})}
}
