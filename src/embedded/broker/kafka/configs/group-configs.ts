import type {Configs} from '../../backend.ts'
import {type Definitions, int} from './definitions.ts'
import {ConfigSource, type ShownConfig, shown, valueIn} from './shown.ts'

const HEARTBEAT = 'consumer.heartbeat.interval.ms'
const SESSION = 'consumer.session.timeout.ms'

/** Of groups with `group.protocol=consumer`. Kafka's bounds are narrower: a lab wants to see a session end soon. */
export const GROUP_CONFIGS: Definitions = {
  // Kafka's 5 s are too long for a lab: a rebalance takes two heartbeats.
  [HEARTBEAT]: {...int(10), byDefault: '1000', documentation: 'How often members are told to send a heartbeat.'},
  [SESSION]: {...int(100), byDefault: '45000', documentation: 'How long a member may be silent.'},
}

/** What holds for a group with these configurations. */
export function groupTimes(configs: Configs): {heartbeatMs: number; sessionMs: number} {
  const ms = (name: string): number => Number(configs[name] ?? GROUP_CONFIGS[name].byDefault)
  return {heartbeatMs: ms(HEARTBEAT), sessionMs: ms(SESSION)}
}

/** Why these do not go together, or undefined. */
export function groupConflict(configs: Configs): string | undefined {
  const {heartbeatMs, sessionMs} = groupTimes(configs)
  return heartbeatMs < sessionMs ? undefined : `${SESSION} (${sessionMs}) has to be above ${HEARTBEAT} (${heartbeatMs})`
}

/** All configurations of a group, by name. */
export function groupConfigs(configs: Configs): ShownConfig[] {
  return Object.entries(GROUP_CONFIGS).map(([name, definition]) =>
    shown(name, definition, valueIn(configs, name, ConfigSource.GROUP)),
  )
}
