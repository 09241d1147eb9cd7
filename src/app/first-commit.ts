// A crash on partitions that have no committed offset, as after a first deployment or after offsets have expired.
import {partitionName} from './checks/evidence.ts'
import {add, crash, kill} from './faults.ts'
import {START_MS} from './readiness.ts'
import type {Session} from './session.ts'
import {catchUp} from './settle.ts'
import {partitionsOf} from './spec.ts'
import {KEYS} from './templates.ts'

const DOWNTIME_MS_MAX = 3_000

/** Why the step does not apply to this service. */
export function whyNoFirstCommit(session: Session): string | undefined {
  if (session.seen.baseline?.aggregates.length) return 'an aggregate may rebuild its state from the inputs'
  return committedTopics(session).length === 0 ? 'the service commits no offsets of inputs' : undefined
}

/**
 * Deletes the processed inputs together with their offsets, so that the service's other state stays valid. Then it
 * starts one instance, and kills it at its first commit. Returns the reason if it did not get that far.
 */
export async function crashBeforeFirstCommit(session: Session): Promise<string | undefined> {
  const {inputs, seen, service, waits} = session
  const {instances} = service
  inputs.hold()
  const whyNot = await startWithoutOffsets(session, committedTopics(session))
  inputs.flow()
  if (whyNot === undefined) {
    await crash(session, instances[0], 'before')
    const known = seen.inputs.length
    await waits.until('more inputs', () => seen.inputs[known + KEYS]?.result !== undefined, DOWNTIME_MS_MAX)
  }
  await Promise.all(instances.map(instance => add(session, instance)))
  return whyNot
}

async function startWithoutOffsets(session: Session, topics: readonly string[]): Promise<string | undefined> {
  const {observer, seen, service, spec, waits} = session
  const [first] = service.instances
  if (first === undefined || !(await catchUp(session))) return 'the service did not finish its earlier inputs'
  await Promise.all(service.instances.map(instance => kill(session, instance)))
  const error = await session.expire(topics)
  if (error !== undefined) return error
  session.recordFault('offsets deleted')
  await add(session, first)
  // Without a group to assign them, an instance may read only some of the partitions.
  const due = seen.assignments.length > 0 ? partitionsOf(topics).map(partitionName) : []
  const isReading = (): boolean => due.every(name => observer.clients.get(first)?.positions.has(name))
  const withinMs = Math.max(START_MS, spec.standsMs)
  await waits.until(`instance ${first} to fetch`, () => isReading() || !service.of(first), withinMs)
  return isReading() ? undefined : `instance ${first} did not read every partition after its restart`
}

/** If only some input topics have outputs, the others may be tables that the service reads at each start. */
function committedTopics({seen, spec}: Session): string[] {
  const productive = spec.kinds.filter((_, kind) => seen.baseline?.yields[kind].length).map(k => k.topic)
  return spec.inputs
    .filter(topic => productive.length === 0 || productive.includes(topic))
    .filter(topic => seen.commits.some(c => c.topic === topic))
}
