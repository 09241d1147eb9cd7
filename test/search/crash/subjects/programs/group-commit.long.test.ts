import {spawnSync} from 'node:child_process'
import {readFileSync} from 'node:fs'
import {join} from 'node:path'
import {fileURLToPath} from 'node:url'
import {describe, expect, it} from 'vitest'
import {shellWord} from '../../../../../src/base/shell-word.ts'
import {sampled} from '../../../../helpers/sized.ts'
import {canTrace, searched} from './search.ts'

const STORE = fileURLToPath(new URL('../../../../fixtures/adapters/group-commit.mjs', import.meta.url))

const storeWith = (mistake: string, description: string) => ({
  adapter: `${shellWord(process.execPath)} ${shellWord(STORE)} ${mistake} ${description}`,
})

describe.runIf(canTrace)('a store with group commit', {timeout: 600_000}, () => {
  it('fails if a writer joins an fsync that has begun, and the example keeps the overlap', async () => {
    const only = {script: 'concurrent writes', fault: 'power-loss'} as const
    const {findings, runDir} = await searched(storeWith('joins-fsync', 'log durable concurrent'), {only})
    expect(findings).toMatchObject([{cause: 'not-synced', harm: 'loss'}])
    expect(readFileSync(join(runDir, findings[0].dir!, 'history.txt'), 'utf8')).toMatch(/-> ok +\(.*\d+\)/)
  })

  it('fails if it crashes in a request that it could have refused', async () => {
    const {result, findings} = await searched(storeWith('crashes-when-empty', 'log durable'), {failFast: true})
    expect([result, findings]).toMatchObject(['fail', [{harm: 'exit', operations: []}]])
  })

  it('fails without any fault if its close discards writes, and the folder repeats that', async () => {
    const {result, findings, runDir} = await searched(storeWith('close-discards', 'kv buffered'))
    expect([result, findings]).toMatchObject(['fail', [{harm: 'loss', requests: 3, operations: []}]])
    expect(spawnSync(join(runDir, findings[0].dir!, 'start.sh')).status).toBe(1)
  })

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

  it.each(
    sampled<[string, string, object]>([
      ['joins-fsync', 'kv durable concurrent', {cause: 'not-synced'}],
      ['joins-fsync', 'queue durable concurrent', {cause: 'not-synced'}],
      ['joins-fsync', 'kv buffered concurrent', {cause: 'not-synced'}],
      ['fails-one-writer', 'kv durable concurrent', {harm: 'loss', selector: {fault: 'error'}}],
      ['syncs-only-new-terms', 'log durable', {cause: 'not-synced'}],
      ['writes-late', 'kv in-page-cache', {harm: 'loss'}],
      ['stays-failed', 'log durable', {harm: 'unavailable', selector: {fault: 'error'}}],
    ]),
  )('fails with the mistake %s as "%s"', async (mistake, description, finding) => {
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
