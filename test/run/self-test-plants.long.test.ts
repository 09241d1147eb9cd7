import {expect, it} from 'vitest'
import {verdictsOf} from '../../src/report/report.ts'
import {plantNamed} from '../../src/run/plants.ts'
import {TRIES} from '../../src/run/self-test.ts'
import {SELF_TEST_CASES} from '../../src/run/self-test-plan.ts'
import {sampled} from '../helpers/sized.ts'
import {recordRun} from '../judging/stored-runs.ts'
import {runAt} from './self-test-runs.ts'

for (const row of sampled(SELF_TEST_CASES))
  it(`a run meets the planted bug ${row.plant}`, {timeout: 900_000}, async () => {
    const plant = await plantNamed(row.plant)
    for (let runs = 0; runs < TRIES; runs++) {
      const {report, dir} = await runAt(row, {plant, endsAt: check => row.checks.includes(check)})
      if (!verdictsOf(report).some(({check, result}) => result === 'fail' && row.checks.includes(check))) continue
      expect(report.result).toBe('fail')
      return recordRun(`plants/${row.plant}`, dir, row.checks)
    }
    expect.fail(`None of ${row.checks} has failed in ${TRIES} runs.`)
  })
