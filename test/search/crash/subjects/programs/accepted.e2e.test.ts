import {describe, expect, it} from 'vitest'
import {crashOf} from '../../../../../src/checks/verdict.ts'
import {acceptedReport} from '../../../../../src/report/accepted-findings.ts'
import {IN_PLACE, listOf} from './accepted.setup.ts'
import {canTrace, searched} from './search.ts'

describe.runIf(canTrace)('a search with accepted findings', () => {
  it('does all required work, and passes', async () => {
    const accepted = await listOf(IN_PLACE)
    const changed = {...IN_PLACE, run: 'set -e; echo x > g; echo new > f; sync f; echo saved'}
    const {result, verdicts, coverage} = await searched(changed, {accepted})
    expect([result, coverage?.work?.filter(item => item.result === 'open')]).toEqual(['pass', []])
    expect(verdicts.flatMap(one => (one.accepted ? crashOf(one)?.cause : []))).toContain('rewritten-in-place')
    expect(acceptedReport(accepted, verdicts, {coverage}).unmatched).toEqual([])
  })
})
