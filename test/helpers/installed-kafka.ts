import {findKafka, type KafkaInstall, kafkaDefaults} from '../../src/engines/kafka/find.ts'

/** Java and the jars of Apache Kafka; undefined where one of them is missing. */
export function installedKafka(): KafkaInstall | undefined {
  try {
    return findKafka(kafkaDefaults(process.env))
  } catch {
    return undefined
  }
}
