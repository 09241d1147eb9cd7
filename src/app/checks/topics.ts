import type {AppEvidence} from './evidence.ts'

/** An input may circle through a retry topic for ever, so only this many of its records there are followed. */
export const READ_BACK_MAX = 10

/** The state topics of Kafka Streams and similar libraries. */
export function isInternal(topic: string): boolean {
  return /^__|-(changelog|repartition)$|^(changelog|repartition)__/.test(topic)
}

/** Does the service read what it writes to this topic, as with a retry topic? A named output is judged as any other. */
export function isReadBack(topic: string, {consumedTopics, outputTopics}: AppEvidence): boolean {
  return consumedTopics.includes(topic) && !outputTopics.includes(topic)
}
