import type {Method, WorkloadClient} from '../calls/definition.ts'
import type {TopicReader} from '../calls/whole-reads.ts'

/** Retention limits that the workload never reaches. Absent: the broker's default. */
export interface TopicSettings {
  maxAgeMs?: number
  maxBytes?: number
}

export interface TopicDescription {
  settings: TopicSettings
  /** The setting of each consumer that exists. */
  consumers: Record<string, number>
  replicas: number
  /** The broker's names for the replicas that are not in sync. Without a leader, that is all of them. */
  outOfSync: string[]
}

/** Manages topics with one partition, and their durable consumers. Each change is one attempt. */
export interface AdministrationClient extends WorkloadClient, TopicReader {
  /** Must not succeed if the topic exists. */
  create: Method<{topic: string; replicas: number; settings: TopicSettings}>
  /** Replaces both settings. */
  configure: Method<{topic: string; settings: TopicSettings}>
  /** Deletes its consumers, too. */
  delete: Method<{topic: string}>
  /** Creates or updates a consumer. `setting` is any number that the broker stores with it. */
  putConsumer: Method<{topic: string; consumer: string; setting: number}>
  deleteConsumer: Method<{topic: string; consumer: string}>
  append: Method<{topic: string; value: string}, {offset: number}>
  /** The topic and these consumers as the client's first broker has them, which may be stale. `null`: no such topic. */
  describe: Method<{topic: string; consumers: readonly string[]}, TopicDescription | null>
}
