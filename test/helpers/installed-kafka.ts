import {findKafka, type KafkaInstall, kafkaDefaults} from '../../src/engines/kafka/find.ts'

/** Java and the jars of Apache Kafka; undefined where one of them is missing. */
export function installedKafka(): KafkaInstall | undefined {
  try {
    return findKafka(kafkaDefaults(process.env))
  } catch {
    return undefined
  }
}

/** Throws, with the command that installs Apache Kafka, if it is missing. */
export function requireKafka(): void {
  findKafka(kafkaDefaults(process.env))
}
