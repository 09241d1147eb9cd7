import {chronikServerDefinition} from './chronik-server/index.ts'
import {engineFrom} from './defined/engine.ts'
import {builtInDefinition as embeddedDefinition} from './embedded/index.ts'
import type {Engine} from './engine.ts'
import {etcdDefinition} from './etcd/index.ts'
import {kafkaDefinition} from './kafka/index.ts'
import {natsDefinition} from './nats/index.ts'
import {rabbitmqDefinition} from './rabbitmq/index.ts'

export const embedded: Engine = engineFrom('embedded', embeddedDefinition)
export const kafka: Engine = engineFrom('kafka', kafkaDefinition)
export const chronikServer: Engine = engineFrom('chronik-server', chronikServerDefinition)
export const nats: Engine = engineFrom('nats', natsDefinition)
export const etcd: Engine = engineFrom('etcd', etcdDefinition)
export const rabbitmq: Engine = engineFrom('rabbitmq', rabbitmqDefinition)

/** In the order in which they are listed. */
export const ENGINES: readonly Engine[] = [embedded, kafka, chronikServer, nats, etcd, rabbitmq]
