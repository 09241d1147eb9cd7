import {afterAll} from 'vitest'
import {appChecks} from '../../src/app/checks/checks.ts'
import {type Result, worst} from '../../src/checks/verdict.ts'
import {verdictsOf} from '../../src/report/report.ts'
import {relayEvidence} from '../helpers/app.ts'
import {Home, type Outcome, projectRoot} from '../helpers/chronik.ts'

export const home = new Home()
afterAll(() => home.remove(), 60_000)

export const run = (words: readonly string[]): Promise<Outcome> =>
  home.run(['verify', 'app', ...words], {cwd: projectRoot})

/** The worst result of each check of `appChecks` that applies, by the name of its function. The rest is `other`. */
export function resultsOf({stdout, stderr}: Outcome): Record<string, Result> {
  if (stdout === '') throw new Error(stderr)
  const names = new Map(appChecks(relayEvidence()).map(({title, check}) => [title, check.name]))
  const results: Record<string, Result> = {}
  for (const {title, result} of verdictsOf(JSON.parse(stdout))) {
    const name = names.get(title) ?? 'other'
    if (result !== 'not applicable') results[name] = worst([result, results[name] ?? result])
  }
  return results
}
