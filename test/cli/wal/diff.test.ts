import {cpSync, truncateSync} from 'node:fs'
import {join} from 'node:path'
import {expect, it} from 'vitest'
import {diff} from '../../../src/cli/wal/diff.ts'
import {projectRoot} from '../../helpers/chronik.ts'
import {inspectionOf} from '../../helpers/inspection.ts'
import {tempDir} from '../../helpers/temp-dir.ts'

it('wal diff wraps its sentences on a terminal, and keeps each on one line in a pipe', async () => {
  const paths = ['first-member', 'second-member'].map(name => join(tempDir(), name))
  for (const path of paths) cpSync(join(projectRoot, 'test/fixtures/etcd'), path, {recursive: true})
  truncateSync(join(paths[1], 'member/wal/0000000000000001-0000000000000013.wal'), 4_000)
  const linesAt = async (width?: number): Promise<string[]> => {
    const inspection = await inspectionOf(paths)
    expect(await diff(inspection, width)).toBe(3)
    return inspection.lines.flatMap(text => text.split('\n'))
  }
  const [terminal, pipe] = [await linesAt(80), await linesAt()]
  // A long path cannot be wrapped.
  expect(terminal.filter(line => line.length > 80 && line.trim().includes(' '))).toEqual([])
  expect(pipe.filter(line => line.length > 80 && line.trim().includes(' '))).not.toEqual([])
  expect(terminal.join(' ').split(/ +/)).toEqual(pipe.join(' ').split(/ +/))
})
