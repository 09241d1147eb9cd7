// The words for an engine's data. chronik stores everything under Kafka's terms, but shows those only where they fit.
import type {GroupName} from '../ids.ts'
import {type Lacks, unmetNeed} from './capabilities.ts'
import {DEFAULT_METADATA_GROUP, type EngineContract} from './engine.ts'

export interface Terms {
  container: 'topic' | 'store' | 'queue'
  /** One of the parts of a container that are written and replicated separately. */
  part: 'partition' | 'key set' | 'queue'
  item: 'record' | 'value' | 'message'
}

export function termsOf(lacks: Lacks | undefined): Terms {
  if (!unmetNeed(lacks, ['offsets'])) return {container: 'topic', part: 'partition', item: 'record'}
  if (!unmetNeed(lacks, ['repeatable-reads'])) return {container: 'store', part: 'key set', item: 'value'}
  return {container: 'queue', part: 'queue', item: 'message'}
}

/** Undefined for an engine with a log. */
export function termsWithoutLog(lacks: Lacks | undefined): Terms | undefined {
  const terms = termsOf(lacks)
  return terms.container === 'topic' ? undefined : terms
}

/** How an engine's own Raft group is shown, if its name would suggest a Kafka partition. */
export function groupLabel(
  {metadataGroup, lacks}: Pick<EngineContract, 'metadataGroup' | 'lacks'>,
  group: GroupName,
): string | undefined {
  if (group !== metadataGroup || lacks?.['kafka-protocol'] === undefined) return undefined
  return group === DEFAULT_METADATA_GROUP ? 'the Raft group' : group.replace(/\/0$/, '')
}
