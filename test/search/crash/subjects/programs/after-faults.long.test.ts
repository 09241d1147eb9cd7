import {describe, expect, it} from 'vitest'
import {adapterWith, hasCompiler, reasonsOf, withErrors} from './after-faults.setup.ts'
import {canTrace, searched} from './search.ts'

describe.runIf(canTrace && hasCompiler)('a store', {timeout: 180_000}, () => {
  it.each([
    ['its adapter declares that it may block', 'may-block'],
    ['it only waits while the disk is full', 'waits-for-space'],
  ])('may stop responding if %s', async (_, bug) => {
    const search = await withErrors(bug, 'write')
    expect(search.coverage?.work).toContainEqual(expect.objectContaining({kind: 'error', result: 'pass'}))
    expect([search.findings, reasonsOf(search)?.includes('no verdict')]).toEqual([[], false])
  })

  it('passes without a bug, and the report names the file of its writes', async () => {
    const {result, notes} = await searched({adapter: adapterWith('')}, {jobs: 2})
    expect([result, notes]).toEqual(['pass', expect.arrayContaining([expect.stringMatching(/ log \(\d+\)/)])])
  })

  it('fails if it exits after a failed fsync, and then trusts the page cache', async () => {
    const {findings} = await searched({adapter: adapterWith('exits-after-failed-fsync')}, {jobs: 2})
    expect(findings).toMatchObject([{cause: 'failed-fsync-trusted', file: 'log', harm: 'loss'}])
    const again = await searched({adapter: adapterWith('exits-after-failed-fsync')}, {only: findings[0].selector})
    expect(again.causes).toEqual(['failed-fsync-trusted log'])
    expect((await searched({adapter: adapterWith('')}, {only: findings[0].selector, jobs: 2})).result).toBe('pass')
  })

  it('fails if only its clean close repairs a torn tail', async () => {
    const {findings} = await searched({adapter: adapterWith('close-repairs-torn-tail')}, {jobs: 2})
    expect(findings).toMatchObject([{harm: 'loss', selector: {finding: {after: {fault: 'power-loss'}}}}])
  })
})
