// Compares a run that has an injected error with the same run without the error. Most later operations are the same in
// both runs, and their crashes have been tried in the run without the error.

import type {FileSystemModel} from '../../../base/contracts/power-loss.ts'
import type {NodeId} from '../../../base/ids.ts'
import type {Step} from '../../../disk/power-loss/states/step.ts'
import type {OperationKind} from '../../../disk/tracer/records.ts'
import {isSync} from '../../../disk/tracer/sites.ts'
import {suspicionOf} from '../diagnosis/patterns.ts'
import type {NodeStep, Timeline} from '../trace/timeline.ts'
import {UnsyncedSites} from './unsynced-sites.ts'

/**
 * Why an operation of a run with an error needs crashes of its own.
 *
 * - `failed`: the operation has met the error.
 * - `new site`: the run without the error lacks the operation's site, or lacks this suspicious pattern at the site.
 * - `new order`: the operation is part of the error's handling, and has an unusual predecessor or unsynced changes.
 * - `handling`: the operation is part of the error's handling, and is like a usual operation.
 * - `new unsynced changes`: the operation comes later, and removes or renames a file while a change is unsynced that is
 * usually durable by then. After any other operation, losing that change does no more harm than at the run's end.
 */
export type Deviation = 'failed' | 'new site' | 'new order' | 'handling' | 'new unsynced changes'

/**
 * The handling of an error lasts for this many syncs. The first sync may complete the cleanup, and the second a further
 * write.
 */
const SYNCS_OF_HANDLING = 2
const REMOVALS: readonly OperationKind[] = ['unlink', 'rmdir', 'rename', 'exchange', 'truncate']

/**
 * Keys for an operation and its surroundings. The operation deviates if the run without the error lacks one of the
 * keys.
 */
interface Situation {
  site: string
  withPredecessor: string
  withEachUnsyncedSite: string[]
}

const usualSituations = new WeakMap<Timeline, Set<string>>()

/** Returns the deviating operations of the node that has met the error. `source`: the run without the error. */
export function deviationsOf(
  run: Timeline,
  failed: NodeStep,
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
function endOfHandling(run: Timeline, {node, step}: NodeStep): number {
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

/**
 * Changes before `firstIndex` are left out. Otherwise, a file that the error has left unsynced would make all later
 * steps deviate.
 */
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
    const site = `${step.site}|${suspicionOf(disk, step)?.pattern}`
    const withEachUnsyncedSite = unsynced.latest.map(other => `${site}|with ${other}`)
    yield [step, {site, withPredecessor: `${site}|after ${disk.steps[step.index - 1]?.site}`, withEachUnsyncedSite}]
  }
}
