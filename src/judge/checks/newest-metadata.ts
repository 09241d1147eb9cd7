import type {NodeId} from '../../base/ids.ts'
import type {MetadataReading} from '../evidence.ts'
import {type Judgement, unknown} from '../verdict.ts'
import {nodeWords} from '../words.ts'

/**
 * The answers of all nodes about topics when they were asked last; or the result "unknown" when a node gave none then:
 * what it had said before is no answer beside what the others say now.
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
