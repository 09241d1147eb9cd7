// What a store does after an injected error, and after a recovery from a torn write.

import {spawnSync} from 'node:child_process'
import {join} from 'node:path'
import {fileURLToPath} from 'node:url'
import {beforeAll, describe, expect, it} from 'vitest'
import type {CrashSelector} from '../../../../../src/base/contracts/crash-search.ts'
import {shellWord} from '../../../../../src/base/shell-word.ts'
import {sampledTests} from '../../../../helpers/sampled-tests.ts'
import {sampled} from '../../../../helpers/sized.ts'
import {tempDir} from '../../../../helpers/temp-dir.ts'
import {canTrace, searched} from './search.ts'

const slow = sampledTests()

const hasCompiler = spawnSync('cc', ['--version']).status === 0
let dir: string
beforeAll(() => {
  dir = tempDir()
  const source = fileURLToPath(new URL('../../../../fixtures/adapters/log-store.c', import.meta.url))
  const built = spawnSync('cc', ['-g', '-O1', source, '-o', join(dir, 'store')], {encoding: 'utf8'})
  expect(built.status, built.stderr).toBe(0)
})

const adapterWith = (bug: string) => `${shellWord(join(dir, 'store'))} ${bug}`
const errorsAt = (call: string): CrashSelector => ({script: 'main', call, file: 'log', fault: 'error'})
/** The errors of one shard of a site would take a minute, so the search is cut short after the first few. */
const withErrors = (bug: string, call: string) =>
  searched({adapter: adapterWith(bug), timeoutMs: 2_500}, {only: errorsAt(call), forMs: 9_000})
const reasonsOf = ({coverage}: Awaited<ReturnType<typeof searched>>) =>
  coverage?.work?.flatMap(item => (item.result === 'open' ? item.reason : []))

describe.runIf(canTrace && hasCompiler)('a store', {timeout: 180_000}, () => {
  slow('has no verdict if it hangs although the disk works again', async () => {
    expect(reasonsOf(await withErrors('keeps-lock', 'write'))).toContain('no verdict')
  })

  slow('fails with a short example if it takes an unreadable log for an empty one', async () => {
    const only = {script: 'main', call: 'read', file: 'log', fault: 'error'} as const
    expect((await searched({adapter: adapterWith('unreadable-is-empty')}, {only})).findings).toMatchObject([
      {cause: 'read-error-ignored', file: 'log', harm: 'loss'},
    ])
  })

  slow('fails if a large value makes it crash', async () => {
    expect((await searched({adapter: adapterWith('crashes-on-large')})).findings).toMatchObject([
      {harm: 'exit', requests: 1},
    ])
  })

  it.each(
    sampled<[string, string]>([
      ['its adapter declares that it may block', 'may-block'],
      ['it only waits while the disk is full', 'waits-for-space'],
    ]),
  )('may stop responding if %s', async (_, bug) => {
    const search = await withErrors(bug, 'write')
    expect(search.coverage?.work).toContainEqual(expect.objectContaining({kind: 'error', result: 'pass'}))
    expect([search.findings, reasonsOf(search)?.includes('no verdict')]).toEqual([[], false])
  })

  slow('passes without a bug, and the report names the file of its writes', async () => {
    const {result, notes} = await searched({adapter: adapterWith('')}, {jobs: 2})
    expect([result, notes]).toEqual(['pass', expect.arrayContaining([expect.stringMatching(/ log \(\d+\)/)])])
  })

  slow('fails if it exits after a failed fsync, and then trusts the page cache', async () => {
    const {findings} = await searched({adapter: adapterWith('exits-after-failed-fsync')}, {jobs: 2})
    expect(findings).toMatchObject([{cause: 'failed-fsync-trusted', file: 'log', harm: 'loss'}])
    const again = await searched({adapter: adapterWith('exits-after-failed-fsync')}, {only: findings[0].selector})
    expect(again.causes).toEqual(['failed-fsync-trusted log'])
    expect((await searched({adapter: adapterWith('')}, {only: findings[0].selector, jobs: 2})).result).toBe('pass')
  })

  slow('fails if only its clean close repairs a torn tail', async () => {
    const {findings} = await searched({adapter: adapterWith('close-repairs-torn-tail')}, {jobs: 2})
    expect(findings).toMatchObject([{harm: 'loss', selector: {finding: {after: {fault: 'power-loss'}}}}])
  })
})
