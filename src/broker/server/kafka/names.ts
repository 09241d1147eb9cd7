import {isInternalTopic, isTopicName, METADATA_TOPIC} from '../../../base/ids.ts'

/** Why a name is not a legal topic name, or undefined. */
export function topicNameError(name: string): string | undefined {
  if (isTopicName(name)) return undefined
  if (name.length === 0 || name.length > 249) return `a topic name has 1 to 249 characters, this has ${name.length}`
  if (name === '.' || name === '..') return `"${name}" cannot be a topic name`
  return 'a topic name holds only letters, digits, ".", "_" and "-"'
}

/** The names of the metadata log, and of its directory next to those of the topics. */
const METADATA_NAMES = [METADATA_TOPIC, '__cluster_metadata', '__meta']

/**
 * Whether clients are barred from creating this topic. Covers names that collide with a reserved one: `.` for `_`, as
 * in Kafka, and another case, which many file systems ignore.
 */
export function isReservedTopic(name: string): boolean {
  const normal = name.toLowerCase().replaceAll('.', '_')
  return isInternalTopic(normal) || METADATA_NAMES.includes(normal)
}
