import {join} from 'node:path'
import {expect, it, vi} from 'vitest'
import {HistoryFile} from '../../src/workloads/history-file.ts'
import {tempDir} from '../helpers/temp-dir.ts'

vi.mock('node:fs', async original => {
  const fs = await original<typeof import('node:fs')>()
  const onFullDisk = (): never => {
    throw Object.assign(new Error('no space left on device'), {code: 'ENOSPC'})
  }
  return {...fs, writeSync: onFullDisk, writeFileSync: onFullDisk}
})

it('a history on a full disk fails no operation, and reports the error when it is closed', () => {
  const history = new HistoryFile(join(tempDir(), 'history.jsonl'), () => 0)
  history.done(history.invoke({process: 'writer', topic: 'orders', partition: 0, do: 'send'}))
  expect(history.operations).toMatchObject([{result: 'ok'}])
  expect(() => history.close()).toThrow(expect.objectContaining({code: 'ENOSPC'}))
})
