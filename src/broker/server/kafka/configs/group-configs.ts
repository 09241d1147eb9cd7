import type {Configs} from '../../backend.ts'
import {type Definitions, int} from './definitions.ts'
import {ConfigSource, type DescribedConfig, describedConfig, valueIn} from './described.ts'

const HEARTBEAT = 'consumer.heartbeat.interval.ms'
const SESSION = 'consumer.session.timeout.ms'

/** For groups with `group.protocol=consumer`. The bounds are wider than Kafka's, because labs need short sessions. */
export const GROUP_CONFIGS: Definitions = {
  // Kafka's 5 s are too long for a lab: a rebalance takes two heartbeats.
  [HEARTBEAT]: {...int(10), byDefault: '1000', documentation: 'How often members are told to send a heartbeat.'},
  [SESSION]: {...int(100), byDefault: '45000', documentation: 'How long a member may be silent.'},
}

/** The effective times of a group with these configs. */
export function groupTimes(configs: Configs): {heartbeatMs: number; sessionMs: number} {
  const ms = (name: string): number => Number(configs[name] ?? GROUP_CONFIGS[name].byDefault)
  return {heartbeatMs: ms(HEARTBEAT), sessionMs: ms(SESSION)}
}

/** Why these configs conflict, or undefined. */
export function groupConflict(configs: Configs): string | undefined {
  const {heartbeatMs, sessionMs} = groupTimes(configs)
  return heartbeatMs < sessionMs ? undefined : `${SESSION} (${sessionMs}) has to be above ${HEARTBEAT} (${heartbeatMs})`
}

/** All configurations of a group, by name. */
export function groupConfigs(configs: Configs): DescribedConfig[] {
  return Object.entries(GROUP_CONFIGS).map(([name, definition]) =>
    describedConfig(name, definition, valueIn(configs, name, ConfigSource.GROUP)),
  )
}
