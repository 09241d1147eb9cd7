import type {SafeSetting} from '../base/contracts/engine.ts'
import {UsageError} from '../base/errors.ts'
import {oneLine} from '../base/one-line.ts'

/** Something that a user can change: the unsafe settings that protect this, the fsync setting, or the release. */
export type Remedy = SafeSetting['protects'] | 'fsync' | 'release'

/**
 * The incidents of `verify durability`, mildest first. After a loss, the `remedies` are tried list by list, each in
 * addition to those before it. They play no part in the verdict.
 */
export const INCIDENTS = {
  kill: {title: 'one node is killed', remedies: [['records'], ['release']]},
  power: {title: 'one node loses power', remedies: [['records'], ['fsync'], ['release']]},
  disk: {title: 'one node loses its disk', remedies: [['records'], ['release']]},
  isolate: {title: 'the leader is isolated', remedies: [['records', 'last-replica'], ['release']]},
  'last-kill': {title: 'last replica is killed', remedies: [['records', 'last-replica'], ['release']]},
  'last-power': {title: 'last replica loses power', remedies: [['records', 'last-replica'], ['release'], ['fsync']]},
  'crash-power': {title: 'crashes, then a power loss', remedies: [['records', 'last-replica', 'fsync'], ['release']]},
  'last-disk': {title: 'last replica loses its disk', remedies: [['records', 'last-replica'], ['release']]},
  coordinator: {title: 'coordinator loses its disk', remedies: [['records', 'offsets'], ['release']]},
  snapshot: {title: 'power loss after a snapshot', remedies: [['release'], ['records', 'fsync']]},
  'all-power': {title: 'all nodes lose power', remedies: [['fsync'], ['release']]},
} as const satisfies Record<string, {title: string; remedies: ReadonlyArray<readonly Remedy[]>}>

export type IncidentName = keyof typeof INCIDENTS

export function isIncident(id: string | undefined): id is IncidentName {
  return id !== undefined && Object.hasOwn(INCIDENTS, id)
}

/** The step ids for `--incidents kill,disk`. */
export function parseIncidents(list: string): IncidentName[] {
  return list.split(',').map(name => {
    if (isIncident(name)) return name
    throw new UsageError(`--incidents ${oneLine(name)}: choose from ${Object.keys(INCIDENTS).join(', ')}`)
  })
}
