import {cpSync, readFileSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {beforeEach, expect, it} from 'vitest'
import {nats} from '../../../src/engines/built-in.ts'
import {diskReaderOf} from '../../../src/engines/find-reader.ts'
import {originalSizeOf} from '../../../src/engines/nats/disk/compressed-block.ts'
import {tempDir} from '../../helpers/temp-dir.ts'

const STREAM = 'removal-a675b5ac-trbwbk-reconfigured'

let store: string
let block: string
beforeEach(() => {
  store = tempDir()
  const streams = join(store, 'jetstream/$G/streams')
  cpSync(new URL('../../fixtures/nats/compressed', import.meta.url), streams, {recursive: true})
  block = join(streams, STREAM, 'msgs/2.blk')
})

const itemsOfBlock = () =>
  [...diskReaderOf(nats)!.logsAt(store, `${STREAM}/0`)[0].records!].filter(({file}) => file.endsWith('2.blk'))

it('reads the records of a compressed block', () => {
  const items = itemsOfBlock()
  expect(items.filter(({kind}) => kind === 'Problem')).toEqual([])
  expect(items[1]).toMatchObject({kind: 'Record', offset: 37, value: 'v44'})
})

it('takes the size of a compressed block from its header, because a short block excuses a gap', () => {
  expect(readFileSync(block)).toHaveLength(1_238)
  expect(originalSizeOf(block)).toBeGreaterThan(30_000)
})

it('reports a compressed block as corrupt that is cut short, or whose chunk has a wrong checksum', () => {
  const intact = readFileSync(block)
  const cuts = [4, 5, 7, 17, 25, 600, intact.length - 9, intact.length - 1].map(length => intact.subarray(0, length))
  const checksumAt = intact.indexOf('S2sTwO') + 10
  for (const damaged of [...cuts, Buffer.from(intact).fill(0, checksumAt, checksumAt + 4)]) {
    writeFileSync(block, damaged)
    expect(itemsOfBlock(), `${damaged.length} bytes`).toMatchObject([{problem: 'corrupt'}])
  }
})
