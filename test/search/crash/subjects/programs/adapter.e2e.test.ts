import {spawnSync} from 'node:child_process'
import {readFileSync} from 'node:fs'
import {join} from 'node:path'
import {fileURLToPath} from 'node:url'
import {describe, expect, it} from 'vitest'
import {shellWord} from '../../../../../src/base/shell-word.ts'
import {crashOf} from '../../../../../src/checks/verdict.ts'
import {tempDir} from '../../../../helpers/temp-dir.ts'
import {canTrace, searched} from './search.ts'

const STORE = `sh ${shellWord(fileURLToPath(new URL('../../../../fixtures/adapters/store.sh', import.meta.url)))}`
const OTHER = tempDir()

describe.runIf(canTrace)('an adapter', {timeout: 120_000}, () => {
  it.each([
    ['bad-kind', ['"describe"', '"ok table durable"']],
    ['logs', ['"open DIR"', '"opening the store"']],
    ['exits', ['"put key', ' 7']],
    ['silent', ['"put key', '--command-timeout']],
    ['error-if-absent', ['"get absent"', '"error not found"']],
    ['wrong-value', ['"get absent"', '"ok absent"']],
    ['error-in-maintain', ['"maintain"', '"error not implemented"']],
    ['other-directory', [OTHER]],
  ])('with the mistake %s is unknown, and quotes the exchange', async (flaw, quoted) => {
    const env = {...process.env, OTHER}
    const timeoutMs = flaw === 'silent' ? 5_000 : undefined
    const {result, verdicts} = await searched({adapter: `${STORE} ${flaw}`, timeoutMs}, {env})
    expect(result).toBe('unknown')
    for (const text of quoted) expect(verdicts[0].seen).toContain(text)
  })

  it('loses a write without an fsync of the directory, and the folder repeats that without chronik', async () => {
    const only = {script: 'main', call: 'rename', fault: 'power-loss'} as const
    const {findings, verdicts, runDir} = await searched({adapter: `${STORE} no-directory-sync`}, {only})
    expect(findings).toMatchObject([{cause: 'directory-not-synced', harm: 'loss', requests: 1}])
    const dir = join(runDir, findings[0].dir!)
    const [, key, number] = /^(\w+) .*\(\w+ (\d+)\)/.exec(verdicts.find(crashOf)!.seen)!
    expect(readFileSync(join(dir, 'history.txt'), 'utf8')).toMatch(new RegExp(` ${number}  put ${key} .* -> ok\n`))
    expect(spawnSync(join(dir, 'start.sh')).status).toBe(1)
  })
})
