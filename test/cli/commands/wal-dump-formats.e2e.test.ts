// The flags of `wal dump` on the files of real brokers.

import {join} from 'node:path'
import {afterAll, describe, expect, it} from 'vitest'
import {projectRoot} from '../../helpers/chronik.ts'
import {InProcessHome} from '../in-process.ts'

const home = new InProcessHome()
afterAll(() => home.remove())

interface Row {
  kind: string
  hex?: string
  bytes?: number
}

describe.each([
  // This value is in a batch that is compressed with LZ4.
  [
    'kafka/static/n1/orders-0',
    'value-13 ',
    [
      {kind: 'RecordBatch', compression: 'lz4'},
      {kind: 'Record', offset: 13},
    ],
  ],
  ['etcd', '"infra"', [{index: 1}, {index: 3}]],
  ['nats/store', 'seq 3 my~orders', [{kind: 'Record', sequence: 3}]],
])('%s', (fixture, text, found) => {
  const path = join(projectRoot, 'test/fixtures', fixture)
  const rows = async (...flags: string[]): Promise<Row[]> => {
    const {stdout} = await home.ok('wal', 'dump', path, '--json', ...flags)
    return stdout.split('\n').flatMap(line => (line ? JSON.parse(line) : []))
  }

  it('--grep prints only what contains the text', async () => {
    expect(await rows('--grep', text)).toMatchObject(found)
  })

  it('--hex has all bytes of each record', async () => {
    const withBytes = (await rows('--index', '3', '--hex')).filter(row => row.bytes)
    expect(withBytes.length).toBeGreaterThan(0)
    for (const {hex, bytes = 0} of withBytes) expect(hex).toHaveLength(2 * bytes)
  })
})

it('--grep refuses an empty text', async () => {
  expect((await home.run(['wal', 'dump', join(projectRoot, 'test/fixtures/etcd'), '--grep', ''])).code).toBe(2)
})
