import {describe, expect, it} from 'vitest'
import {reportSchema} from './report-schema.ts'
import {sample} from './sample-report.ts'

describe('the schema of report.json', () => {
  it.each(['pass', 'fail'] as const)('a report that ended in %s keeps to it', kind => {
    expect(reportSchema.safeParse(sample(kind)).error).toBeUndefined()
  })

  it('a field that is not described, and one that is missing, are found', () => {
    expect(reportSchema.safeParse({...sample('pass'), extra: 1}).success).toBe(false)
    const {seed: _, ...without} = sample('pass')
    expect(reportSchema.safeParse(without).success).toBe(false)
  })
})
