import {decodedWith} from './disk/decoded.ts'
import type {DiskReader, Naming} from './disk/reader.ts'
import {readDataDirectory as readEtcd} from './etcd/disk/index.ts'
import {readRaftStores} from './hashicorp-raft/index.ts'
import {kafkaReader} from './kafka/disk/reader/index.ts'
import {readStore as readNats} from './nats/disk/index.ts'
import {readDataDirectory as readRabbitMq} from './rabbitmq/disk/index.ts'
import {walReader} from './wal/reader/index.ts'

/**
 * The readers that an engine can name in its field `disk`. The `wal` commands read a path with the first of them that
 * recognises it.
 */
export const READERS: Readonly<Record<string, (naming: Naming) => DiskReader>> = {
  nats: decodedWith(readNats),
  'hashicorp-raft': decodedWith(readRaftStores),
  'etcd-wal': decodedWith(readEtcd),
  rabbitmq: decodedWith(readRabbitMq),
  kafka: () => kafkaReader,
  'chronik-wal': () => walReader,
}

export const READER_NAMES: readonly string[] = Object.keys(READERS)
