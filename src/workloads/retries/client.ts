import type {ReadResult} from '../../base/contracts/log-client.ts'
import type {Method, WorkloadClient} from '../calls/definition.ts'

/** A message id. Each session numbers its messages from 0, and has one in flight. */
export interface MessageId {
  session: string
  sequence: number
}

/** A log that stores a message once, however often it is sent with the same id. */
export interface RetriesClient extends WorkloadClient {
  /** Creates a topic with one partition, which remembers message ids for at least an hour. Succeeds if it exists. */
  create: Method<{topic: string; replicas: number}>
  /** Returns a string that no other session has, such as a producer id. Any client may then use it. */
  openSession: Method<object, string>
  /** One attempt. For a message that is already stored, it succeeds, with the offset if the broker reports it. */
  publish: Method<MessageId & {topic: string; value: string}, {offset?: number}>
  /** As `LogClient.read`. */
  read: Method<{topic: string; from: number}, ReadResult>
}
