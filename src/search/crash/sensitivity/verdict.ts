// Tells the user what the states of the sensitivity check have shown.

import type {CrashCoverage, Sensitivity} from '../../../base/contracts/crash-search.ts'
import type {Limit} from '../../../base/contracts/limits.ts'
import type {WorkItem} from '../../../base/contracts/work.ts'
import {some} from '../../../base/lists.ts'
import {described} from '../../../checks/anomalies/index.ts'
import {fail} from '../../../checks/verdict.ts'
import {siteName} from '../../../disk/tracer/sites.ts'
import type {CheckResults} from '../check/check-results.ts'
import type {TitledJudgement} from '../finding/verdict.ts'

const SITES_MAX = 8

const IS_BLIND =
  'the test passes even with every file emptied, so it cannot fail; if any loss is acceptable, add --allow-data-loss'

const ONLY_CONSISTENCY: Limit = {
  id: 'durability',
  what: 'durability (only consistency)',
  why: 'The check also passes if all changes of the run are lost. To test durability, let --run print a line on standard output once a change is safe, as with "&& echo saved", and let --check read it and require that change.',
}
const ACCEPTS_ANY_LOSS: Limit = {...ONLY_CONSISTENCY, why: 'The test also passes with every file emptied.'}
const ACCEPTS_MISSING_SYNCS: Limit = {
  id: 'fsyncs',
  what: 'missing fsyncs',
  why: 'The test also passes after power losses as if the program had made no fsync.',
}

/** A test that rejects none of the control states proves nothing. */
export function sensitivityItem({sensitivity, rejectsTornWrite, hasTriedControls}: CheckResults): WorkItem {
  const {emptied, withoutSyncs} = sensitivity
  const item = {kind: 'check', name: 'a failure on a disk that has lost its data'} as const
  if (emptied === 'fails' || withoutSyncs === 'fails' || rejectsTornWrite) return {...item, result: 'pass'}
  if (emptied === undefined && !hasTriedControls) return {...item, result: 'open', reason: 'out of time'}
  return {...item, result: 'open', reason: 'no verdict', detail: emptied === 'passes' ? IS_BLIND : undefined}
}

/** Undefined: the test has detected a loss, or nothing shows that it cannot. `advice`: what to strengthen. */
export function weakTestWarning(
  {emptied, withoutSyncs}: Sensitivity = {},
  advice: string,
): TitledJudgement | undefined {
  if (withoutSyncs === 'fails' || (withoutSyncs === undefined && emptied !== 'passes')) return undefined
  const accepted = [
    emptied === 'passes' && 'with every file emptied',
    withoutSyncs === 'passes' && 'after power losses as if the program had made no fsync',
  ]
  const judgement = fail({
    expected: 'a failure on a disk that has lost data',
    anomalies: [described('weak-check', 'wrong result', `it also passes ${accepted.filter(Boolean).join(', and ')}`)],
    lines: [{label: 'fix', text: advice}],
  })
  const title = `this test cannot detect ${emptied === 'fails' ? 'a missing fsync' : 'a loss'}`
  return {title, judgement: {...judgement, result: 'not applicable', warning: true}}
}

/** What a test cannot show, although it has rejected one of the control states. */
export function sensitivityLimits({emptied, withoutSyncs, withoutChanges}: Sensitivity): Limit[] {
  if (emptied === 'passes' && withoutSyncs !== 'fails') return [ACCEPTS_ANY_LOSS]
  if (withoutChanges === 'passes') return [ONLY_CONSISTENCY]
  return withoutSyncs === 'passes' ? [ACCEPTS_MISSING_SYNCS] : []
}

/** Observations for the report that are no verdicts. */
export function sensitivityNotes({sites}: CrashCoverage): string[] {
  const named = (result: string): string[] => sites.filter(site => site.withoutSync === result).map(siteName)
  const needed = named('fails')
  const others = named('passes')
  return [
    needed.length > 0 && `A state fails without each of these syncs: ${some(needed, SITES_MAX)}.`,
    others.length > 0 &&
      `No state failed without these syncs, so each is either redundant or not tested: ${some(others, SITES_MAX)}.`,
  ].filter(note => note !== false)
}
