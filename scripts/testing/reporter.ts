import {writeFileSync} from 'node:fs'
import type {Reporter, TestCase, TestModule} from 'vitest/node'

export interface Totals {
  passed: number
  failed: number
  /** The reason for each skipped test. */
  skipped: string[]
}

const SLOWEST = 10

/** Lists the slowest files and the skipped tests, and writes the totals to the file CHRONIK_TEST_TOTALS. */
export default class SummaryReporter implements Reporter {
  onTestRunEnd(modules: readonly TestModule[]): void {
    const tests = (state: 'passed' | 'failed' | 'skipped'): TestCase[] =>
      modules.flatMap(module => [...module.children.allTests(state)])

    console.log('Slowest files:')
    for (const module of modules.toSorted((a, b) => secondsOf(b) - secondsOf(a)).slice(0, SLOWEST))
      console.log(`${secondsOf(module).toFixed(1).padStart(7)} s  ${module.relativeModuleId}`)

    const skipped = tests('skipped')
    for (const reason of new Set(skipped.map(reasonOf))) {
      const these = skipped.filter(test => reasonOf(test) === reason)
      console.log(`Skipped ${these.length}: ${reason}`)
      for (const test of these) console.log(`  ${test.module.relativeModuleId}: ${test.name}`)
    }

    // A file whose import or hook throws has no failed test.
    const broken = modules.filter(
      module => module.state() === 'failed' && module.children.allTests('failed').next().done,
    )
    const totals: Totals = {
      passed: tests('passed').length,
      failed: tests('failed').length + broken.length,
      skipped: skipped.map(reasonOf),
    }
    if (process.env.CHRONIK_TEST_TOTALS) writeFileSync(process.env.CHRONIK_TEST_TOTALS, JSON.stringify(totals))
  }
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
