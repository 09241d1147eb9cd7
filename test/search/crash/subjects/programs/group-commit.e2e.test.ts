import {spawnSync} from 'node:child_process'
import {readFileSync} from 'node:fs'
import {join} from 'node:path'
import {describe, expect, it} from 'vitest'
import {storeWith} from './group-commit.setup.ts'
import {canTrace, searched} from './search.ts'

describe.runIf(canTrace)('a store with group commit', {timeout: 120_000}, () => {
  it('fails if a writer joins an fsync that has begun, and the example keeps the overlap', async () => {
    const only = {script: 'concurrent writes', fault: 'power-loss'} as const
    const {findings, runDir} = await searched(storeWith('joins-fsync', 'log durable concurrent'), {only})
    expect(findings).toMatchObject([{cause: 'not-synced', harm: 'loss'}])
    expect(readFileSync(join(runDir, findings[0].dir!, 'history.txt'), 'utf8')).toMatch(/-> ok +\(concurrent with /)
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
})
