// Turns the verdicts of a run into its list of required work.
import type {WorkItem} from '../base/contracts/work.ts'
import {type Judgement, lossOf, nothingApplies, type Verdict} from './verdict.ts'

type Listed = Pick<Judgement, 'result' | 'loss' | 'lacks' | 'warning' | 'work' | 'occasions'> &
  Partial<Pick<Verdict, 'check' | 'title'>>

/** A verdict is one item, unless it has a list of its own. */
export function workOf(all: readonly Listed[]): WorkItem[] {
  const verdicts = all.map(asCounted)
  if (nothingApplies(verdicts)) return verdicts.map(verdict => itemOf({...verdict, result: 'not applicable'}))
  return verdicts.flatMap(verdict => {
    const [own, {work = []}] = [itemOf(verdict), verdict]
    const has = (result: WorkItem['result']): boolean => work.some(item => item.result === result)
    // A list replaces its verdict only if it leads to the same result without the run's other checks.
    return has(own.result) && (own.result === 'fail' || has('pass')) ? work : [...work, own]
  })
}

/** A pass that could not have failed shows nothing. One without a count, such as a lab's assertion, stays a pass. */
function asCounted(verdict: Listed): Listed {
  return verdict.result === 'pass' && verdict.occasions === 0 ? {...verdict, result: 'not applicable'} : verdict
}

/** A permitted loss keeps the promise. */
function itemOf(verdict: Listed): WorkItem {
  const {result, title: name = ''} = verdict
  if (result === 'unknown') return {kind: 'check', name, result: 'open', reason: 'no verdict'}
  return {kind: 'check', name, result: result === 'not applicable' && lossOf(verdict) ? 'pass' : result}
}
