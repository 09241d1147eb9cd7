// Compares a run with an injected error with the run that it repeats. Most of its later operations are the same, and
// have had their crashes there.

import type {FileSystemModel} from '../../../base/contracts/power-loss.ts'
import type {NodeId} from '../../../base/ids.ts'
import type {Step} from '../../../disk/power-loss/states/step.ts'
import type {OperationKind} from '../../../disk/tracer/records.ts'
import {isSync} from '../../../disk/tracer/sites.ts'
import {suspicionOf} from '../diagnosis/causes.ts'
import type {Occurrence, Timeline} from '../trace/timeline.ts'
import {UnsyncedSites} from './unsynced-sites.ts'

/**
 * Why an operation of a run with an error needs crashes of its own.
 *
 * - `failed`: it has met the error.
 * - `new site`: the run without the error lacks its site, or this suspicious pattern at it.
 * - `new order`: it belongs to the handling of the error, and follows another operation than usual, or has other
 *   unsynced changes.
 * - `handling`: it belongs to the handling, and is like a usual operation.
 * - `new unsynced changes`: it comes later, and removes or renames a file while something is unsynced that usually is
 *   not. Other operations cannot make the loss of that worse than it is at the end of the run.
 */
export type Deviation = 'failed' | 'new site' | 'new order' | 'handling' | 'new unsynced changes'

/** The handling lasts for so many syncs: one may complete the cleanup, and the next one a further write. */
const SYNCS_OF_HANDLING = 2
const REMOVALS: readonly OperationKind[] = ['unlink', 'rmdir', 'rename', 'exchange', 'truncate']

/** An operation with what surrounds it. The run without the error may or may not have had each of these names. */
interface Situation {
  site: string
  withPredecessor: string
  withEachUnsyncedSite: string[]
}

const usualSituations = new WeakMap<Timeline, Set<string>>()

/** Returns the deviating operations of the node that has met the error. `source`: the run without the error. */
export function deviationsOf(
  run: Timeline,
  failed: Occurrence,
  source: Timeline,
  fileSystem: FileSystemModel,
): Map<Step, Deviation> {
  const usual = usualSituationsOf(source, fileSystem)
  const handledAtMs = endOfHandling(run, failed)
  const deviationOf = (step: Step, {site, withPredecessor, withEachUnsyncedSite}: Situation): Deviation | undefined => {
    if (step === failed.step) return 'failed'
    if (!usual.has(site)) return 'new site'
    const hasNewUnsynced = withEachUnsyncedSite.some(name => !usual.has(name))
    if (step.operation.endedMs <= handledAtMs)
      return hasNewUnsynced || !usual.has(withPredecessor) ? 'new order' : 'handling'
    return hasNewUnsynced && REMOVALS.includes(step.operation.kind) ? 'new unsynced changes' : undefined
  }
  const deviations = new Map<Step, Deviation>()
  for (const [step, situation] of situationsOf(run, failed.node, fileSystem, failed.step.index)) {
    const deviation = deviationOf(step, situation)
    if (deviation) deviations.set(step, deviation)
  }
  return deviations
}

/** The handling also lasts until the program has acknowledged something again. */
function endOfHandling(run: Timeline, {node, step}: Occurrence): number {
  const later = run.disk(node).steps.slice(step.index + 1)
  const syncs = later.filter(({operation}) => !operation.error && (isSync(operation) || operation.isSynced))
  const acknowledgement = run.acknowledgements().find(({atMs}) => atMs > step.operation.endedMs)
  return Math.max(syncs.at(SYNCS_OF_HANDLING - 1)?.operation.endedMs ?? Infinity, acknowledgement?.atMs ?? Infinity)
}

function usualSituationsOf(source: Timeline, fileSystem: FileSystemModel): Set<string> {
  const known = usualSituations.get(source)
  if (known) return known
  const usual = new Set<string>()
  for (const node of source.disks.keys())
    for (const [, {site, withPredecessor, withEachUnsyncedSite}] of situationsOf(source, node, fileSystem))
      for (const name of [site, withPredecessor, ...withEachUnsyncedSite]) usual.add(name)
  usualSituations.set(source, usual)
  return usual
}

/** Changes before `firstIndex` are left out. A file that an error has left unsynced would make all later steps new. */
function* situationsOf(
  timeline: Timeline,
  node: NodeId,
  fileSystem: FileSystemModel,
  firstIndex = 0,
): Generator<[Step, Situation]> {
  const disk = timeline.disk(node)
  const unsynced = new UnsyncedSites(fileSystem, ({site}) => site)
  for (const step of timeline.ownSteps(node).filter(({index}) => index >= firstIndex)) {
    unsynced.advance(step)
    const site = `${step.site}|${suspicionOf(disk, step)?.cause}`
    const withEachUnsyncedSite = unsynced.latest.map(other => `${site}|with ${other}`)
    yield [step, {site, withPredecessor: `${site}|after ${disk.steps[step.index - 1]?.site}`, withEachUnsyncedSite}]
  }
}
