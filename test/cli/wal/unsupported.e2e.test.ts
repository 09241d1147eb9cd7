import {createHash} from 'node:crypto'
import {mkdirSync, readFileSync, writeFileSync} from 'node:fs'
import {dirname, join} from 'node:path'
import {gzipSync} from 'node:zlib'
import {afterAll, expect, it} from 'vitest'
import {nodeFiles} from '../../../src/base/io/node/read-only-files.ts'
import {formatOf} from '../../../src/engines/disk/format.ts'
import {findOtherFormat} from '../../../src/engines/wal/other-formats.ts'
import {SegmentBuilder} from '../../engines/wal/fixtures.ts'
import {projectRoot} from '../../helpers/chronik.ts'
import {InProcessHome} from '../in-process.ts'

const home = new InProcessHome()
afterAll(() => home.remove())

const ZERO = '0'.repeat(20)
const wal = Buffer.from(new SegmentBuilder().head().entry(1).bytes())
const segment = readFileSync(join(projectRoot, `test/fixtures/kafka/static/n1/orders-0/${ZERO}.log`))
const random = createHash('shake256', {outputLength: 4_096}).update('seed').digest()
const withMagic = (magic: string, at = 0): Buffer => Buffer.alloc(512).fill(magic, at, at + magic.length, 'latin1')
const etcd = withMagic('\x04\0\0\0\0\0\0\x84\x08\x04\x10')

let directories = 0
function file(name: string, bytes: Uint8Array | string): string {
  const path = join(home.dir, `data${directories++}`, name)
  mkdirSync(dirname(path), {recursive: true})
  writeFileSync(path, bytes)
  return path
}

it.each<[string, Uint8Array | string, string | undefined]>([
  ['0000000000000000-0000000000000000.wal', etcd, expect.stringContaining('etcd WAL')],
  ['db', withMagic('\xed\xda\x0c\xed', 16), 'bolt database'],
  ['00000001.wal', withMagic('RAWA\x01'), 'RabbitMQ quorum queue'],
  [`${ZERO}.index`, withMagic('OSII'), 'RabbitMQ stream'],
  ['wal_0_0.log', withMagic('SQLite format 3\0'), 'SQLite database'],
  [`${ZERO}.log.gz`, gzipSync(segment), 'gzip'],
  ['node1.tar', Buffer.concat([withMagic('ustar\x0000', 257), wal]), 'tar archive'],
  ['kafka1.tar', Buffer.concat([withMagic('ustar  \0', 257), segment]), 'tar archive'],
  ['server.log', 'started\n', undefined],
  ['search.index', random, undefined],
  ['state.snapshot', '{"term": 1}', undefined],
  ['random.bin', random, undefined],
  ['empty.bin', '', undefined],
])('%s is unsupported, and so is its directory', (name, bytes, format) => {
  const path = file(name, bytes)
  for (const target of [path, dirname(path)])
    expect([formatOf(nodeFiles, target), findOtherFormat(nodeFiles, target)?.format]).toEqual([undefined, format])
})

it.each<[string, Uint8Array, string]>([
  ['wal_0_0.log', random, 'chronik-wal'],
  ['torn-wal.bin', wal.subarray(0, 40), 'chronik-wal'],
  ['overwritten-start.bin', Buffer.concat([random, wal]), 'chronik-wal'],
  [`${ZERO}.log`, random, 'kafka'],
  [`${ZERO}.index`, random, 'kafka'],
  ['torn-segment.bin', segment.subarray(0, 70), 'kafka'],
  ['magic-in-payload.bin', Buffer.from(segment).fill('ustar  \0', 257, 265), 'kafka'],
])('a damaged %s keeps its format', (name, bytes, format) => {
  expect(formatOf(nodeFiles, file(name, bytes))).toBe(format)
})

it.each(['wal ls', 'wal verify', 'wal dump', 'wal diff', 'hardstate'])('%s refuses an unsupported file', async name => {
  const paths = [file('wal_0_0.log', wal), file('0.wal', withMagic('ZKLG'))]
  const {code, stdout, stderr} = await home.run([...name.split(' '), ...paths, '--json'])
  expect([code, stdout + stderr]).toEqual([2, expect.stringContaining('"reason":"unsupported-format"')])
})
