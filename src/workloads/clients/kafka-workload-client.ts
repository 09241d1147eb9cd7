import type {KafkaCluster} from '../../protocol/client/metadata.ts'
import {KafkaLogClient} from './kafka-log-client.ts'

/** The connections that the Kafka client of every built-in workload needs. */
export abstract class KafkaWorkloadClient {
  protected readonly cluster: KafkaCluster
  protected readonly logClient: KafkaLogClient

  constructor(cluster: KafkaCluster) {
    this.cluster = cluster
    this.logClient = new KafkaLogClient(cluster)
  }

  close(): void | Promise<void> {
    this.logClient.close()
  }
}
