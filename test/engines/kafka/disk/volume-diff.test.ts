import {mkdirSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {describe, expect, it} from 'vitest'
import {utf8} from '../../../../src/base/bytes.ts'
import {nodeFiles} from '../../../../src/base/io/node/read-only-files.ts'
import {diffReplicas} from '../../../../src/engines/kafka/disk/diff.ts'
import {readLogDir} from '../../../../src/engines/kafka/disk/log-dir.ts'
import {listFolder} from '../../../../src/engines/kafka/disk/volume.ts'
import {encodeBatch, stampBatch} from '../../../../src/protocol/kafka/record-batch.ts'
import {tempDir} from '../../../helpers/temp-dir.ts'
import {fileName} from './volume.ts'

/** `ab1 - | c2`: a batch with two records in epoch 1, a skipped offset, a new segment, and a batch in epoch 2. */
async function replica(log: string, files: Record<string, string> = {}) {
  const dir = tempDir()
  mkdirSync(join(dir, 't-0'))
  let [offset, base] = [0, 0]
  for (const word of log.split(' '))
    if (word === '-') offset++
    else if (word === '|') base = offset
    else {
      const records = [...word.slice(0, -1)].map(value => ({value: utf8(value), timestamp: 0}))
      const batch = encodeBatch({records})
      stampBatch(batch, offset, Number(word.at(-1)))
      writeFileSync(join(dir, 't-0', fileName(base)), batch, {flag: 'a'})
      offset += records.length
    }
  for (const [name, content] of Object.entries(files)) writeFileSync(join(dir, name), content, {flag: 'a'})
  return {folder: listFolder(nodeFiles, join(dir, 't-0')), logDir: await readLogDir(nodeFiles, dir)}
}

const committed = (offset: number) => ({'replication-offset-checkpoint': `0\n1\nt 0 ${offset}\n`})
const topic = (letter: string) => ({'t-0/partition.metadata': `version: 0\ntopic_id: ${letter.repeat(22)}`})

describe('comparing Kafka replicas', () => {
  it.each<[string, string, Record<string, string>, string, number?, number?]>([
    ['has other segment boundaries', 'ab1 | c1 d3', {}, 'same'],
    ['has other batch boundaries', 'a1 bc1 d3', {}, 'same'],
    ['starts later', '- - | c1 d3', {}, 'same'],
    ['ends earlier', 'ab1', {}, 'behind'],
    ['differs inside a batch', 'ax1 c1 d3', committed(0), 'DIVERGED', 1],
    ['has an uncommitted tail', 'ab1 c1 x2', committed(3), 'tail', 3],
    ['has committed another tail', 'ab1 c1 x2', committed(4), 'DIVERGED', 3],
    ['has another tail and no checkpoint', 'ab1 c1 x2', {}, 'DIVERGED', 3],
    ['differs before a common epoch', 'ab1 x2 d3', committed(0), 'DIVERGED', 2],
    ['has a gap', 'ab1 - d3', {}, 'same', undefined, 2],
    ['is compacted', 'ab1 - d3', {'cleaner-offset-checkpoint': '0\n1\nt 0 3\n'}, 'same'],
    ['has no common offset', '- - - - | e3', {}, 'apart'],
    ['belongs to another topic', 'ab1 c1 d3', topic('C'), 'apart'],
  ])('a replica that %s', async (_, log, files, verdict, at = undefined, unmatched = undefined) => {
    const sides = [await replica('ab1 c1 d3', {...committed(4), ...topic('B')}), await replica(log, files)]
    for (const order of [sides, sides.toReversed()]) {
      const found = await diffReplicas(nodeFiles, order)
      expect([found.verdict, found.at, found.unmatched]).toEqual([verdict, at, unmatched])
    }
  })

  it('reports damage beyond the end of the other replica', async () => {
    const damaged = await replica('a1 b1 | c1', {[`t-0/${fileName(0)}`]: 'junk'})
    expect((await diffReplicas(nodeFiles, [await replica('a1'), damaged])).right.damage).toContain(fileName(0))
  })
})
