// A run of the long tier that continues an earlier one skips the tests that have passed there.
import {readFileSync} from 'node:fs'
import {beforeEach} from 'vitest'
import {PASSED_BEFORE} from '../../scripts/testing/reporter.ts'

const list = process.env.CHRONIK_TEST_PASSED_BEFORE
if (list) {
  const byFile: Record<string, string[] | undefined> = JSON.parse(readFileSync(list, 'utf8'))
  beforeEach(({skip, task}) => skip(byFile[task.file.name]?.includes(task.fullTestName) === true, PASSED_BEFORE))
}
