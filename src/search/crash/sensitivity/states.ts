// Disks that the program could leave only if it were wrong. A test that accepts them cannot detect a loss.
import type {NodeId} from '../../../base/ids.ts'
import type {DiskHistory} from '../../../disk/power-loss/states/disk-history.ts'
import {type Loss, lossOf, persistedAt, siteChangeOf, type Variant} from '../../../disk/power-loss/states/power-loss.ts'
import {isChange, type Step} from '../../../disk/power-loss/states/step.ts'
import {isSync} from '../../../disk/tracer/sites.ts'
import {crashBeforeStop, lastMoment, momentAfter} from '../plan/crashes.ts'
import type {PlanOptions} from '../plan/task.ts'
import {type CrashState, cutOf, endOf, killAfter, killAt, type Timeline} from '../trace/timeline.ts'

/** The syncs of one site that are tried, and the changes on each side of one. */
const SAMPLE = {syncs: 3, changes: 3}

/** The sites of the syncs and synchronous writes that have succeeded. */
export function syncSitesOf(timeline: Timeline): string[] {
  const steps = [...timeline.disks.keys()].flatMap(node => timeline.ownSteps(node))
  return [...new Set(steps.filter(makesDurable).map(({site}) => site))]
}

/** The end of the run, with every file empty. */
export function emptiedState(timeline: Timeline, options: PlanOptions): CrashState {
  return {...crashBeforeStop(timeline, options).kill, isEmptied: true}
}

/** The disk from before the run, with the acknowledgements up to the last, the middle and the first one. */
export function statesWithoutChanges(timeline: Timeline): CrashState[] {
  const end = endOf(timeline)
  const cuts = new Map([...end.cuts.keys()].map(node => [node, 0]))
  const moments = timeline.acknowledgements().map(({atMs}) => atMs)
  return spread(moments.length > 0 ? moments : [end.atMs]).map(atMs => ({...end, atMs, cuts, step: undefined}))
}

/** Power losses of all nodes, as if the program had made no sync at this site, or at any. */
export function* statesWithoutSyncs(timeline: Timeline, options: PlanOptions, site?: string): Generator<CrashState> {
  const {fileSystem} = options
  const isOmitted = (step: Step): boolean => makesDurable(step) && (site ?? step.site) === step.site
  const disks = new Map([...timeline.disks].map(([node, disk]) => [node, disk.withoutSyncs(isOmitted)]))
  const lossAt = (kill: CrashState, variant: Variant): CrashState[] => withLosses(kill, variant, disks)
  const {kill: end} = crashBeforeStop(timeline, options)
  for (const loses of ['everything', 'data'] as const) yield* lossAt(end, {loses, fileSystem})
  const node = [...timeline.disks.keys()].find(one => timeline.ownSteps(one).some(isOmitted))
  if (node === undefined) return
  const real = timeline.disk(node)
  const disk = disks.get(node) as DiskHistory
  const single = (kill: CrashState, loses: 'one' | 'others', step: Step): CrashState[] =>
    lossAt(kill, {loses, ...siteChangeOf(real, cutOf(kill, node), {step}), fileSystem})
  for (const sync of spread(timeline.ownSteps(node).filter(isOmitted))) {
    const exposed = disk.steps
      .slice(0, sync.index + 1)
      .filter(step => isChange(step) && persistedAt(step, fileSystem) > sync.index)
      .filter(({index}) => persistedAt(real.steps[index], fileSystem) === sync.index)
    for (const step of exposed.slice(-SAMPLE.changes).reverse()) {
      const kill = lastMoment(timeline, {node, step}, fileSystem)
      yield* [...lossAt(kill, {loses: 'everything', fileSystem}), ...single(kill, 'one', step)]
    }
    yield* lossAt(momentAfter(timeline, {node, step: sync}), {loses: 'everything', fileSystem})
    const acknowledgement = timeline.acknowledgements().find(({atMs}) => atMs > sync.operation.endedMs)
    if (acknowledgement) yield* lossAt(killAt(timeline, node, acknowledgement.atMs), {loses: 'everything', fileSystem})
    for (const step of real.steps
      .slice(sync.index + 1)
      .filter(isChange)
      .slice(0, SAMPLE.changes))
      yield* single(momentAfter(timeline, {node, step}), 'others', step)
  }
}

/** Power losses that keep only the beginning of a write, as if the program had not made it with RWF_ATOMIC. */
export function* statesWithoutAtomicWrites(timeline: Timeline, {fileSystem}: PlanOptions): Generator<CrashState> {
  const isAtomic = ({operation}: Step): boolean => operation.isAtomic === true
  for (const [node, disk] of timeline.disks) {
    const writes = timeline.ownSteps(node).filter(isAtomic)
    if (writes.length === 0) continue
    const disks = new Map([[node, disk.withoutSyncs(isAtomic)]])
    for (const step of spread(writes))
      yield* withLosses(killAfter(timeline, {node, step}), {loses: 'prefix', fileSystem}, disks)
  }
}

function makesDurable({operation}: Step): boolean {
  // The contents of a file that is moved in count as synced, without any call.
  return !operation.error && (isSync(operation) || (operation.isSynced && !operation.isMapped))
}

/** The last, the middle and the first. */
function spread<T>(all: readonly T[]): T[] {
  const positions = Array.from({length: SAMPLE.syncs}, (_, nth) => ((all.length - 1) * nth) / (SAMPLE.syncs - 1))
  return [...new Set(positions.map(Math.round).reverse())].map(at => all[at])
}

/** The losses that the other histories allow, as those of the real steps. */
function withLosses(kill: CrashState, variant: Variant, disks: ReadonlyMap<NodeId, DiskHistory>): CrashState[] {
  const losses = new Map<NodeId, Loss>()
  for (const [node, disk] of disks) {
    const loss = lossOf(disk, cutOf(kill, node), variant)
    const {steps} = kill.timeline.disk(node)
    if (loss) losses.set(node, new Map([...loss].map(([{index}, remainder]) => [steps[index], remainder])))
  }
  return losses.size > 0 ? [{...kill, variant, losses}] : []
}
