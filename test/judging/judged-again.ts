import {expect} from 'vitest'
import {judgeAgain} from '../../src/cli/commands/report/check.ts'
import {storedRun} from './stored-runs.ts'

/**
 * Judges a stored run as `report check` does, and requires each check to give the result that it gave in the run.
 * `judged` and `failed` have only what today's checks have said. `verdicts` also has those that are carried over.
 */
export function judgedAgain(name: string) {
  const run = storedRun(name)
  const {checks, exitCode} = judgeAgain(run)
  const changed = checks.filter(({was, now}) => now && now.result !== was.result)
  expect(changed, `If the checks are right, record this run anew: ${name}`).toEqual([])
  const judged = checks.flatMap(({was, now}) => (now ? {...now, number: was.number} : []))
  return {
    exitCode,
    report: run.report,
    verdicts: checks.map(({was}) => judged.find(({number}) => number === was.number) ?? was),
    judged,
    failed: judged.filter(({result}) => result === 'fail'),
  }
}
