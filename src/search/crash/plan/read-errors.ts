// The reads and opens that fail with EIO. They change nothing, so they are no crash points. But a program that takes an
// unreadable file for an absent one, or a failed read for the end of its log, goes on to lose data.
import {createHash} from 'node:crypto'
import type {DiskHistory} from '../../../disk/power-loss/states/disk-history.ts'
import {isSync, siteOf} from '../../../disk/tracer/sites.ts'
import {type Injection, MAIN_SCRIPT, type NodeStep, type Timeline} from '../trace/timeline.ts'
import {errorsAt, lastingErrorAt} from './injections.ts'
import {recordsAtStake} from './records-at-stake.ts'
import type {Task, TaskGroup} from './task.ts'

/** A run, or a recovery, with more reads and opens than this gets errors only at a sample of them. */
const READS_MAX = {run: 200, recovery: 50}

/** The errors that a sample can have. Each hits one read among so many. */
const CHOICES = {
  first: {indexAmong: () => 0, errorAt: singleErrorAt},
  second: {indexAmong: () => 1, errorAt: singleErrorAt},
  middle: {indexAmong: count => count >> 1, errorAt: singleErrorAt},
  'last but one': {indexAmong: count => count - 2, errorAt: singleErrorAt},
  last: {indexAmong: count => count - 1, errorAt: singleErrorAt},
  lasting: {indexAmong: count => (count - 1) >> 1, errorAt: lastingErrorAt},
} satisfies Record<string, {indexAmong(count: number): number; errorAt: typeof lastingErrorAt}>
type Sample = ReadonlyArray<keyof typeof CHOICES>

const SMALL_SAMPLE: Sample = ['middle']
const USUAL_SAMPLE: Sample = ['first', 'middle', 'last']
/**
 * A record is often read in two calls, its header and its body. The last read often only finds the end of the file, and
 * the one before it has the last record.
 */
const LARGE_SAMPLE: Sample = [...USUAL_SAMPLE, 'second', 'last but one', 'lasting']

/** Traces in the same situation share one sample of errors. */
interface Situation {
  name: string
  sample: Sample
}

/**
 * Returns a single and a lasting error at each read and open, or undefined if there are too many of those. A recovery
 * has had a fault already, so it gets the lasting error only at the first call of each site.
 */
export function everyReadError(timeline: Timeline): TaskGroup[] | undefined {
  const {origin} = timeline
  const reads = readsOf(timeline)
  if (reads.length > READS_MAX[origin ? 'recovery' : 'run']) return undefined
  const recovery = origin ? kindOfShortRecovery(timeline) : []
  const tasks = reads.flatMap((at, nth) => {
    const key = ['read error', ...recovery, at.step.site, nth].join('|')
    const single = taskAt(at, key, () => singleErrorAt(timeline, at))
    if (origin && reads.find(({step}) => step.site === at.step.site) !== at) return single
    return [single, taskAt(at, `${key}|lasting`, () => lastingErrorAt(timeline, at))]
  })
  return groupsOf(timeline, tasks)
}

/** Returns errors at some of the opens of each site, and at some of its reads in each phase. */
export function sampledReadErrors(timeline: Timeline): TaskGroup[] {
  const kinds = new Map<string, NodeStep[]>()
  for (const at of readsOf(timeline)) {
    const kind = at.step.operation.kind === 'read' ? `${at.step.site}|${timeline.phaseOf(at.step)}` : at.step.site
    if (!kinds.get(kind)?.push(at)) kinds.set(kind, [at])
  }
  const tasks = [...kinds].flatMap(([kind, reads]) => {
    const {name, sample} = situationOf(timeline, reads[0])
    const taken = new Set<string>()
    return sample.flatMap(choice => {
      const {indexAmong, errorAt} = CHOICES[choice]
      const index = indexAmong(reads.length)
      const error = `${index} ${errorAt === lastingErrorAt}`
      if (!reads[index] || taken.has(error)) return []
      taken.add(error)
      // The number of reads of a background thread differs between runs, so another read of the site may stand in.
      const action = (): Injection => ({...errorAt(timeline, reads[index]), isOneHitEnough: true, isRepetition: true})
      return taskAt(reads[index], ['read error', name, kind, choice].join('|'), action)
    })
  })
  return groupsOf(timeline, tasks)
}

