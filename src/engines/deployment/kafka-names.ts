// Classes of Kafka's settings.
import {suggestsSecret} from '../../base/secrets.ts'
import {OWNED} from '../kafka/configure.ts'
import {brokerName} from '../kafka/properties.ts'
import type {Settings} from './reader.ts'

export const REPLICAS = 'default.replication.factor'
export const MIN_ISR = 'min.insync.replicas'
export const UNCLEAN = 'unclean.leader.election.enable'
export const OFFSETS_REPLICAS = 'offsets.topic.replication.factor'
const NEVER = '9223372036854775807'

/** The settings that decide whether acknowledged data survives, with Kafka's defaults. */
export const DECISIVE: Readonly<Settings> = {
  [REPLICAS]: '1',
  [MIN_ISR]: '1',
  [UNCLEAN]: 'false',
  [OFFSETS_REPLICAS]: '3',
  'transaction.state.log.replication.factor': '3',
  'transaction.state.log.min.isr': '2',
  'transaction.partition.verification.enable': 'true',
  'log.flush.interval.messages': NEVER,
  'log.flush.interval.ms': NEVER,
  'log.flush.scheduler.interval.ms': NEVER,
  'replica.lag.time.max.ms': '30000',
}

/** Settings that refer to the machine, the network or the distribution that a file was written for. */
const LOCAL = [
  OWNED,
  /listener|^(advertised|zookeeper|remote\.log|rsm|rlmm|config\.providers|confluent|kafka\.rest|broker\.rack)\b/,
  /(^|\.)(urls?|uri|servers|host(\.?name)?|port|endpoint|(?<!per\.data\.)dirs?|location|path|file)$/,
  // Authentication and authorization.
  /(^|\.)(ssl|sasl|security)\.|^(super\.users|allow\.everyone\.|delegation\.token\.)/,
  // Plugins, which may connect to other systems.
  /\.(class|class\.name|classes|reporters)$/,
  // A static KRaft quorum has no use for these.
  /^(inter\.broker\.protocol\.version|log\.message\.format\.version|controller\.quorum\.auto\.join\.enable)$/,
  // Kafka has no such names.
  /^[^.]*$|[^\w.-]/,
]

/** How the names begin that brokers have, and clients do not. */
const OF_BROKER = [
  /^(log|replica|controller|controlled|broker|offsets|unclean|leader|background|queued|share\.coordinator)\./,
  /^(node\.id|process\.roles|(advertised\.)?listeners|zookeeper\.connect|message\.max|metadata\.log|min\.insync)/,
  /^(default\.replication|auto\.(create|leader)|delete\.topic|transaction\.(state|partition|max|abort))/,
  /^(num\.(io|network|partitions|recovery|replica)|group\.(initial|min|max|consumer|coordinator|share)|socket\.\w+\.buffer)/,
]

export function isLocal(name: string): boolean {
  return suggestsSecret(name) || LOCAL.some(pattern => pattern.test(name))
}

export function isOfBroker(name: string): boolean {
  return OF_BROKER.some(pattern => pattern.test(brokerName(name)))
}

/** A topic's settings under the names of the broker's defaults. */
export function topicSettings(config: Settings, replicas?: string): Settings {
  const renamed = Object.entries(config).map(([name, value]) => [brokerName(name), value])
  return {...Object.fromEntries(renamed), ...(Number(replicas) > 0 && {[REPLICAS]: replicas})}
}
