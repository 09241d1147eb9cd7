import {readFileSync} from 'node:fs'
import {join} from 'node:path'
import {describe, expect, it} from 'vitest'
import {shellWord} from '../../../../../src/base/shell-word.ts'
import {tempDir} from '../../../../helpers/temp-dir.ts'
import {canTrace, QUEUE, searched} from './search.ts'

/** Searches the states at the queue's writes, and counts the starts of the adapter. */
async function searchedWith(flaw: string, fault: 'kill' | 'power-loss') {
  const log = join(tempDir(), 'starts')
  const adapter = `echo >>${shellWord(log)}; exec ${QUEUE} ${flaw}`
  const search = await searched({adapter}, {only: {script: 'main', call: 'write', fault}})
  return {...search, starts: readFileSync(log).length, states: search.coverage?.states ?? 0}
}

describe.runIf(canTrace && QUEUE)('a process that stays running', {timeout: 120_000}, () => {
  it('checks many states of a correct store', async () => {
    const {result, starts, states} = await searchedWith('', 'power-loss')
    expect(result).toBe('pass')
    expect(starts).toBeLessThan(states / 2)
  })

  it('fails a queue that acknowledges without an fsync, and names that cause', async () => {
    expect((await searchedWith('no-fsync', 'power-loss')).findings).toMatchObject([{cause: 'not-synced'}])
  })

  it('does not hide a bug that only a new process has', async () => {
    const {findings} = await searchedWith('first-open', 'power-loss')
    expect(findings).toHaveLength(1)
  })

  it.each([
    ['caches its contents', 'cached'],
    ['leaves a file open', 'keeps-file'],
  ])('gives way to new processes, and fails nothing, if the store %s', async (_, flaw) => {
    const {result, starts, states} = await searchedWith(flaw, 'kill')
    expect(result).toBe('pass')
    expect(starts).toBeGreaterThan(states)
  })
})
