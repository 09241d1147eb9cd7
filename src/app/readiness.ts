import {once} from 'node:events'
import net from 'node:net'
import {partitionName} from './checks/evidence.ts'
import {isUrl} from './http.ts'
import {fill} from './placeholders.ts'
import type {Session} from './session.ts'
import {PARTITIONS, partitionsOf} from './spec.ts'
import {ADDRESS_HINT} from './start-hints.ts'

/** Large services take long to start. */
export const START_MS = 90_000
/** Incremental rebalancing gives a new member its partitions after up to two heartbeats of 5 s. */
const BALANCE_MS = 12_000

/** Waits until the service can take its first input. Throws the reason if it never can. */
export async function started(session: Session): Promise<void> {
  const {service, spec} = session
  const hasExited = (): boolean => service.instances.length < spec.instances
  let why: string | undefined
  await session.waits.until(
    'the service to start',
    async () => {
      why = await whyNotStarted(session)
      return why === undefined || hasExited()
    },
    Math.max(START_MS, spec.standsMs),
  )
  if (why === undefined)
    await session.waits.until(
      'every instance to get partitions',
      () => service.instances.every(n => hasWork(session, n)),
      BALANCE_MS,
    )
  if (why !== undefined || hasExited()) throw session.untestable(why ?? 'an instance has exited')
  session.progress.touch()
}

/** Waits until an instance that was started or resumed takes part in the work. The checks judge one that never does. */
export async function joined(session: Session, instance: number): Promise<void> {
  const isGone = (): boolean => !session.service.of(instance)
  await session.waits.until(
    `instance ${instance} to connect`,
    async () => isGone() || (await isUp(session, instance)),
    START_MS,
  )
  await session.waits.until(
    `instance ${instance} to get partitions`,
    () => isGone() || hasWork(session, instance),
    BALANCE_MS,
  )
  session.progress.touch()
}

async function whyNotStarted(session: Session): Promise<string | undefined> {
  const {progress, seen, service, spec, observer} = session
  const clients = [...observer.clients.values()]
  const up = await Promise.all(service.instances.map(n => isUp(session, n)))
  const late = service.instances[up.indexOf(false)]
  if (seen.source === 'feed')
    return late === undefined ? undefined : `nothing listens at the --feed URL of instance ${late}`
  if (!clients.some(c => c.isConnected)) return `it never connected to the brokers. ${ADDRESS_HINT}`
  if (seen.source === 'none' && progress.processed === 0) return `it writes nothing to ${spec.outputs.join(', ')}`
  const unread = partitionsOf(spec.inputs)
    .map(partitionName)
    .filter(name => !clients.some(c => c.positions.has(name)))
  if (unread.length > 0) return `it is connected, but does not read ${unread.join(', ')}`
  return late === undefined ? undefined : `instance ${late} has not connected or has not joined its group`
}

async function isUp({seen, service, spec, observer}: Session, instance: number): Promise<boolean> {
  const {feed = ''} = spec
  if (seen.source === 'feed') return !isUrl(feed) || accepts(new URL(fill(feed, service.values.get(instance) ?? {})))
  const clients = observer.clients.get(instance)
  const members = clients?.members.all ?? []
  return clients?.isConnected === true && (members.length === 0 || members.some(member => member.assigned))
}

/** It fetches all partitions that it was assigned, and has some if there are enough for every instance. */
function hasWork({seen, service, spec, observer}: Session, instance: number): boolean {
  const clients = observer.clients.get(instance)
  if (!clients) return false
  // A service behind a URL may connect to the brokers at its first request.
  if (seen.source !== 'topics') return clients.isConnected || isUrl(spec.feed ?? '')
  const {members, positions} = clients
  if (!seen.assignments.some(a => a.instance === instance)) return positions.size > 0
  if (members.assigned.length === 0) return service.instances.length > PARTITIONS.length
  return members.assigned.every(one => positions.has(partitionName(one)))
}

async function accepts({hostname, port, protocol}: URL): Promise<boolean> {
  const socket = net.connect(Number(port) || (protocol === 'https:' ? 443 : 80), hostname.replace(/^\[|\]$/g, ''))
  try {
    await once(socket, 'connect', {signal: AbortSignal.timeout(5_000)})
    return true
  } catch {
    return false
  } finally {
    socket.destroy()
  }
}
