// Which states each file system model leaves, and what a power loss says about them.
import {beforeEach, describe, expect, it} from 'vitest'
import {Machine, UNAVAILABLE} from './machine.ts'
import {after} from './models.setup.ts'

const RENAME = `os.rename('vote.tmp', 'vote')`

describe.each(['ptrace', 'preload'] as const)('commits of ext4, by %s', mechanism => {
  beforeEach(({skip}) => skip(UNAVAILABLE[mechanism] !== undefined, UNAVAILABLE[mechanism]))

  it.each([
    ['fdatasync of an overwrite', 'old', `os.write(fd, b'x'); os.fdatasync(fd)`],
    ['an overwrite with O_DSYNC', 'old', `os.write(rw('wal', os.O_DSYNC), b'x')`],
    ['fsync of an unchanged file', 'old', 'os.fsync(fd)'],
    ['fsync of an overwrite', 'new', `os.write(fd, b'x'); os.fsync(fd)`],
    ['an overwrite with O_SYNC', 'new', `os.write(rw('wal', os.O_SYNC), b'x')`],
    ['fdatasync of an append', 'new', `os.pwrite(fd, b'x', 16384); os.fdatasync(fd)`],
    ['fdatasync of a write into a hole', 'new', `os.pwrite(fd, b'x', 8192); os.fdatasync(fd)`],
    ['fdatasync of a write that ends in a hole', 'new', `os.pwrite(fd, b'xx', 4095); os.fdatasync(fd)`],
    ['fsync of the renamed file', 'new', `sync('vote')`],
  ])('after %s, an earlier rename leaves the %s file', async (_, vote, code) => {
    const m = new Machine(mechanism, {wal: 'wal', vote: 'old', 'vote.tmp': 'new'})
    const commit = `os.ftruncate(fd, 16384); os.fsync(fd)`
    await m.run(`fd = rw('wal'); ${commit}; ${RENAME}; ${code}`)
    expect(m.cut().fileSystem).toBe('ext4')
    expect(m.tree.vote).toBe(vote)
  })

  it('a write into preallocated space commits, also if that space has been read', async () => {
    const m = new Machine(mechanism, {wal: 'wal', vote: 'old', 'vote.tmp': 'new'})
    const prepare = `fd = rw('wal'); os.posix_fallocate(fd, 0, 16384); os.fsync(fd); os.read(fd, 16384)`
    await m.run(`${prepare}; ${RENAME}; os.pwrite(fd, b'x', 8192); os.fdatasync(fd)`)
    m.cut()
    expect(m.tree.vote).toBe('new')
  })

  it('a rewritten file has its length once it is closed, and its data 10 s later', async () => {
    const m = new Machine(mechanism, {f: 'AAAA'})
    await m.run(`fd = rw('f', os.O_TRUNC); os.write(fd, b'BB'); os.close(fd); os.mkdir('d'); sync('.')`)
    const cut = m.repeatableCut()
    const options = [{}, {fileSystem: 'xfs'}, {nowMs: Date.now() + 12_000}] as const
    expect(options.map(o => cut(o).tree.f)).toEqual(['\0\0', '', 'BB'])
  })
})

describe.skipIf(UNAVAILABLE.preload)('crash states', () => {
  it('ext4 commits a rename after 5 s, and other file systems may take longer', async () => {
    const m = await after({vote: 'A', 'vote.tmp': 'B'}, RENAME)
    const later = {all: true, nowMs: Date.now() + 10_000}
    expect(m.states({...later, fileSystem: 'ext4'}, 1)).toEqual({'vote=B1': 'ext4'})
    expect(m.states({...later, fileSystem: 'xfs'}, 1)).toEqual({'vote=A1, vote.tmp=B1': 'xfs'})
    expect(m.states({...later, fileSystem: 'posix'}, 1)).toEqual({'vote=A1, vote.tmp=B1': 'posix'})
  })

  it('on ext4, the fsync of a new file commits an earlier truncation', async () => {
    const m = await after({f: 'AA'}, `os.write(rw('f', os.O_TRUNC), b'BB'); os.fsync(rw('g', os.O_CREAT))`)
    expect(m.states({all: true, fileSystem: 'ext4'}, 1)).toEqual({'f=, g=': 'ext4'})
    expect(m.cut({fileSystem: 'posix'})).toMatchObject({fileSystem: 'posix', notOnExt4: ['f', 'g']})
    expect(m.tree).toEqual({f: 'AA'})
  })

  it('data can be lost until the flusher and a commit have followed its expiry', async () => {
    const startMs = Date.now()
    const cut = (await after({f: ''}, `os.write(rw('f'), b'B')`)).repeatableCut()
    expect([startMs + 39_000, Date.now() + 41_000].map(nowMs => cut({nowMs}).tree.f)).toEqual(['', 'B'])
  })

  it('by POSIX, the sync of a renamed directory covers what was created under its old name', async () => {
    const m = await after({}, `os.mkdir('d'); rw('d/f', os.O_CREAT); os.rename('d', 'e'); sync('e', '.')`)
    expect(m.cut({fileSystem: 'posix'}).lost).toEqual([])
  })

  it('on ext4, a file that replaces another has its length, and a new one may be empty', async () => {
    const write = (name: string): string => `os.write(rw('t', os.O_CREAT), b'B'); os.rename('t', '${name}')`
    const m = await after({f: 'A'}, `${write('f')}; os.write(rw('f', os.O_APPEND), b'C'); sync('.')`)
    expect(m.states({all: true, fileSystem: 'ext4'}, 1)).toEqual({'f=_1': 'ext4'})
    expect(m.states({all: true, fileSystem: 'posix'}, 1)).toEqual({'f=': 'posix'})
    const created = await after({}, `${write('f')}; sync('.')`)
    expect(created.states({all: true}, 1)).toEqual({'f=': 'ext4'})
  })

  it.each(['ext4', 'xfs', 'posix'] as const)('the model %s keeps what was synced', async fileSystem => {
    const m = await after(
      {append: 'A', cut: 'AAAA', dsync: 'AAAA', grown: ''},
      `
fd = rw('append', os.O_APPEND); os.write(fd, b'S' * 700); os.fsync(fd); os.write(fd, b'x' * 5000)
fd = rw('cut', os.O_TRUNC); os.write(fd, b'S' * 700); os.fdatasync(fd); os.write(fd, b'x' * 900); os.ftruncate(fd, 800)
os.write(rw('dsync', os.O_TRUNC | os.O_DSYNC), b'S' * 700)
fd = rw('grown'); os.ftruncate(fd, 100); os.pwrite(fd, b'x', 9000); os.write(rw('grown', os.O_DSYNC), b'S' * 700)`,
    )
    for (const state of Object.keys(m.states({fileSystem}, 25))) expect(state.match(/S700/g), state).toHaveLength(4)
  })
})
