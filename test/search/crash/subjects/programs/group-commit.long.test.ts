import {describe, expect, it} from 'vitest'
import {sampled} from '../../../../helpers/sized.ts'
import {storeWith} from './group-commit.setup.ts'
import {canTrace, searched} from './search.ts'

describe.runIf(canTrace)('a store with group commit', {timeout: 600_000}, () => {
  it.each(
    sampled<[string, string, string[]]>([
      ['none', 'log durable concurrent snapshots', []],
      ['none', 'queue durable concurrent', []],
      ['none', 'log buffered concurrent snapshots', []],
      ['none', 'kv in-page-cache', ['concurrent-writers', 'power-loss-of-all-nodes']],
      ['close-discards', 'kv buffered close-discards', ['concurrent-writers']],
      ['keeps-an-entry', 'log durable', ['concurrent-writers']],
    ]),
  )('passes with the behaviour %s as "%s"', async (behaviour, description, limits) => {
    const {result, coverage} = await searched(storeWith(behaviour, description), {jobs: 2})
    expect(result).toBe('pass')
    const ids = coverage?.limits?.map(({id}) => id)
    expect(ids).toEqual(['unsupported-requests', 'large-values', ...limits])
  })

  it.each([
    ['joins-fsync', 'kv durable concurrent', {cause: 'not-synced'}],
    ['joins-fsync', 'queue durable concurrent', {cause: 'not-synced'}],
    ['joins-fsync', 'kv buffered concurrent', {cause: 'not-synced'}],
    ['fails-one-writer', 'kv durable concurrent', {harm: 'loss', selector: {fault: 'error'}}],
    ['syncs-only-new-terms', 'log durable', {cause: 'not-synced'}],
    ['writes-late', 'kv in-page-cache', {harm: 'loss'}],
    ['stays-failed', 'log durable', {harm: 'unavailable', selector: {fault: 'error'}}],
  ])('fails with the mistake %s as "%s"', async (mistake, description, finding) => {
    expect((await searched(storeWith(mistake, description), {jobs: 2})).findings).toMatchObject([finding])
  })

  it('has a regression test for a bug without a fault, and is searched without the request once that is accepted', async () => {
    const faulty = storeWith('forgets-vote', 'log durable')
    const {findings, verdicts} = await searched(faulty)
    expect(findings).toMatchObject([{harm: 'loss', requests: 3}])
    const only = findings[0].selector
    const again = await searched(faulty, {only})
    expect(again.verdicts.map(({result}) => result)).toEqual(['pass', 'fail'])
    expect((await searched(storeWith('none', 'log durable'), {only, jobs: 2})).result).toBe('pass')

    const entries = verdicts.flatMap(({signature}) => (signature ? {...signature, reason: 'known'} : []))
    const {result, coverage} = await searched(faulty, {accepted: {file: 'accepted.json', scope: {}, entries}, jobs: 2})
    expect(result).toBe('pass')
    expect(coverage?.limits).toContainEqual(expect.objectContaining({id: 'failing-requests'}))
  })
})
