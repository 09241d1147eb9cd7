// Compares the model with what real ext4 and XFS leave.
import {existsSync} from 'node:fs'
import {join} from 'node:path'
import {isDeepStrictEqual} from 'node:util'
import {execa} from 'execa'
import {beforeEach, describe, expect, it} from 'vitest'
import {onPath} from '../../../../src/base/io/node/on-path.ts'
import {losableSteps} from '../../../../src/disk/power-loss/states/loss.ts'
import {sampled, sized} from '../../../helpers/sized.ts'
import {tempDir} from '../../../helpers/temp-dir.ts'
import {type Tree, UNAVAILABLE} from '../undo/machine.ts'
import {allows, summary, traced, treeOf} from './model.ts'
import {INITIAL, programOf} from './programs.ts'

const PROGRAMS = sized({long: 50, large: 500})
const BATCH = 50
const BOTH = ['ext4', 'xfs'] as const
type FileSystem = (typeof BOTH)[number]

async function observe(fileSystem: FileSystem, programs: string[]): Promise<Tree[]> {
  const work = tempDir()
  const words = ['--mount', 'python3', join(import.meta.dirname, 'loop-device.py'), fileSystem, work]
  const input = JSON.stringify({initial: INITIAL, programs})
  return JSON.parse((await execa('unshare', words, {input, timeout: 170_000})).stdout)
}

/** Two writes, because the pages of one can share a folio, which is written as a whole. */
const append = `b = rw('b'); os.pwrite(b, b'X' * 4096, 8192); os.pwrite(b, b'Y' * 4096, 12288)`
const rename = `os.rename('a', 't')`
const create = `os.write(rw('t', os.O_CREAT), b'X' * 200000)`
const attribute = `os.setxattr('a', 'user.a', b'')`
const rewrite = `fd = rw('a', os.O_TRUNC); os.write(fd, b'X' * 200000)`
/** A rule that allows a loss, a program, what it leaves of one file, and where. The other model must refuse it. */
const LOSSES: Array<[string, string, [path: string, runs: string | undefined], readonly FileSystem[]]> = [
  ['an append is lost', `${append}; commit()`, ['b', '28192'], BOTH],
  ['an append leaves a prefix', `${append}; write_back(b, 2, 1); commit()`, ['b', '28192 X4096'], BOTH],
  ['an append leaves a hole', `${append}; write_back(b, 3, 1); commit()`, ['b', '28192 _4096 Y4096'], BOTH],
  ['an append leaves a zero-filled tail', `os.pwrite(rw('a'), b'X' * 9, 5000); commit()`, ['a', '15000 _9'], ['ext4']],
  ['an overwrite is lost', `os.write(rw('a'), b'X'); commit()`, ['a', '15000'], BOTH],
  [
    'an overwrite survives an earlier rename',
    `a = rw('a'); ${rename}; os.write(a, b'X'); write_back(a, 0, 0)`,
    ['a', 'X1 14999'],
    BOTH,
  ],
  [
    'a new block is lost with the journal',
    `b = rw('b'); os.posix_fallocate(b, 0, 16384); os.fsync(b); ${append}; write_back(b, 0, 0)`,
    ['b', '28192 _8192'],
    BOTH,
  ],
  ['a truncation is lost', `os.ftruncate(rw('b'), 4096)`, ['b', '28192'], BOTH],
  [
    'a lost truncation leaves its last block',
    `b = rw('b'); os.ftruncate(b, 50); os.pwrite(b, b'X', 50); write_back(b, 0, 0)`,
    ['b', '250 X1 _4045 24096'],
    BOTH,
  ],
  ['a deletion is lost', `os.unlink('a')`, ['a', '15000'], BOTH],
  ['a file with a new name is empty', `${create}; os.rename('t', 'u'); sync('.')`, ['u', ''], BOTH],
  ['a replacement holds zeros', `${create}; os.rename('t', 'a'); sync('.')`, ['a', '_200000'], ['ext4']],
  ['a replacement is empty', `${create}; os.rename('t', 'a'); sync('.')`, ['a', ''], ['xfs']],
  ['a rewritten file that is open is empty', `${rewrite}; os.mkdir('e'); sync('.')`, ['a', ''], BOTH],
  [
    'a rewritten file that is closed holds zeros',
    `${rewrite}; os.close(fd); os.mkdir('e'); sync('.')`,
    ['a', '_200000'],
    ['ext4'],
  ],
  [
    'a rewritten file that is closed is empty',
    `${rewrite}; os.close(fd); os.mkdir('e'); sync('.')`,
    ['a', ''],
    ['xfs'],
  ],
  [
    'the fdatasync of an overwrite leaves a rename',
    `${rename}; b = rw('b'); os.write(b, b'X'); os.fdatasync(b)`,
    ['t', undefined],
    BOTH,
  ],
  [
    'an fsync leaves a rename that followed its write',
    `${append}; write_back(b, 0, 0); commit(); ${rename}; os.fsync(b)`,
    ['t', undefined],
    BOTH,
  ],
  ['an fdatasync leaves the rename of its file', `${rename}; os.fdatasync(rw('t'))`, ['t', undefined], ['ext4']],
  ['the fsync of another directory leaves a rename', `${rename}; sync('d')`, ['t', undefined], ['xfs']],
  [
    'a chmod is lost after an earlier rename',
    `${rename}; commit(); os.chmod('t', 0o700)`,
    ['t marks', undefined],
    BOTH,
  ],
  ['an attribute is lost', attribute, ['a marks', undefined], BOTH],
  ['an fdatasync leaves a chmod', `os.chmod('a', 0o700); os.fdatasync(rw('a'))`, ['a marks', undefined], ['ext4']],
  ['an fdatasync leaves an attribute', `${attribute}; os.fdatasync(rw('a'))`, ['a marks', undefined], ['ext4']],
  ['a socket is lost', `bind('s')`, ['s', undefined], BOTH],
  ['a socket stays', `bind('s'); commit(); os.unlink('s')`, ['s', 'socket'], BOTH],
  ['a mapped write is lost', `poke(rw('a'), 0, b'X'); commit()`, ['a', '15000'], BOTH],
  [
    'a mapped write survives without its msync, and before an earlier one',
    `a = rw('a'); poke(rw('b'), 0, b'X'); os.mkdir('e'); poke(a, 0, b'Y'); write_back(a, 0, 0)`,
    ['a', 'Y1 14999'],
    BOTH,
  ],
  [
    'an fsync leaves a rename that preceded a mapped write to a dirty page',
    `b = rw('b'); poke(b, 0, b'X'); commit(); ${rename}; poke(b, 0, b'Y'); os.fsync(b)`,
    ['t', undefined],
    BOTH,
  ],
]

