import {cpSync, readFileSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {afterAll, expect, it} from 'vitest'
import {crc32c} from '../../../src/base/crc32c.ts'
import {formatAt} from '../../../src/engines/find-reader.ts'
import {readStore} from '../../../src/engines/nats/disk/index.ts'
import {Home, projectRoot} from '../../helpers/chronik.ts'
import {tempDir} from '../../helpers/temp-dir.ts'

const FIXTURE = join(projectRoot, 'test/fixtures/nats/backup')
const REAL = readFileSync(join(FIXTURE, 'stream.tar.s2'))
const IDENTIFIER = REAL.subarray(0, 10)
const home = new Home()
afterAll(() => home.remove())

/** A stream with one uncompressed chunk. */
function framed(text: string): Buffer {
  const [data, header] = [Buffer.from(text), Buffer.alloc(8)]
  const crc = crc32c(data)
  header.writeUInt32LE(1 + (data.length + 4) * 256)
  header.writeUInt32LE((((crc >>> 15) | (crc << 17)) + 0xa282ead8) >>> 0, 4)
  return Buffer.concat([IDENTIFIER, header, data])
}

it.each<[string, Buffer, boolean]>([
  ['a real backup', REAL, true],
  ['a changed byte', Buffer.from(REAL).fill(REAL.at(-40)! ^ 1, REAL.length - 40, REAL.length - 39), false],
  ['a cut chunk', REAL.subarray(0, -1), false],
  ['no chunk', IDENTIFIER, false],
  ['no byte', Buffer.alloc(0), false],
  ['an archive without its end', framed('NATSARC1 message'), false],
  ['a tar file', framed('meta.inf'.padEnd(2_048, '\0')), true],
  [
    'a tar file that the server gave up on',
    framed('meta.inf'.padEnd(512, '\0') + 'errors.txt'.padEnd(2_048, '\0')),
    false,
  ],
])('%s', (_name, bytes, isIntact) => {
  const dir = tempDir(home.dir)
  cpSync(FIXTURE, dir, {recursive: true})
  writeFileSync(join(dir, 'stream.tar.s2'), bytes)
  for (const path of [dir, join(dir, 'stream.tar.s2')]) {
    const {files = [], nextSteps} = readStore(path)
    expect([...files].at(-1)).toMatchObject(isIntact ? {checked: true} : {problem: 'corrupt'})
    expect(nextSteps).toHaveLength(isIntact ? 0 : 1)
  }
})

it('recognises a renamed backup, but no other S2 stream', () => {
  const [backup, other] = ['monday', 'other.s2'].map(name => join(home.dir, name))
  writeFileSync(backup, REAL)
  writeFileSync(other, framed('some text'))
  expect([backup, other].map(formatAt)).toEqual(['nats', undefined])
})
