import {appendFileSync} from 'node:fs'
import type {Reporter, TestCase, TestModule} from 'vitest/node'
import {hasPassed} from './reporter.ts'

/** Appends each pass to the log CHRONIK_TEST_PASS_LOG at once, so that it outlives an interruption (pass-log.mjs). */
export default class PassReporter implements Reporter {
  onTestCaseResult(test: TestCase): void {
    const {fullName, module} = test
    if (test.result().state !== 'passed') return
    // The pass of one test must not stand for another of the same name.
    const namesakes = [...module.children.allTests()].filter(other => other.fullName === fullName)
    if (namesakes.length === 1) append({file: module.relativeModuleId, test: fullName})
  }

  onTestModuleEnd(module: TestModule): void {
    const file = module.relativeModuleId
    const tests = [...module.children.allTests()]
    if ([module, ...module.children.allSuites()].some(suite => suite.errors().length > 0))
      append({file, isBroken: true})
    else if (tests.length > 0 && tests.every(hasPassed)) append({file, passed: tests.length})
  }
}

function append(line: object): void {
  appendFileSync(process.env.CHRONIK_TEST_PASS_LOG as string, `\n${JSON.stringify(line)}`)
}
