// Picks the operations of a timeline that are worth a crash: one for each site and context.
import {createHash} from 'node:crypto'
import type {NodeId} from '../../base/ids.ts'
import {majorityOf} from '../../base/majority.ts'
import {type Culprit, culprit, suspicionOf} from '../../crash/diagnosis/causes.ts'
import {isChange, type Step} from '../../crash/model/disk-history.ts'
import {nameOfSite, persistedAt} from '../../crash/model/power-loss.ts'
import {PAGE_BYTES} from '../../crash/model/sparse-file.ts'
import type {Operation} from '../../judge/evidence.ts'
import {VALUE_MARK} from './session.ts'
import type {Timeline} from './timeline.ts'

export interface Occurrence {
  node: NodeId
  step: Step
  /** The sites of the changes that are not durable just after it, the latest first. */
  unsyncedSites: string[]
  /** The same for names that ext4 has committed. They are not in `unsyncedSites`. */
  committedSites: string[]
}

/** The occurrences of a site with the same phase, neighbouring operations and unsynced changes. */
export interface Context {
  key: string
  site: string
  phase: string
  suspicion?: Culprit
  occurrences: Occurrence[]
}

/** The number of different sites on each side that belong to a context. */
const NEIGHBOURS = 3
const NEIGHBOURHOOD = 12
const UNSYNCED_MAX = 500

export function contextsOf(timeline: Timeline): Context[] {
  const contexts = new Map<string, Context>()
  for (const [node, disk] of timeline.disks) {
    const first = timeline.firstSteps.get(node) ?? 0
    const own = disk.steps.slice(first)
    const names = disk.steps.map(nameOfSite)
    const sites = names.slice(first)
    let unsynced = disk.unsyncedAt(first).slice(-UNSYNCED_MAX)
    for (const [at, step] of own.entries()) {
      unsynced = [...unsynced.slice(-UNSYNCED_MAX), step].filter(other => other.durableAt > step.index)
      const [unsyncedSites, committedSites] = [false, true].map(isCommitted => {
        const steps = unsynced.filter(other => persistedAt(other, 'ext4') <= step.index === isCommitted)
        return [...new Set(steps.reverse().map(other => names[other.index]))]
      })
      const near = (list: string[]): string => [...new Set(list)].slice(0, NEIGHBOURS).join()
      const before = near(sites.slice(Math.max(0, at - NEIGHBOURHOOD), at).reverse())
      const after = near(sites.slice(at + 1, at + 1 + NEIGHBOURHOOD).slice(0, NEIGHBOURS))
      const {kind, length} = step.operation
      const [site, phase, suspicion] = [sites[at], timeline.phaseOf(step), suspicionOf(disk, step, unsynced)]
      const isLarge = kind === 'write' && length > PAGE_BYTES
      const features = [
        phase,
        site,
        isLarge,
        suspicion?.cause,
        before,
        after,
        unsyncedSites.toSorted(),
        committedSites[0],
      ]
      const key = createHash('sha1').update(features.join('|')).digest('base64')
      const context = contexts.get(key) ?? {key, site, phase, suspicion, occurrences: []}
      contexts.set(key, context)
      context.occurrences.push({node, step, unsyncedSites, committedSites})
    }
  }
  return [...contexts.values()]
}

/** The first write of each of the workload's values on a node, by the value's number. */
export function firstWrites(timeline: Timeline, node: NodeId): Map<string, Step> {
  const writes = new Map<string, Step>()
  for (const step of timeline.disk(node).steps) {
    const {data} = step.operation
    if (!data || !isChange(step)) continue
    const text = Buffer.from(data.buffer, data.byteOffset, data.length).toString('latin1')
    for (const [, number] of text.matchAll(VALUE_MARK)) if (!writes.has(number)) writes.set(number, step)
  }
  return writes
}

export function numberOf({value = ''}: Operation): string {
  return [...value.matchAll(VALUE_MARK)][0][1]
}

/** An acknowledgement that came before a majority had written the record, or had made it durable. */
export interface EarlyAcknowledgement {
  atMs: number
  node: NodeId
  suspicion: Culprit
}

/** Finds only records that the program stores verbatim. */
export function earlyAcknowledgements(timeline: Timeline, replicas: number): EarlyAcknowledgement[] {
  const writes = [...timeline.disks.keys()].map(node => ({node, steps: firstWrites(timeline, node)}))
  return timeline.acknowledgedBy(Infinity).flatMap(send => {
    const atMs = send.endedAtMs ?? 0
    const copies = writes.flatMap(({node, steps}) => {
      const step = steps.get(numberOf(send))
      const syncedMs = step && (timeline.disk(node).steps[step.durableAt]?.operation.endedMs ?? Infinity)
      return step && syncedMs ? [{node, step, writtenMs: step.operation.endedMs, syncedMs}] : []
    })
    for (const [time, cause] of [
      ['writtenMs', 'acknowledged-before-write'],
      ['syncedMs', 'not-synced'],
    ] as const) {
      const deciding = copies.toSorted((a, b) => a[time] - b[time])[majorityOf(replicas) - 1]
      if (deciding && deciding[time] > atMs)
        return [{atMs, node: deciding.node, suspicion: culprit(cause, deciding.step)}]
    }
    return []
  })
}
