import type {LogAddress} from '../api.ts'

export const METADATA_GROUP = 'rabbitmq_metadata'
/** Ra's name for a queue begins with its virtual host. This is the default one. */
export const QUEUE_PREFIX = '%2F_'

export function nodeName(number: number): string {
  return `n${number}@localhost`
}

/** The queue `NAME-2` is partition 2 of the topic `NAME`. Any other Raft group is a topic with one partition. */
export function partitionOf(group: string): LogAddress {
  const name = (group.startsWith(QUEUE_PREFIX) ? group.slice(QUEUE_PREFIX.length) : group).replaceAll('/', '%2F')
  const [, topic = name, partition = 0] = /^(.+)-(0|[1-9]\d{0,2})$/.exec(name) ?? []
  return {topic, partition: Number(partition)}
}
