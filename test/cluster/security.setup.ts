import {Kafka, type KafkaConfig, logLevel} from 'kafkajs'

export interface Up {
  bootstrap: string[]
  dir: string
  security: {
    level: string
    ca: string
    propertiesFile: string
    kafkajs: Pick<KafkaConfig, 'ssl' | 'sasl'>
    users: Array<{username: string; password: string}>
  }
}

export const UP = ['cluster', 'up', '--new-ports', '--json']

export const QUIET: Partial<KafkaConfig> = {
  clientId: 'test',
  logLevel: logLevel.NOTHING,
  connectionTimeout: 10_000,
  retry: {retries: 0},
}

export async function topicsSeenBy({bootstrap}: Up, config: Pick<KafkaConfig, 'ssl' | 'sasl'>): Promise<string[]> {
  const admin = new Kafka({...QUIET, brokers: bootstrap, ...config}).admin()
  try {
    await admin.connect()
    return await admin.listTopics()
  } finally {
    await admin.disconnect()
  }
}
