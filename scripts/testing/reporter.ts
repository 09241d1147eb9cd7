import {writeFileSync} from 'node:fs'
import type {Reporter, TestCase, TestModule} from 'vitest/node'

export interface Totals {
  passed: number
  failed: number
  /** The reason for each skipped test. */
  skipped: string[]
}

/** The reason with which a test is skipped that an earlier run has passed. It counts as passed. */
export const PASSED_BEFORE = 'passed before'

export function hasPassed(test: TestCase): boolean {
  const result = test.result()
  return result.state === 'passed' || (result.state === 'skipped' && result.note === PASSED_BEFORE)
}

const SLOWEST = 10
const QUICK_SECONDS_MAX = 5

/** Lists the slowest files and the skipped tests, and writes the totals to the file CHRONIK_TEST_TOTALS. */
export default class SummaryReporter implements Reporter {
  onTestRunEnd(modules: readonly TestModule[]): void {
    const tests = (state: 'passed' | 'failed' | 'skipped'): TestCase[] =>
      modules.flatMap(module => [...module.children.allTests(state)])

    console.log('Slowest files:')
    for (const module of modules.toSorted((a, b) => secondsOf(b) - secondsOf(a)).slice(0, SLOWEST))
      console.log(timeLine(module))

    const tooSlow = modules.filter(
      module => module.project.name.startsWith('quick') && secondsOf(module) > QUICK_SECONDS_MAX,
    )
    if (tooSlow.length > 0) console.log(`Quick files that took more than ${QUICK_SECONDS_MAX} s:`)
    for (const module of tooSlow) console.log(timeLine(module))

    const passedBefore = tests('skipped').filter(hasPassed).length
    const skipped = tests('skipped').filter(test => !hasPassed(test))
    for (const reason of new Set(skipped.map(reasonOf))) {
      const these = skipped.filter(test => reasonOf(test) === reason)
      console.log(`Skipped ${these.length}: ${reason}`)
      for (const test of these) console.log(`  ${test.module.relativeModuleId}: ${test.name}`)
    }

    // A file whose import or hook throws has no failed test.
    const broken = modules.filter(
      module => module.state() === 'failed' && module.children.allTests('failed').next().done,
    )
    const totals: Totals & {passedBefore: number} = {
      passed: tests('passed').length + passedBefore,
      passedBefore,
      failed: tests('failed').length + broken.length,
      skipped: skipped.map(reasonOf),
    }
    if (process.env.CHRONIK_TEST_TOTALS) writeFileSync(process.env.CHRONIK_TEST_TOTALS, JSON.stringify(totals))
  }
}

function timeLine(module: TestModule): string {
  return `${secondsOf(module).toFixed(1).padStart(7)} s  ${module.relativeModuleId}`
}

function secondsOf(module: TestModule): number {
  const {collectDuration, duration} = module.diagnostic()
  return (collectDuration + duration) / 1_000
}

/** From `skip(condition, reason)`, or from `(skipped: reason)` in a title. */
function reasonOf(test: TestCase): string {
  const result = test.result()
  const note = result.state === 'skipped' ? result.note : undefined
  const fallback = test.module.state() === 'failed' ? 'its file failed' : 'no reason given'
  return note ?? /\(skipped: (.*?)\)(?: >|$)/.exec(test.fullName)?.[1] ?? fallback
}
