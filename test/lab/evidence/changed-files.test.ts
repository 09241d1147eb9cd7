import {writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {expect, it} from 'vitest'
import type {NodeView} from '../../../src/base/contracts/supervisor-protocol.ts'
import {ChangedFiles} from '../../../src/lab/evidence/changed-files.ts'
import {tempDir} from '../../helpers/temp-dir.ts'

it('notices a change to the files of a node only while that node is down', () => {
  const nodes = ['killed', 'up'].map((state, at) => ({id: at + 1, state, dataDir: tempDir()}) as NodeView)
  const files = new ChangedFiles()
  files.remember(nodes)
  writeFileSync(join(nodes[1].dataDir, 'log'), 'its own write')
  expect(files.changedAmong(nodes)).toEqual([])
  writeFileSync(join(nodes[0].dataDir, 'log'), 'an older copy')
  expect(files.changedAmong(nodes)).toEqual([1])
})
