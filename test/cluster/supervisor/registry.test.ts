import {closeSync, openSync, readFileSync} from 'node:fs'
import {join} from 'node:path'
import {expect, it} from 'vitest'
import {folderId} from '../../../src/cluster/supervisor/files/folder-id.ts'
import {readSupervisor, recordSupervisor} from '../../../src/cluster/supervisor/registry.ts'
import {tempDir} from '../../helpers/temp-dir.ts'

it('who reads of a supervisor while it writes of itself anew has all of what stood there', () => {
  const dir = tempDir()
  const record = {pid: 7, startTime: '1', socket: 's', version: '1', startedWallMs: 1, folder: folderId(dir)}
  recordSupervisor(dir, {...record, starting: true})
  const reader = openSync(join(dir, 'supervisor.json'), 'r')
  recordSupervisor(dir, record)
  expect(JSON.parse(readFileSync(reader, 'utf8'))).toEqual({...record, starting: true})
  closeSync(reader)
  expect(readSupervisor(dir)).toEqual(record)
})