/** A rule that forbids a loss, a program whose changes must then all survive, and where. */
const GUARANTEES: Array<[string, string, readonly FileSystem[]]> = [
  ['an fsync keeps a chmod and an attribute', `os.chmod('a', 0o700); ${attribute}; sync('a')`, BOTH],
  ['an fdatasync keeps a chmod', `os.chmod('a', 0o700); os.fdatasync(rw('a'))`, ['xfs']],
  ['an fdatasync keeps an attribute', `${attribute}; os.fdatasync(rw('a'))`, ['xfs']],
  ['a rename keeps an earlier chmod', `os.chmod('b', 0o700); ${attribute}; ${rename}; sync('.')`, BOTH],
  ['the fsync of its directory keeps a socket', `bind('d/s'); sync('d')`, BOTH],
  ['an fdatasync keeps a mapped write', `b = rw('b'); poke(b, 0, b'X'); os.fdatasync(b)`, BOTH],
  [
    'an fsync keeps a rename that preceded a mapped write to a clean page',
    `b = rw('b'); poke(b, 0, b'X'); os.fsync(b); ${rename}\npoke(b, 0, b'Y'); os.fsync(b)`,
    BOTH,
  ],
]

describe.each(BOTH)('real %s', fileSystem => {
  beforeEach(({skip}) => {
    skip(UNAVAILABLE.preload !== undefined, UNAVAILABLE.preload)
    skip(process.getuid?.() !== 0 || !existsSync('/dev/loop-control'), 'needs root and loop devices')
    skip(!onPath(`mkfs.${fileSystem}`), `needs mkfs.${fileSystem}`)
  })

  it.each(sampled(LOSSES.filter(([, , , where]) => where.includes(fileSystem))))('%s', async (_, program, [
    path,
    runs,
  ], where) => {
    let tree: Tree | undefined
    // Some are races between a write and a commit.
    for (let rounds = 1; !tree && rounds <= 64; rounds *= 4)
      tree = (await observe(fileSystem, Array(rounds).fill(program))).find(one => summary(one)[path] === runs)
    expect(tree).toBeDefined()
    const {history} = await traced(program, 'preload')
    expect(BOTH.filter(model => allows(history, model, tree!))).toEqual(where)
  })

  it.each(sampled(GUARANTEES.filter(([, , where]) => where.includes(fileSystem))))('%s', async (_, program, where) => {
    const {history} = await traced(program, 'preload')
    const expected = treeOf(history.current)
    expect(await observe(fileSystem, Array(4).fill(program))).toEqual(Array(4).fill(expected))
    expect(BOTH.filter(model => losableSteps(history, history.steps.length, model).length === 0)).toEqual(where)
  })

  const batches = Array.from({length: Math.ceil(PROGRAMS / BATCH)}, (_, i) => i * BATCH)
  it.each(batches)('leaves only states that the model allows, from seed %i', async first => {
    const programs = Array.from({length: BATCH}, (_, i) => programOf(first + i, i % 2 === 1))
    let losses = 0
    for (const [i, tree] of (await observe(fileSystem, programs)).entries()) {
      const {machine, history} = await traced(programs[i], 'preload')
      if (!isDeepStrictEqual(tree, machine.tree)) losses++
      expect.soft(allows(history, fileSystem, tree), `${programs[i]}\n${JSON.stringify(summary(tree))}`).toBe(true)
    }
    expect(losses).toBeGreaterThan(0)
  })
})
