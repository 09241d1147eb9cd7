// What `verify restart` supplies for the folder of a finding: its bug report and its lab.

import type {ServerPlan} from '../../../base/contracts/restart-case.ts'
import type {Paragraph} from '../../../base/finding/bug-report.ts'
import type {FindingFiles} from '../../../base/finding/folder.ts'
import {labTest} from '../../../base/finding/folder.ts'
import {indented, labFile, literal} from '../../../base/finding/lab-file.ts'
import type {Diagnosis, Evidence, Repeated} from '../investigation.ts'
import {describeCalls, describeEvidence, describeServer, titleOf} from './describe.ts'

/** It repeats the finding without chronik. */
export const SCRIPT = 'repeat.mjs'
/** Each round runs several copies of the case. */
const ROUNDS_IF_INTERMITTENT = 4

/** The case that a finding shows. */
export interface Example {
  name: string
  found: Extract<Diagnosis, {result: 'finding'}>
  /** The cases that were found later, and count as the same bug. */
  similar: Repeated[]
  hasScript?: boolean
}

export function filesOf({name, found, similar, hasScript}: Example, program: string): FindingFiles {
  const {repeated} = found
  const report = {
    title: `Failed: ${titleOf(repeated.case, repeated)}`,
    program: [program],
    happens: [
      ...caseParagraphs(repeated.case, repeated),
      ...similar.flatMap(one => ['A similar case fails too.', ...caseParagraphs(one.case, one)]),
    ],
    reproduce: [
      `Checked again: ${describeRepeats(found)}.`,
      hasScript && {caption: 'This script in the folder of this report needs only Node.js:', block: [`node ${SCRIPT}`]},
    ],
  }
  const test = labFile({
    options: {
      name,
      proves: 'A restart after these calls changes nothing.',
      needs: ['generated-calls'],
      damages: true,
      skipsIdleTime: true,
    },
    run: sourceOfTest(repeated),
  })
  return {report, test: labTest(test)}
}

function sourceOfTest({case: one, failed, tried}: Repeated): string {
  const check = `restarts.check(${literal(one)})`
  if (failed === tried) return `({restarts}) =>\n${indented(check)}`
  const loop = `for (let round = 0; round < ${ROUNDS_IF_INTERMITTENT}; round++)\n${indented(`await ${check}`)}`
  return `async ({restarts}) => {\n${indented(loop)}\n}`
}

export function caseParagraphs(plan: ServerPlan, evidence: Evidence): Paragraph[] {
  return [
    `On ${describeServer(plan)}:`,
    {block: evidence.run ? describeCalls(plan, evidence.run) : []},
    {block: describeEvidence(evidence)},
  ]
}

export function describeRepeats({repeated, needsRestart, isShrunk}: Example['found']): string {
  const control = needsRestart ? 'and in none without a restart' : 'and also without a restart'
  return `it shows in ${repeated.failed} of ${repeated.tried} copies on a fresh server, ${control}${isShrunk ? '' : '; it is not fully shrunk'}`
}
