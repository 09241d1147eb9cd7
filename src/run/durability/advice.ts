// Finds what prevents each loss of a durability run, by repeating the incident with other settings or another release.
import type {FileOrigin, SafeSetting} from '../../base/contracts/engine.ts'
import {INCIDENTS, isIncident, type Remedy} from '../../lab/incidents.ts'
import type {Advice, StepReport} from '../../lab/results.ts'
import {lossWords} from '../../report/durability-table.ts'

/** What could be changed about the cluster that was tested. */
export interface Options {
  unsafe: readonly SafeSetting[]
  /** The setting that makes the broker fsync before it acknowledges, if it is not in force. */
  fsync?: string
  /** A newer release, as `--engine` takes it. */
  release?: string
  /** The producer did not use acks=all. */
  weakAcks?: boolean
  file?: Partial<FileOrigin>
  /** What else an existing cluster needs. */
  furtherSteps?(attempt: Attempt): string[]
}

export interface Attempt {
  set: string[]
  release?: string
}

/** Repeats incidents with acks=all and these changes. A string says why that is not possible. */
export type Rerun = (attempt: Attempt, titles: string[]) => Promise<{steps: StepReport[]; run: string} | string>

/** Each attempt has more changes than the one before it. */
function attemptsFor(remedies: ReadonlyArray<readonly Remedy[]>, options: Options): Attempt[] {
  const attempts = remedies.map((_, at): Attempt => {
    const used = remedies.slice(0, at + 1).flat()
    const set = options.unsafe.flatMap(({name, protects, safe}) => (used.includes(protects) ? `${name}=${safe}` : []))
    if (used.includes('fsync') && options.fsync) set.push(options.fsync)
    return {set, release: used.includes('release') ? options.release : undefined}
  })
  const sizes = attempts.map(attempt => changesOf(attempt, options).length)
  return attempts.filter((_, at) => sizes[at] > (sizes[at - 1] ?? 0))
}

function changesOf({set, release}: Attempt, {weakAcks}: Options): string[] {
  return [...(weakAcks ? ['acks=all'] : []), ...set, ...(release ? [release] : [])]
}

function described(attempt: Attempt, options: Options): Pick<Advice, 'changes' | 'edits' | 'instructions'> {
  const changes = changesOf(attempt, options)
  const {spelled = {}, place} = options.file ?? {}
  const isInFile = changes.some(change => change in spelled)
  return {
    changes,
    edits: isInFile ? changes.map(change => spelled[change] ?? change) : undefined,
    instructions: [...(isInFile ? [`Change the settings ${place}.`] : []), ...(options.furtherSteps?.(attempt) ?? [])],
  }
}

function wentWrong({impact, loss, result}: StepReport): boolean {
  return impact !== undefined && (result === 'fail' || loss !== undefined)
}

/** Adds `advice` to each incident that failed or lost data. Incidents with the same changes share a run. */
export async function addAdvice(steps: readonly StepReport[], options: Options, rerun: Rerun): Promise<void> {
  const open = steps.filter(wentWrong).flatMap(step => {
    const {id} = step
    return isIncident(id) ? {id, step, attempts: attemptsFor(INCIDENTS[id].remedies, options)} : []
  })
  for (;;) {
    const attempt = open.find(({attempts}) => attempts.length > 0)?.attempts[0]
    if (!attempt) return
    const batch = open.filter(({attempts}) => JSON.stringify(attempts[0]) === JSON.stringify(attempt))
    const done = await rerun(
      attempt,
      batch.map(({id}) => id),
    )
    for (const one of batch) {
      const found = outcome(done, one.id)
      one.step.advice = {...described(attempt, options), ...found}
      one.attempts = found.result === 'not prevented' ? one.attempts.slice(1) : []
    }
  }
}

function outcome(done: Awaited<ReturnType<Rerun>>, id: string): Omit<Advice, 'changes'> {
  if (typeof done === 'string') return {result: 'untested', detail: done}
  const {run, steps} = done
  const step = steps.find(one => one.id === id)
  if (!step?.impact || (!wentWrong(step) && step.result !== 'pass'))
    return {result: 'untested', detail: 'the rerun had no verdict', run}
  return {result: wentWrong(step) ? 'not prevented' : 'prevented', detail: `lost ${lossWords(step.impact)}`, run}
}
