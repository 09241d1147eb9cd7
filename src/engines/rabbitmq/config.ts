import {delimiter, join} from 'node:path'
import {UsageError} from '../../base/errors.ts'
import {type EngineNode, isOlder} from '../api.ts'
import {AGENT} from './agent.ts'

type Node = EngineNode<'agent'>

/** Short timers, so that a failure is noticed within seconds. `--set` overrides them. */
const DEFAULTS = {
  net_ticktime: '8',
  'raft.adaptive_failure_detector.poll_interval': '1000',
  'cluster_formation.discovery_retry_limit': '300',
  'log.connection.level': 'error',
  'log.console.use_colors': 'off',
}
const ASSIGNED = /^(listeners|distribution|cluster_formation|default_(user|pass|vhost)|raft\.data_dir)\b/

export function validateSettings(properties: Readonly<Record<string, string>> = {}): void {
  for (const [name, value] of Object.entries(properties)) {
    if (ASSIGNED.test(name)) throw new UsageError(`Cannot set ${name} for RabbitMQ: chronik assigns it.`)
    if (!/^[\w.-]+$/.test(name) || /[\r\n]/.test(value))
      throw new UsageError(`Cannot set ${name} for RabbitMQ: expected a key of rabbitmq.conf, and a value of one line.`)
  }
}

export function serverConfig({listen, members, options}: Node, release: string): string {
  const settings = [
    ...Object.entries({...DEFAULTS, ...renamed(options.properties, release), ...options.properties}),
    ['listeners.tcp.default', listen.client],
    ['cluster_formation.peer_discovery_backend', 'classic_config'],
    ...members.map(({id, number}) => [`cluster_formation.classic_config.nodes.${number}`, id]),
  ]
  return settings.map(([name, value]) => `${name} = ${value}\n`).join('')
}

/** From 4.3.1, the old key is accepted and ignored (`get_config` in rabbit_ra_systems.erl). 4.2 refuses the new one. */
function renamed(properties: Readonly<Record<string, string>> | undefined, release: string): Record<string, string> {
  const entries = properties?.['raft.wal_max_entries']
  return entries === undefined || isOlder(release, '4.3.0') ? {} : {'quorum_queue.wal_max_entries': entries}
}

/** Nothing of an installation's own configuration or data is used. */
export function environment(node: Node, erlangDir: string): Record<string, string | number> {
  const {configDir, listen} = node
  return {
    PATH: `${erlangDir}${delimiter}${process.env.PATH}`,
    HOME: configDir,
    // Peer discovery starts a further VM, which must use the same ports and interface.
    ERL_AFLAGS: `+S 1 -pa "${configDir}" -start_epmd false -epmd_module ${AGENT} -kernel inet_dist_use_interface {127,0,0,1}`,
    ERL_CRASH_DUMP_BYTES: 0,
    ...Object.fromEntries(node.members.map(({number, advertise}) => [`CHRONIK_PORT_n${number}`, advertise.peer.port])),
    CHRONIK_AGENT_PORT: listen.agent.port,
    // It listens before it starts RabbitMQ, which may wait for a quorum.
    RABBITMQ_BOOT_MODULE: AGENT,
    // The script then replaces itself with the VM.
    RUNNING_UNDER_SYSTEMD: 'true',
    RABBITMQ_SCHEDULER_BIND_TYPE: 'u',
    RABBITMQ_NODENAME: node.id,
    RABBITMQ_DIST_PORT: listen.peer.port,
    RABBITMQ_MNESIA_BASE: node.dir,
    RABBITMQ_CONFIG_FILE: node.configFile,
    RABBITMQ_CONFIG_FILES: join(configDir, 'conf.d'),
    RABBITMQ_CONF_ENV_FILE: join(configDir, 'rabbitmq-env.conf'),
    RABBITMQ_ADVANCED_CONFIG_FILE: join(configDir, 'advanced.config'),
    RABBITMQ_ENABLED_PLUGINS_FILE: join(configDir, 'enabled_plugins'),
    RABBITMQ_PLUGINS_EXPAND_DIR: join(configDir, 'plugins'),
    RABBITMQ_PID_FILE: join(configDir, 'pid'),
    RABBITMQ_LOG_BASE: configDir,
    RABBITMQ_LOGS: '-',
  }
}

/** RabbitMQ asks `erl_epmd` itself for its own port, which then does not contact epmd. */
export function vmArguments({listen}: Node): Array<string | number> {
  return ['-erl_epmd_port', listen.peer.port]
}
