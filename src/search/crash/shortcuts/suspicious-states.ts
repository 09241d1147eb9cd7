// Recognises the crash states behind a suspicious operation, such as a rename before the file's fsync.

import type {DiskHistory} from '../../../disk/power-loss/states/disk-history.ts'
import {changesData, type Step} from '../../../disk/power-loss/states/step.ts'
import {suspicionOf} from '../diagnosis/patterns.ts'
import {type CrashState, cutOf, type Timeline} from '../trace/timeline.ts'

/** The cuts after the step `from`, up to and including `until`. */
interface Window {
  from: number
  until: number
}

const windows = new WeakMap<DiskHistory, Window[]>()

/**
 * A state is behind such an operation until the changes that it puts at risk are durable. If the program never syncs
 * them, as with a lock file, that lasts until the first operation after the next acknowledgement.
 */
export function isBehindSuspicion(state: CrashState): boolean {
  const {timeline} = state
  return [...timeline.disks].some(([node, disk]) => {
    const all = windows.get(disk) ?? windowsOf(timeline, disk)
    windows.set(disk, all)
    const cut = cutOf(state, node)
    return all.some(({from, until}) => from < cut && cut <= until)
  })
}

function windowsOf(timeline: Timeline, disk: DiskHistory): Window[] {
  const acknowledgements = timeline.acknowledgements()
  return disk.steps.flatMap(step => {
    if (!suspicionOf(disk, step)) return []
    const durableAt = changesAtRisk(disk, step).reduce((last, one) => Math.max(last, one.durableAt), step.index)
    if (durableAt < Infinity) return {from: step.index, until: durableAt}
    const next = acknowledgements.find(({atMs}) => atMs > step.operation.endedMs)
    return {from: step.index, until: next ? disk.cutAt(next.atMs) : Infinity}
  })
}

function changesAtRisk(disk: DiskHistory, step: Step): Step[] {
  const {kind} = step.operation
  const isOfFile = (other: Step): boolean => other.inode === step.inode
  if (kind === 'rename') return disk.unsyncedAt(step.index).filter(other => isOfFile(other) && changesData(other))
  if (kind === 'unlink') return disk.unsyncedAt(step.index).filter(({operation}) => operation.kind === 'rename')
  // A truncation, and the writes that fill its file again.
  const later = disk.steps.slice(step.index).filter(isOfFile)
  const end = later.findIndex(other => !changesData(other))
  return end < 0 ? later : later.slice(0, end)
}
