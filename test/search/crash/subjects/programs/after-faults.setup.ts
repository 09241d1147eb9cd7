import {spawnSync} from 'node:child_process'
import {join} from 'node:path'
import {fileURLToPath} from 'node:url'
import {beforeAll, expect} from 'vitest'
import type {CrashSelector} from '../../../../../src/base/contracts/crash-search.ts'
import {shellWord} from '../../../../../src/base/shell-word.ts'
import {tempDir} from '../../../../helpers/temp-dir.ts'
import {searched} from './search.ts'

export const hasCompiler = spawnSync('cc', ['--version']).status === 0
let dir: string
beforeAll(() => {
  dir = tempDir()
  const source = fileURLToPath(new URL('../../../../fixtures/adapters/log-store.c', import.meta.url))
  const built = spawnSync('cc', ['-g', '-O1', source, '-o', join(dir, 'store')], {encoding: 'utf8'})
  expect(built.status, built.stderr).toBe(0)
})

export const adapterWith = (bug: string) => `${shellWord(join(dir, 'store'))} ${bug}`
const errorsAt = (call: string): CrashSelector => ({script: 'main', call, file: 'log', fault: 'error'})
/** The errors of one shard of a site would take a minute, so the search is cut short after the first few. */
export const withErrors = (bug: string, call: string) =>
  searched({adapter: adapterWith(bug), timeoutMs: 2_500}, {only: errorsAt(call), forMs: 9_000})
export const reasonsOf = ({coverage}: Awaited<ReturnType<typeof searched>>) =>
  coverage?.work?.flatMap(item => (item.result === 'open' ? item.reason : []))
