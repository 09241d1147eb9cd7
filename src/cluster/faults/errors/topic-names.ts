import {decodeFrame} from '../../../protocol/kafka/frames.ts'
import {API_KEYS} from '../../../protocol/kafka/generated/api-keys.ts'
import type {MetadataResponse} from '../../../protocol/kafka/generated/metadata-response.ts'
import type {Rule} from '../interceptor.ts'

/** By topic id. Later versions of Produce, Fetch and OffsetCommit contain only the id. */
export type TopicNames = Map<string, string>

const FIRST_VERSION_WITH_IDS = 10

/** Adds the topics of every Metadata response to `names`, and changes no message. */
export function topicNamesRule(names: TopicNames): Rule {
  return {
    side: 'response',
    matches: ({key, version}) => key === API_KEYS.Metadata && version >= FIRST_VERSION_WITH_IDS,
    apply: ({header, frame}) => {
      const response = decodeFrame('response', header, frame) as MetadataResponse | undefined
      for (const {topicId, name, errorCode} of response?.topics ?? []) if (name && !errorCode) names.set(topicId, name)
    },
  }
}
