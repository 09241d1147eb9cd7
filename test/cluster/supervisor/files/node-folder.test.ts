import {mkdirSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {beforeEach, expect, it} from 'vitest'
import {nameEmptyDisk} from '../../../../src/cluster/supervisor/files/node-folder.ts'
import {clusterOf} from '../../../../src/cluster/supervisor/files/remove.ts'
import type {ClusterSpec} from '../../../../src/cluster/supervisor/files/spec.ts'
import {Journal} from '../../../../src/cluster/supervisor/journal.ts'
import {tempDir} from '../../../helpers/temp-dir.ts'

let dir: string
beforeEach(() => {
  dir = tempDir()
})

const name = (): void => {
  const spec = {clusterId: 'c'.repeat(32)} as ClusterSpec
  nameEmptyDisk({dir, spec, journal: new Journal(dir)}, {config: {node: 1}})
}

it('a disk that was full when it was named is as good as empty; one that holds anything else is left alone', () => {
  const identity = join(dir, 'node1', 'node.json')
  mkdirSync(join(dir, 'node1'))
  writeFileSync(identity, '{"formatVersion":1,"clu')
  name()
  expect(clusterOf(join(dir, 'node1'))).toBe('c'.repeat(32))
  writeFileSync(identity, '')
  writeFileSync(join(dir, 'node1', 'groups.log'), 'x')
  name()
  expect(clusterOf(join(dir, 'node1'))).toBeUndefined()
})