/** Says whether the program had acknowledged anything before the crash from which it recovers. */
export function followsAcknowledgement({origin}: Timeline): boolean {
  return origin?.timeline.acknowledgements().some(({atMs}) => atMs <= origin.atMs) ?? false
}

/**
 * `first`: the first read of one kind. The errors of a recovery go to the earliest crash that has its
 * situation, and so to the least data. The end of each script therefore is a situation too, because it has the most
 * files.
 */
function situationOf(timeline: Timeline, first: NodeStep): Situation {
  const {origin, script, phases} = timeline
  if (!origin) return {name: script, sample: sampleOfRun(timeline, first)}
  if (timeline.phaseOf(first.step) !== phases[0].name) return {name: 'after a recovery', sample: SMALL_SAMPLE}
  const run = origin.timeline
  if (!run.injected && run.acknowledgements().every(({atMs}) => atMs <= origin.atMs))
    return {name: `a recovery at the end of ${script}`, sample: script === MAIN_SCRIPT ? LARGE_SAMPLE : USUAL_SAMPLE}
  const removesData = recordsAtStake(timeline, origin.node).some(records => records > 0)
  return {name: ['a recovery', followsAcknowledgement(timeline), removesData].join(' '), sample: USUAL_SAMPLE}
}

/** An error in an adapter's run repeats much of its script. Its recoveries make the same opens at less cost. */
function sampleOfRun(run: Timeline, {node, step}: NodeStep): Sample {
  if (!run.requestsBy) return LARGE_SAMPLE
  if (run.script === MAIN_SCRIPT) return step.operation.kind === 'read' ? USUAL_SAMPLE : SMALL_SAMPLE
  const isFirstPhaseOfSite = run.callsAt(node, step.site)[0] === step
  return isFirstPhaseOfSite ? SMALL_SAMPLE : []
}

function singleErrorAt(timeline: Timeline, at: NodeStep): Injection {
  return errorsAt(timeline, at)[0]
}

/** Recoveries that make the same calls in the same order, after the same output, share their errors. */
function kindOfShortRecovery(recovery: Timeline): unknown[] {
  const {origin} = recovery
  const calls = [...recovery.disks].flatMap(([node, {reads}]) => [...recovery.ownSteps(node), ...reads])
  const sites = calls.sort((a, b) => a.operation.endedMs - b.operation.endedMs).map(({site}) => site)
  return [origin?.timeline.responsesBy(origin.atMs), createHash('sha1').update(sites.join()).digest('base64')]
}

function readsOf(timeline: Timeline): NodeStep[] {
  return [...timeline.disks].flatMap(([node, disk]) =>
    disk.reads.flatMap((step, nth) => (opensOnlyToSync(disk, nth) ? [] : {node, step})),
  )
}

/**
 * A directory that the program has just changed is in the cache, so opening it for its fsync needs no read. Programs
 * such as SQLite skip that fsync on purpose if the open fails, because some systems refuse it.
 */
function opensOnlyToSync({reads, steps}: DiskHistory, nth: number): boolean {
  const {index, operation} = reads[nth]
  const next = steps.at(index)?.operation
  if (!next || reads.at(nth + 1)?.index === index) return false
  return isSync(next) && next.isDirectory && next.path === operation.path
}

type ReadTask = Task & Pick<NodeStep, 'step'>

function taskAt({step}: NodeStep, key: string, action: () => Injection): ReadTask {
  return {key, step, action}
}

function groupsOf(timeline: Timeline, tasks: readonly ReadTask[]): TaskGroup[] {
  const bySite = new Map<string, ReadTask[]>()
  for (const task of tasks) if (!bySite.get(task.step.site)?.push(task)) bySite.set(task.step.site, [task])
  return [...bySite.values()].map(required => ({
    kind: 'read error',
    site: siteOf(required[0].step.operation),
    fault: 'error',
    timeline,
    // A program that mishandles the errors of a site mostly does so at its first call.
    required: required.with(0, {...required[0], isLikelyToFail: true}),
  }))
}
