// Programs whose surviving bytes are known, under the tracer and with the preloaded library.

import {
  appendFileSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  truncateSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import {constants, tmpdir} from 'node:os'
import {join} from 'node:path'
import {beforeEach, describe, expect, it} from 'vitest'
import {SeededRandom} from '../../../../src/base/random.ts'
import type {Mechanism} from '../../../../src/disk/power-loss/undo/mechanism.ts'
import {TraceControl} from '../../../../src/disk/tracer/control.ts'
import {sized} from '../../../helpers/sized.ts'
import {Machine, runs, type Tree, UNAVAILABLE} from './machine.ts'

const PAGE = 4_096

const damageOf = (what: string) =>
  expect.objectContaining({code: 'CHRONIK_DAMAGED_JOURNAL', message: expect.stringContaining(what)})

/** Each call in a folder of its own, where `f` and `g` hold 10,000 letters each, and \`full\` another folder. */
const CALLS: Array<[name: string, code: string]> = [
  ['write', `os.write(rw('f'), b'new')`],
  ['write at the end', `os.write(rw('f', os.O_APPEND), b'new')`],
  ['write far behind the end', `fd = rw('f'); os.lseek(fd, 50000, 0); os.write(fd, b'new')`],
  ['pwrite', `os.pwrite(rw('f'), b'new', 4095)`],
  ['writev', `os.writev(rw('f'), [b'one', b'two'])`],
  ['pwritev', `os.pwritev(rw('f'), [b'one', b'two'], 9999)`],
  ['ftruncate, shorter', `os.ftruncate(rw('f'), 5)`],
  ['ftruncate, longer', `os.ftruncate(rw('f'), 20000)`],
  ['truncate, then written again', `os.truncate('f', 100); os.write(rw('f', os.O_APPEND), b'x' * 9900)`],
  ['open with O_TRUNC', `os.write(rw('f', os.O_TRUNC), b'new')`],
  ['a new file', `os.write(rw('new', os.O_CREAT), b'new')`],
  ['shared memory', `m = mmap.mmap(rw('f'), 0); m[5000:5003] = b'new'`],
  ['fallocate', `os.posix_fallocate(rw('f'), 5000, 20000)`],
  ['fallocate that makes a hole', `libc.fallocate(rw('f'), 3, ctypes.c_long(0), ctypes.c_long(8192))`],
  ['copy_file_range', `os.copy_file_range(rw('g'), rw('f'), 3000)`],
  ['sendfile', `os.sendfile(rw('f'), rw('g'), 0, 3000)`],
  ['rename', `os.rename('f', 'other')`],
  ['rename over another file', `os.rename('f', 'g')`],
  ['rename of a folder, and a change in it', `os.rename('full', 'later'); os.unlink('later/h')`],
  ['unlink', `os.unlink('f')`],
  ['unlink of what is being written', `fd = rw('f'); os.write(fd, b'x'); os.unlink('f'); os.write(fd, b'y')`],
  ['mkdir, and a file in it', `os.mkdir('made'); os.write(rw('made/file', os.O_CREAT), b'new')`],
  ['rmdir', `os.unlink('full/h'); os.rmdir('full')`],
  ['link and symlink', `os.link('f', 'second'); os.symlink('f', 'third')`],
  ['a write through syscall()', `c('syscall', PWRITE, rw('f'), b'new', 3, 5000)`],
  [
    'mprotect',
    `at = c('mmap', 0, 10000, 1, 1, rw('f'), 0); c('mprotect', at, 8192, 3); ctypes.memmove(at + 5000, b'new', 3)`,
  ],
  ['mremap', `m = mmap.mmap(rw('f'), 4096); m.resize(10000); m[9000:9003] = b'new'`],
  ['mkstemp', `os.write(libc.mkstemp(ctypes.create_string_buffer(b'tXXXXXX')), b'new')`],
  ['mkdtemp', `c('mkdtemp', ctypes.create_string_buffer(b'tXXXXXX'))`],
  [
    'openat2',
    `os.write(c('syscall', 437, -100, b'new', struct.pack('QQQ', os.O_CREAT | os.O_RDWR, 0o600, 0), 24), b'new')`,
  ],
  ['RENAME_EXCHANGE', `c('syscall', RENAMEAT2, -100, b'f', -100, b'full', 2); os.unlink('f/h')`],
  ['rename from outside over a file', `os.rename(ROOT + '.new', 'f')`],
  ['rename, unlink and a new file', `os.rename('f', 'e'); os.unlink('e'); os.write(rw('f', os.O_CREAT), b'new')`],
  [
    'a folder that is renamed, replaced and removed',
    `os.mkdir('new'); os.rename('full/h', 'new/h'); os.rename('full', 'old'); os.rename('new', 'full'); os.rmdir('old'); os.unlink('f')`,
  ],
  ['rename of a folder over an empty one', `os.rename('full/h', 'h'); os.mkdir('new'); os.rename('new', 'full')`],
  ['a path relative to a descriptor', `os.unlink('h', dir_fd=os.open('full', os.O_RDONLY))`],
]

function folders(m: Machine): void {
  writeFileSync(`${m.root}.new`, 'new')
  for (const i of CALLS.keys()) {
    const dir = join(m.root, `${i}`)
    mkdirSync(join(dir, 'full'), {recursive: true})
    writeFileSync(join(dir, 'f'), 'A'.repeat(10_000))
    writeFileSync(join(dir, 'g'), 'B'.repeat(10_000))
    writeFileSync(join(dir, 'full', 'h'), 'C')
  }
}

const RUN_ALL = CALLS.map(([, code], i) => `os.chdir(ROOT + '/${i}')\n${code}`).join('\n')
const SYNC_ALL = `
for dir, dirs, files in os.walk(ROOT):
  sync(dir, *[os.path.join(dir, name) for name in files if not os.path.islink(os.path.join(dir, name))])
`

describe.each(sized<Mechanism[]>({ci: ['ptrace'], long: ['ptrace', 'preload']}))('power loss by %s', mechanism => {
  beforeEach(({skip}) => skip(UNAVAILABLE[mechanism] !== undefined, UNAVAILABLE[mechanism]))

  it.for([
    ['the same', undefined],
    ['another', '/dev/shm'],
  ])('every call that changes a file or a name is undone, with the journal on %s file system', async ([, dir], {
    skip,
  }) => {
    if (dir)
      skip([undefined, statSync(tmpdir()).dev].includes(statSync(dir, {throwIfNoEntry: false})?.dev), `needs ${dir}`)
    const m = new Machine(mechanism, {}, dir)
    folders(m)
    const before = m.tree
    await m.run(RUN_ALL, {alive: () => expect(m.refusal()).toBeUndefined()})
    const changed = m.tree
    m.cut()
    for (const [i, [name]] of CALLS.entries()) {
      expect(inside(changed, i), name).not.toEqual(inside(before, i))
      expect(inside(m.tree, i), name).toEqual(inside(before, i))
    }
    expect(m.cut()).toEqual({unsyncedBytes: 0, unsyncedNames: 0, lost: [], fileSystem: 'ext4'})
  })

  it('what was synced stays, file by file and folder by folder', async () => {
    const m = new Machine(mechanism)
    folders(m)
    await m.run(RUN_ALL + SYNC_ALL)
    const synced = m.tree
    expect(m.cut({fileSystem: 'posix'}).lost).toEqual([])
    expect(m.tree).toEqual(synced)
  })

  it.each([
    ['sync', 'os.sync()'],
    ['syncfs', 'assert libc.syncfs(os.open(ROOT, os.O_RDONLY)) == 0'],
  ])('%s keeps every file and name that had changed before it', async (_, everything) => {
    for (const fileSystem of ['posix', undefined] as const) {
      const m = new Machine(mechanism)
      folders(m)
      await m.run(`${RUN_ALL}\nos.chdir(ROOT)\nos.mkdir('*')`)
      const synced = m.tree
      // Also what a process before this one has left.
      const mapped = `m = mmap.mmap(rw('0/g'), 0); m[0:3] = b'new'`
      await m.run(`${everything}; os.pwrite(rw('1/f'), b'later', 0); os.rename('0/f', '0/e'); ${mapped}`)
      m.cut({fileSystem})
      expect(m.tree).toEqual(synced)
    }
  })

  it('each way to sync counts for what came before it, and not for what comes after', async () => {
    const m = new Machine(mechanism)
    const ways: Array<[file: string, open: string, sync: string]> = [
      ['fsync', `rw('fsync')`, 'os.fsync(fd)'],
      ['fdatasync', `rw('fdatasync')`, 'os.fdatasync(fd)'],
      ['syscall', `rw('syscall')`, `c('syscall', FDATASYNC, fd)`],
      ['RWF_DSYNC', `rw('RWF_DSYNC')`, `os.pwritev(fd, [b'n'], 0, os.RWF_DSYNC)`],
      ['O_SYNC', `rw('O_SYNC', os.O_SYNC)`, `fd = rw('O_SYNC')`],
      ['O_DSYNC', `rw('O_DSYNC', os.O_DSYNC)`, `fd = rw('O_DSYNC')`],
    ]
    for (const name of [...ways.map(w => w[0]), 'msync']) writeFileSync(join(m.root, name), 'old old old')
    const lines = ways.map(
      ([, open, sync]) => `fd = ${open}; os.pwrite(fd, b'new', 0); ${sync}; os.pwrite(fd, b'new', 8)`,
    )
    const mapped = `m = mmap.mmap(rw('msync'), 0); m[0:3] = b'new'; m.flush(); m[8:11] = b'new'`
    await m.run([...lines, mapped].join('\n'))
    expect(new Set(Object.values(m.tree))).toEqual(new Set(['new old new']))
    m.cut()
    for (const [name, text] of Object.entries(m.tree)) expect(text, name).toBe('new old old')
  })

  it('msync and O_DSYNC make only their own pages durable', async () => {
    const old = pages('AAA')
    const m = new Machine(mechanism, {msync: old, moved: old, dsync: old, gap: 'old', tail: old, cut: old, grown: ''})
    await m.run(`
B = b'B' * 4096
m = mmap.mmap(rw('msync'), 0); m[:] = B * 3; m.flush(4096, 10); m[4096:4099] = b'new'
m = mmap.mmap(rw('moved'), 4096, offset=4096); m.flush(); m.resize(8192); m[:] = B * 2; m.flush(4096, 4096)
os.write(rw('dsync'), B * 3); os.pwrite(rw('dsync', os.O_DSYNC), b'B', 4096)
os.write(rw('gap'), B * 2); os.write(rw('gap', os.O_DSYNC | os.O_APPEND), B)
os.write(rw('tail', os.O_APPEND), B); os.write(rw('tail', os.O_DSYNC), B)
os.write(rw('cut', os.O_TRUNC | os.O_SYNC), b'new')
fd = rw('grown'); os.ftruncate(fd, 3 * 4096); m = mmap.mmap(fd, 0); m[:] = B * 3; m.flush(0, 4096)`)
    m.cut()
    expect(m.tree).toEqual({
      msync: pages('ABA'),
      moved: pages('AAB'),
      dsync: pages('ABA'),
      gap: 'old'.padEnd(2 * PAGE, '\0') + pages('B'),
      tail: pages('BAA'),
      cut: 'new',
      grown: pages('B\0\0'),
    })
  })

  it('random writes and syncs, over a restart, leave what a model of the page cache leaves', async () => {
    const random = new SeededRandom(7)
    const m = new Machine(mechanism)
    const programs: string[][] = [[], []]
    const expected: Tree = {}
    for (let file = 0; file < 60; file++) {
      const [cache, disk] = [Buffer.alloc(8 * PAGE), Buffer.alloc(8 * PAGE)]
      writeFileSync(join(m.root, `${file}`), '')
      for (let step = 0; step < 8; step++) {
        const [at, bytes, kind] = [random.below(6 * PAGE), 1 + random.below(2 * PAGE), random.below(8)]
        const isDsync = kind >= 5
        const from = at - (at % PAGE)
        cache.fill(65 + step, at, at + bytes)
        if (kind === 0) cache.copy(disk)
        if (isDsync) cache.copy(disk, from, from, Math.ceil((at + bytes) / PAGE) * PAGE)
        const write = `fd = rw('${file}', ${isDsync ? 'os.O_DSYNC' : 0}); os.pwrite(fd, bytes([${65 + step}]) * ${bytes}, ${at})`
        programs[step < file % 9 ? 0 : 1].push(`${write}; ${kind === 0 ? 'os.fsync(fd); ' : ''}os.close(fd)`)
      }
      expected[file] = runs(disk.toString('latin1'))
    }
    for (const lines of programs) await m.run(lines.join('\n'))
    m.cut()
    for (const [name, text] of Object.entries(m.tree))
      expect(runs(text.padEnd(8 * PAGE, '\0')), name).toBe(expected[name])
  })

  it('a file that got its name without an fsync is empty, or holds zeros if it replaced another one', async () => {
    const m = new Machine(mechanism, {replaced: 'old', synced: 'old'})
    await m.run(`
for name in 'new', 'replaced', 'synced':
  fd = rw('t', os.O_CREAT); os.write(fd, b'new')
  if name == 'synced': os.fsync(fd)
  os.rename('t', name)
fd = rw('.', os.O_TMPFILE); os.write(fd, b'new'); c('linkat', -100, b'/proc/self/fd/%d' % fd, -100, b'linked', 0x400)
sync('.')`)
    m.cut()
    expect(m.tree).toEqual({new: '', replaced: '\0\0\0', linked: '', synced: 'new'})
  })

  it('threads that append, sync and rename at once lose nothing that they synced', async () => {
    const m = new Machine(mechanism, {log: ''})
    await m.run(
      `
import threading
log = rw('log', os.O_APPEND)
def work(name):
  for n in range(20):
    os.write(log, b'x'); os.fsync(log)
    fd = rw(name + '.tmp', os.O_CREAT | os.O_SYNC); os.write(fd, b'%d' % n); os.close(fd); os.rename(name + '.tmp', name)
threads = [threading.Thread(target=work, args=name) for name in 'abcd']
for t in threads: t.start()
for t in threads: t.join()
sync('.'); os.write(log, b'lost')`,
      {alive: () => expect(m.refusal()).toBeUndefined()},
    )
    m.cut()
    expect(m.tree).toEqual({log: 'x'.repeat(80), a: '19', b: '19', c: '19', d: '19'})
  })

  it('a call that fails keeps its error and changes nothing', async () => {
    const m = new Machine(mechanism, {f: 'old'})
    await m.run(
      `
import errno
os.mkdir('d'); sync('.')
for error, call in [
  (errno.EEXIST, lambda: rw('f', os.O_CREAT | os.O_EXCL | os.O_TRUNC)), (errno.EISDIR, lambda: os.rename('f', 'd')),
  (errno.ENOENT, lambda: os.unlink('none/x')), (errno.EBADF, lambda: os.write(os.open('f', os.O_RDONLY), b'x')),
  (errno.EBADF, lambda: os.fsync(999)), (errno.ENAMETOOLONG, lambda: os.mkdir('x' * 5000)),
]:
  try: call(); assert False
  except OSError as e: assert e.errno == error, e`,
      {alive: () => expect(m.refusal()).toBeUndefined()},
    )
    expect(m.cut().lost).toEqual([])
    expect(m.tree).toEqual({f: 'old', d: 'folder'})
  })

  it('continues a journal that the library began', async () => {
    const m = new Machine('preload', {f: 'old', g: 'old'})
    await m.run(`os.write(rw('f'), b'new'); os.write(rw('g'), b'new')`)
    m.mechanism = mechanism
    await m.run(`sync('g')`)
    m.cut()
    expect(m.tree).toEqual({f: 'old', g: 'new'})
  })

  it('a new file that is written with O_DSYNC has its name, too', async () => {
    const m = new Machine(mechanism)
    await m.run(`os.write(rw('new', os.O_CREAT | os.O_DSYNC), b'it'); os.write(rw('later', os.O_CREAT), b'it')`)
    m.cut()
    expect(m.tree).toEqual({new: 'it'})
  })

  it('a process that was killed and started again leaves what neither has synced', async () => {
    const m = new Machine(mechanism)
    writeFileSync(join(m.root, 'f'), 'old')
    await m.run(`os.pwrite(rw('f'), b'one', 0); os.write(rw('g', os.O_CREAT), b'one')`)
    await m.run(`os.pwrite(rw('f'), b'two', 0); os.write(rw('g', os.O_APPEND), b'two')`)
    expect(m.tree).toEqual({f: 'two', g: 'onetwo'})
    m.cut()
    expect(m.tree).toEqual({f: 'old'})
    await m.run(`fd = rw('f'); os.pwrite(fd, b'three', 0); os.fsync(fd); os.ftruncate(fd, 0)`)
    m.cut()
    expect(m.tree).toEqual({f: 'three'})
    expect(m.refusal(false), 'it is still down, and its power goes again').toBeUndefined()
  })

  it('an image that a death cut short does not hide what the next process adds', async () => {
    const m = new Machine(mechanism)
    writeFileSync(join(m.root, 'f'), 'old')
    await m.run(`os.pwrite(rw('f'), b'one', 0)`)
    const [image] = readdirSync(join(m.side, 'images')).map(name => join(m.side, 'images', name))
    appendFileSync(image, readFileSync(image).subarray(0, 41))
    await m.run(`fd = rw('f'); os.fsync(fd); os.pwrite(fd, b'two', 0)`)
    m.cut()
    expect(m.tree).toEqual({f: 'one'})
  })

  it('a damaged image is reported, also after another process has started', async () => {
    const m = new Machine(mechanism)
    writeFileSync(join(m.root, 'f'), 'old')
    await m.run(`os.pwrite(rw('f'), b'one', 0)`)
    const [image] = readdirSync(join(m.side, 'images')).map(name => join(m.side, 'images', name))
    writeFileSync(image, readFileSync(image).fill(7, 0, 4))
    await m.run('')
    expect(() => m.cut()).toThrow(damageOf(join(m.side, 'images')))
  })

  it('by POSIX a file that came from another folder is kept by a sync of the one in which it is now', async () => {
    const m = new Machine(mechanism)
    for (const name of ['drafts', 'wal']) mkdirSync(join(m.root, name))
    const make = (name: string): string => `os.write(rw('drafts/${name}', os.O_CREAT), b'a'); sync('drafts/${name}')`
    await m.run(
      `${make('x')}; os.rename('drafts/x', 'wal/x'); sync('wal'); ${make('y')}; os.rename('drafts/y', 'wal/y')`,
    )
    m.cut({fileSystem: 'posix'})
    expect(m.tree).toEqual({drafts: 'folder', wal: 'folder', 'wal/x': 'a'})
  })

  it('the fsync of a file commits the names up to its last change, but by POSIX only that of their directory', async () => {
    const work = `os.write(rw('a', os.O_CREAT), b'a'); sync('a'); os.rename('a', 'b'); os.mkdir('d'); sync('b')`
    const journalled = new Machine(mechanism)
    await journalled.run(work)
    journalled.cut()
    expect(journalled.tree).toEqual({b: 'a'})
    const strict = new Machine(mechanism)
    await strict.run(`${work}; sync('.'); os.rename('b', 'c'); sync('c')`)
    strict.cut({fileSystem: 'posix'})
    expect(strict.tree).toEqual({b: 'a', d: 'folder'})
  })

  it('what is old enough has been written back by the system', async () => {
    const m = new Machine(mechanism)
    writeFileSync(join(m.root, 'f'), 'old')
    await m.run(`os.pwrite(rw('f'), b'new', 0); os.write(rw('g', os.O_CREAT), b'new')`)
    expect(m.cut({nowMs: Date.now() + 60_000}).lost).toEqual([])
    expect(m.tree).toEqual({f: 'new', g: 'new'})
  })

  it('the journal is bounded, however much is written', async () => {
    const m = new Machine(mechanism)
    writeFileSync(join(m.root, 'f'), 'A'.repeat(1 << 20))
    await m.run(`
fd = rw('f')
for n in range(300):
  os.pwrite(fd, b'x' * 65536, n % 16 * 65536); os.fsync(fd)
log = rw('log', os.O_CREAT)
for n in range(2000): os.write(log, b'y' * 1000)
`)
    const kept = readdirSync(m.side, {recursive: true, withFileTypes: true}).filter(e => e.isFile())
    const bytes = kept.map(e => lstatSync(join(e.parentPath, e.name)).blocks * 512).reduce((a, b) => a + b)
    expect(bytes).toBeLessThan(400_000)
  })

  it('an incomplete last record is ignored, and other damage is reported', async () => {
    const m = new Machine(mechanism)
    writeFileSync(join(m.root, 'f'), 'old')
    await m.run(`os.pwrite(rw('f'), b'new', 0); os.write(rw('g', os.O_CREAT), b'new')`)
    const [image] = readdirSync(join(m.side, 'images')).map(name => join(m.side, 'images', name))
    appendFileSync(image, readFileSync(image).subarray(0, 41))
    appendFileSync(join(m.side, 'names.0'), 'c 2 17')
    const names = readFileSync(join(m.side, 'names.0'))
    writeFileSync(join(m.side, 'names.0'), 'nonsense\n')
    expect(() => m.cut()).toThrow(damageOf('nonsense'))
    writeFileSync(join(m.side, 'names.0'), names)
    const table = readFileSync(join(m.side, 'table'))
    truncateSync(join(m.side, 'table'), 5_000)
    expect(() => m.cut()).toThrow(damageOf(join(m.side, 'table')))
    expect(m.tree).toEqual({f: 'new', g: 'new'})
    writeFileSync(join(m.side, 'table'), table)
    m.cut()
    expect(m.tree).toEqual({f: 'old'})
  })

  it('is refused after a change from outside', async () => {
    const m = new Machine(mechanism, {f: 'old'})
    await m.run(`os.pwrite(rw('f'), b'new', 0)`, {
      alive: () => {
        expect(m.refusal()).toBeUndefined()
        for (const name of ['past', 'f']) {
          writeFileSync(join(m.root, name), 'it')
          utimesSync(join(m.root, name), new Date(), new Date(Date.now() + 100))
          expect(m.refusal()).toMatch(new RegExp(`\\b${name}\\b`))
        }
      },
    })
    // The process has ended, which is a reason of its own.
    expect(m.refusal()).not.toMatch(/\bf\b/)
  })

  it('needs no io_uring, because its setup fails', async () => {
    const m = new Machine(mechanism)
    const setUp = `c('syscall', 425, 8, ctypes.create_string_buffer(120))`
    await m.run(`sync('.'); assert (${setUp}, ctypes.get_errno()) == (-1, ${constants.errno.ENOSYS})`)
    expect([m.refusal(false), new TraceControl(m.side).hasRefusedIoUring]).toEqual([undefined, true])
  })

  it('keeps a write of Linux AIO once the program has taken the event of its sync', async () => {
    const m = new Machine(mechanism, {plain: 'old', dsync: 'old', fsync: 'old', pending: 'old'})
    await m.run(`
submit(AIO_WRITE, rw('plain'), b'newer'); reap()
submit(AIO_WRITE, rw('dsync', os.O_DSYNC), b'newer'); reap()
submit(AIO_WRITE, rw('fsync'), b'newer'); reap(); submit(AIO_FSYNC, rw('fsync')); reap()
submit(AIO_READ, rw('plain'), b'...'); reap()
submit(AIO_WRITE, rw('pending', os.O_DSYNC), b'newer')`)
    expect(m.refusal(false)).toBeUndefined()
    m.cut()
    expect(m.tree).toEqual({plain: 'old', dsync: 'newer', fsync: 'newer', pending: 'old'})
  })

  it('is refused for an append of Linux AIO, also after a restart', async () => {
    const m = new Machine(mechanism, {f: 'old'})
    await m.run(`submit(AIO_WRITE, rw('f', os.O_APPEND), b'new'); reap()`)
    expect(m.refusal(false)).toMatch(/AIO/)
    await m.run(`sync('.')`, {alive: () => expect(m.refusal()).toMatch(/AIO/)})
  })

  it.each([
    ['', false],
    [`os.write(fd, b'er')`, true],
  ])('is refused for a file from outside only if it was written after its fsync: %s', async (later, isRefused) => {
    const m = new Machine(mechanism, {f: 'old'})
    // The journal ignores changes within the first tick of file times.
    const write = `import time; began = time.time()\nwhile os.fstat(fd).st_mtime < began + 0.02: os.pwrite(fd, b'new', 0)`
    await m.run(
      `fd = rw('../t', os.O_CREAT)\n${write}\nos.fsync(fd); os.lseek(fd, 3, 0)\n${later}\nos.rename('../t', 'f'); sync('.')`,
      {
        alive: () => expect(m.refusal() !== undefined).toBe(isRefused),
      },
    )
  })

  it('is refused for a name that is not UTF-8', async () => {
    const m = new Machine(mechanism)
    await m.run(`os.rename(os.mkdir(b'caf\\xe9') or b'caf\\xe9', 'cafe')`)
    expect(m.refusal(false)).toContain('UTF-8')
  })

  it.each([
    ['alone', ''],
    ['before a write', `os.write(fd, b'x')`],
  ])('bytes from stdio, %s, are lost or the fault is refused, also on a dead node', async (_, then) => {
    const m = new Machine(mechanism, {f: ''})
    // File times have a resolution of several milliseconds.
    const later = `import time\nend = time.time() + 0.05\nwhile os.stat('f').st_mtime < end: stdio(b'f', b'N'); time.sleep(0.01)`
    await m.run(`fd = rw('f', os.O_APPEND); os.write(fd, b'old'); os.fsync(fd)\n${later}\n${then}`)
    if (mechanism === 'preload') expect(m.refusal(false)).toMatch(/\bf\b/)
    else {
      expect(m.refusal(false)).toBeUndefined()
      m.cut()
      expect(m.tree).toEqual({f: 'old'})
    }
  })

  it('bytes from stdio survive after an fsync', async () => {
    const m = new Machine(mechanism, {f: ''})
    await m.run(
      `fd = rw('f', os.O_APPEND); os.write(fd, b'old'); stdio(b'f', b'NEW'); os.fsync(fd); os.write(fd, b'x')`,
    )
    expect(m.refusal(false)).toBeUndefined()
    m.cut()
    expect(m.tree).toEqual({f: 'oldNEW'})
  })

  it('the tracer follows a second process, and the library refuses it', async () => {
    const m = new Machine(mechanism, {f: 'old old'})
    await m.run(`
m = mmap.mmap(rw('f'), 0); m[0:3] = b'new'
if os.fork() == 0:
  m.flush(); os.pwrite(rw('f'), b'two', 4); os._exit(0)
os.wait()`)
    if (mechanism === 'preload') expect(m.refusal(false)).toBeDefined()
    else {
      expect(m.refusal(false)).toBeUndefined()
      m.cut()
      expect(m.tree).toEqual({f: 'new old'})
    }
  })
})

/** One page of each letter. */
function pages(letters: string): string {
  return [...letters].map(letter => letter.repeat(PAGE)).join('')
}

function inside(tree: Tree, i: number): Tree {
  return Object.fromEntries(Object.entries(tree).filter(([name]) => name.startsWith(`${i}/`)))
}
