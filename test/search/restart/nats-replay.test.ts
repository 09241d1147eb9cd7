import {mkdirSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {expect, it} from 'vitest'
import {hasRebuiltStream} from '../../../src/engines/nats/calls/replay.ts'
import {tempDir} from '../../helpers/temp-dir.ts'

const RESTORED = "[INF]   Restored 1,200 messages for stream '$G > q1zA' in 1ms"
const OUTDATED = '[WRN] Filestore [q1zA] Stream state outdated, last block has additional entries, will rebuild'

it.each([
  {files: ['1.blk', 'index.db'], output: RESTORED, isReplay: false},
  {files: ['1.blk', 'index.db'], output: `${OUTDATED}\n${RESTORED}`, isReplay: true},
  {files: ['1.blk'], output: RESTORED, isReplay: true},
  {files: ['1.blk'], output: RESTORED.replace('1,200', '0'), isReplay: false},
])('tells whether a start has rebuilt a stream: %o', async ({files, output, isReplay}) => {
  const dir = tempDir()
  const blocks = join(dir, 'jetstream/$G/streams/q1zA/msgs')
  mkdirSync(blocks, {recursive: true})
  for (const file of files) writeFileSync(join(blocks, file), '')
  expect(await hasRebuiltStream(dir, output)).toBe(isReplay)
})
