import type {AppSpec} from './spec.ts'

/** The variables in which services commonly look for their brokers. */
export const ADDRESS_NAMES = [
  'KAFKA_BROKERS',
  'BOOTSTRAP_SERVERS',
  'KAFKA_BOOTSTRAP_SERVERS',
  'SPRING_KAFKA_BOOTSTRAP_SERVERS',
] as const

export const ADDRESS_HINT = `A list of their addresses is in ${ADDRESS_NAMES.join(', ')}, and replaces {bootstrap} in arguments and --env. For one address, use {broker}; for a hard-coded one, --port`

const COLLISION = /ADDRINUSE|in use|already (bound|running|exists)|\block|LockException|fenced/i
const CONNECTION = /broker|bootstrap|kafka|address|dial tcp|:9092/i

/** What to change for a service that exited at its start, if its log lines or its options suggest anything. */
export function exitHint(
  {command, extraEnv, instances}: Pick<AppSpec, 'command' | 'extraEnv' | 'instances'>,
  logged: string,
  hasConnected: boolean,
): string | undefined {
  if (COLLISION.test(logged))
    return instances > 1 ? 'If its instances collide, use {port}, {dir}, {instance} or --instances 1' : undefined
  if (hasConnected) return undefined
  if ([...command, ...Object.values(extraEnv)].some(text => text.includes('{bootstrap}')))
    return 'It never connected. {bootstrap} is a comma-separated list; if it takes one address, use {broker}'
  return CONNECTION.test(logged) ? `It never connected to the brokers. ${ADDRESS_HINT}` : undefined
}
