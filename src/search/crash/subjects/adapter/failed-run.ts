// Reduces a run that has done harm without any fault to a short example, and finds the feature that it needs.
import {realMs} from '../../../../base/io/node/real-time.ts'
import {REPEATS} from '../../diagnosis/diagnose.ts'
import {trialsFor} from '../../diagnosis/threads.ts'
import {type Failed, FailedByItself, harmKindOf} from '../../subject.ts'
import type {AdapterTimeline} from './adapter-timeline.ts'
import {shrink} from './shrink.ts'
import {type Feature, type Store, without} from './store.ts'
import {stepsOf, type Workload} from './workload.ts'

const SHRINKING_MS = 15_000
/** The first of these without which an example passes is left out of the search. Those that cost least come first. */
const SUSPECTS: readonly Feature[] = [
  'concurrent writers',
  'keys',
  'snapshot',
  'a term without a vote',
  'compaction of the whole log',
  'truncation of the whole log',
  'maintain',
  'batch',
  'delete',
  'compact',
  'truncate',
  'vote',
  'large values',
]

export class FailedRun extends FailedByItself {
  readonly timeline: AdapterTimeline
  readonly failed: Failed
  /** The name of the request that has shown the harm. */
  readonly request: string

  constructor(timeline: AdapterTimeline, failed: Failed, request: string) {
    super(failed.violations[0].harm, `without any crash, ${failed.violations[0].message}`)
    this.timeline = timeline
    this.failed = failed
    this.request = request
  }
}

/** Sends a workload, and then reads everything. Returns undefined if that does no harm. */
export type Trial = (workload: Workload, store: Store) => Promise<FailedRun | undefined>

export interface Example {
  /** It has a `failure`. */
  timeline: AdapterTimeline
  /** Absent: the harm needs no optional feature, or does not show in every run. */
  needs: Feature | undefined
  isIntermittent: boolean
}

export async function exampleOf(original: FailedRun, trial: Trial): Promise<Example> {
  const store = original.timeline.store as Store
  const harmOf = ({failed, request}: FailedRun): string => `${request} ${harmKindOf({violation: failed.violations[0]})}`
  const sameFailure = async (workload: Workload, tried = store): Promise<FailedRun | undefined> => {
    const run = await trial(workload, tried)
    return run && harmOf(run) === harmOf(original) ? run : undefined
  }

  let shortest = original
  const steps = stepsOf(original.timeline.historyAt(Infinity), ({number}) => number)
  const endsAtMs = realMs() + SHRINKING_MS
  const shrunk = await shrink(steps, {
    needed: original.failed.violations[0].lost?.map(Number) ?? [],
    trials: trialsFor(original.timeline),
    mayGoOn: () => realMs() < endsAtMs,
    async fails(workload) {
      const run = await sameFailure(workload)
      shortest = run ?? shortest
      return run !== undefined
    },
  })
  const workload = shrunk ?? {steps, hasShortKeys: false}

  const repeats = {tried: 1, failed: 1}
  for (; repeats.tried < REPEATS; repeats.tried++) if (await sameFailure(workload)) repeats.failed++
  const isIntermittent = repeats.failed < repeats.tried

  const isNeeded = async (feature: Feature): Promise<boolean> =>
    (feature === 'large values' || store.supports.has(feature)) && !(await trial(workload, without(store, [feature])))
  let needs: Feature | undefined
  for (const feature of isIntermittent ? [] : SUSPECTS) needs ??= (await isNeeded(feature)) ? feature : undefined

  // This tells the bugs of one store apart, also in a list of accepted findings.
  const kind = `${original.request} without a fault, with ${needs ?? 'the required requests'}`
  const {timeline, failed} = shortest
  const violations = failed.violations.map(one => ({...one, anomalies: [...(one.anomalies ?? []), kind]}))
  timeline.failure = {...failed, violations, repeats}
  return {timeline, needs, isIntermittent}
}
