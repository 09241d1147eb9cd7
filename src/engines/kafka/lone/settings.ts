import type {EngineNode} from '../../api.ts'
import {propertiesOf} from '../properties.ts'

/** The user's listeners are replaced, because they may need peers or credentials, or bind other addresses. */
const OF_LISTENERS = /listener|^security\.inter\.broker\.|^sasl\.|^ssl\.|\.reporters$/

const ALONE: Record<string, string> = {
  // The disk names the addresses of other brokers, where another cluster may run by now. None has this listener, so
  // the node connects to none of them.
  'inter.broker.listener.name': 'ALONE',
  'listener.security.protocol.map': 'ALONE:PLAINTEXT,CONTROLLER:PLAINTEXT',
  // The node leads all its partitions, so that the coordinators load their logs.
  'unclean.leader.election.enable': 'true',
  'super.users': 'User:ANONYMOUS',
  'controlled.shutdown.enable': 'false',
  // WarmNodes.java skips the old session. A start needs no periodic heartbeat.
  'broker.session.timeout.ms': '4000',
  'broker.heartbeat.interval.ms': '1000',
  'controller.quorum.election.timeout.ms': '10',
  'controller.quorum.append.linger.ms': '0',
  'metadata.log.max.record.bytes.between.snapshots': '20971520',
  'log.initial.task.delay.ms': '0',
  'log.retention.check.interval.ms': '40',
  'metadata.max.idle.interval.ms': '0',
  'metric.reporters': '',
  'metrics.jmx.exclude': '.*',
  // Several nodes share one small heap.
  'num.network.threads': '1',
  'num.io.threads': '1',
  'background.threads': '2',
  'num.recovery.threads.per.data.dir': '1',
  'group.coordinator.threads': '1',
  'log.cleaner.threads': '1',
  'log.cleaner.dedupe.buffer.size': '1100000',
  'log.cleaner.io.buffer.size': '65536',
  'offsets.load.buffer.size': '65536',
  'transaction.state.log.load.buffer.size': '65536',
  'share.coordinator.load.buffer.size': '65536',
}

/** The node's own settings, with itself as the only voter, and on the ports behind its proxies. */
export function loneProperties(node: EngineNode, release: string): Record<string, string> {
  const own = Object.entries(node.options.properties ?? {}).filter(([name]) => !OF_LISTENERS.test(name))
  const options = {...node.options, properties: Object.fromEntries(own)}
  const usual = propertiesOf({...node, options}, release)
  const listeners = usual.listeners.replace('PLAINTEXT:', 'ALONE:')
  return {
    ...usual,
    ...ALONE,
    listeners,
    'advertised.listeners': listeners,
    'controller.quorum.voters': `${node.id}@${node.listen.peer}`,
  }
}

/** No search lasts this long, and no trace writes this much to a partition. */
const UNREACHED_LIMITS = {
  'retention.ms': 86_400_000,
  'retention.minutes': 1_440,
  'retention.hours': 24,
  'retention.bytes': 16 << 20,
}

/** Do the records of a log with these settings depend on when and how long its node runs? */
export function removesRecords(valuesOf: (name: string) => readonly string[]): boolean {
  const isReached = ([name, limit]: [string, number]): boolean =>
    valuesOf(name).some(value => Number(value) >= 0 && Number(value) < limit)
  const isCompacted = valuesOf('cleanup.policy').some(policy => policy.includes('compact'))
  return isCompacted || Object.entries(UNREACHED_LIMITS).some(isReached)
}
