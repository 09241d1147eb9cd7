import {expect, it} from 'vitest'
import {verdictsOf} from '../../src/report/report.ts'
import {sampled} from '../helpers/sized.ts'
import {recordRun} from '../judging/stored-runs.ts'
import {CONTROL_RUNS, runAt} from './self-test-runs.ts'

for (const control of sampled(CONTROL_RUNS))
  it(`the control ${control.name} passes`, {timeout: 900_000}, async () => {
    let run = await runAt(control, control)
    // As in `verify self-test`, a run whose fault has missed its moment is repeated once. A failure is not.
    if (run.report.result === 'unknown') run = await runAt(control, control)
    expect(verdictsOf(run.report).filter(({result}) => result === 'fail' || result === 'unknown')).toEqual([])
    expect(run.report.exitCode).toBe(0)
    recordRun(`controls/${control.name}`, run.dir)
  })
