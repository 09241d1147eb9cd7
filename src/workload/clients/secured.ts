import type {KafkaConfig} from 'kafkajs'
import type {Access} from '../../io/node/client-ports.ts'

/** What kafkajs is told of how the ports are guarded. */
export function securedKafkajs({ca, login}: Access): Pick<KafkaConfig, 'ssl' | 'sasl'> {
  return {...(ca === undefined ? {} : {ssl: {ca: [ca]}}), ...(login ? {sasl: {mechanism: 'plain', ...login}} : {})}
}

interface Platformatic {
  tls?: {ca: string}
  sasl?: {mechanism: 'PLAIN'; username: string; password: string}
}

/** The same for @platformatic/kafka. */
export function securedPlatformatic({ca, login}: Access): Platformatic {
  return {...(ca === undefined ? {} : {tls: {ca}}), ...(login ? {sasl: {mechanism: 'PLAIN', ...login}} : {})}
}
