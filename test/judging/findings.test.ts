import {expect, it} from 'vitest'
import {CHECKS} from '../../src/checks/definitions/index.ts'
import {FINDINGS} from '../../src/engines/findings/index.ts'
import {verdictsOf} from '../../src/report/report.ts'
import {expectFound, expectNotFound, verdictsWith} from '../findings/symptoms.ts'
import {judgedAgain} from './judged-again.ts'
import {storedRun} from './stored-runs.ts'

function asStored(name: string): ReturnType<typeof judgedAgain> {
  const {report} = storedRun(name)
  return {exitCode: report.exitCode, report, verdicts: verdictsOf(report), judged: [], failed: []}
}

// A search and a lab's own assertion leave no evidence, so only their stored verdict is compared with the table.
for (const finding of FINDINGS) {
  const {id, reproduction, control} = finding
  if (!reproduction) continue
  const runOf = reproduction.finds.check === 'lab-assertion' ? asStored : judgedAgain

  it(`the stored run of ${id} has its symptom`, () => {
    const run = runOf(`findings/${id}`)
    expectFound(finding, run)
    const {check = ''} = reproduction.finds
    if (check === 'history' || CHECKS.has(check)) expect(verdictsWith(reproduction.finds, run.judged)).not.toEqual([])
  })

  if (control?.command)
    it(`the stored control of ${id} passes`, () => expectNotFound(finding, runOf(`findings/${id}-control`)))
}
