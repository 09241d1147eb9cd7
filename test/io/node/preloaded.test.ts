import {execFileSync, spawn} from 'node:child_process'
import {
  appendFileSync,
  cpSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  realpathSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from 'node:fs'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {afterAll, beforeAll, describe, expect, it} from 'vitest'
import {SeededRandom} from '../../../src/base/random.ts'
import type {NodeConfig} from '../../../src/contracts/node-config.ts'
import {compileLibrary, keepsUnsynced} from '../../../src/engines/preloaded.ts'
import {onPath} from '../../../src/io/node/on-path.ts'
import type {PowerLoss} from '../../../src/io/node/power-loss.ts'
import {cutPowerOfProgram, type NamesModel} from '../../../src/io/node/preloaded/undo.ts'
import {whyUnwitnessed} from '../../../src/io/node/preloaded/witness.ts'

const hasPython = ((): boolean => {
  try {
    execFileSync('python3', ['-c', 'import os, mmap, ctypes; os.copy_file_range'], {stdio: 'ignore'})
    return true
  } catch {
    return false
  }
})()
const why = process.platform !== 'linux' ? ' (skipped: Linux only)' : hasPython ? '' : ' (skipped: no python3)'

let base: string
beforeAll(() => {
  base = realpathSync(mkdtempSync(join(tmpdir(), 'chronik-preloaded-')))
})
afterAll(() => rmSync(base, {recursive: true, force: true}))

/** Every file and folder below: what stands in it. */
type Tree = Record<string, string>

function treeOf(dir: string): Tree {
  const names = readdirSync(dir, {recursive: true}).map(String).sort()
  return Object.fromEntries(
    names.map(name => {
      const path = join(dir, name)
      return [name, lstatSync(path).isFile() ? readFileSync(path, 'latin1') : 'folder']
    }),
  )
}

/** What Python's library has no name for. */
const PRELUDE = `
import os, mmap, ctypes, signal
libc = ctypes.CDLL(None, use_errno=True)
def rw(name, flags=0): return os.open(name, os.O_RDWR | flags, 0o600)
def sync(*names):
  for name in names:
    fd = os.open(name, os.O_RDONLY); os.fsync(fd); os.close(fd)
`

/** A directory, and programs that change it, each killed at its end. */
class Machine {
  readonly root = mkdtempSync(join(base, 'data-'))
  readonly side = `${this.root}.unsynced`
  /** Power is cut now, however long the programs took: what is old counts as written back. */
  readonly #nowMs = Date.now()

  /** Runs Python there; \`alive\` is called before it is killed. */
  async life(code: string, o: {alive?: (pid: number) => void; library?: string} = {}): Promise<void> {
    const config = {dataDir: this.root, unsyncedDir: this.side} as NodeConfig
    const program = `${PRELUDE}\nROOT = ${JSON.stringify(this.root)}\nos.chdir(ROOT)\n${code}\nprint('done', flush=True)\nsignal.pause()\n`
    const {command, args} = await keepsUnsynced(config, {command: 'python3', args: ['-c', program], guarded: false})
    if (o.library) args[0] = `LD_PRELOAD=${o.library}`
    const child = spawn(command, args, {stdio: ['ignore', 'pipe', 'pipe']})
    let said = ''
    child.stderr.on('data', (text: Buffer) => {
      said += text.toString()
    })
    const exit = new Promise(resolve => child.once('exit', resolve))
    const done = await Promise.race([
      new Promise(resolve => child.stdout.once('data', resolve)),
      exit.then(() => false),
    ])
    try {
      expect(done, said).toBeTruthy()
      o.alive?.(child.pid!)
    } finally {
      child.kill('SIGKILL')
      await exit
    }
  }

  cut(o: {seed?: number; all?: boolean; names?: NamesModel; nowMs?: number} = {}): PowerLoss {
    return cutPowerOfProgram(this.root, this.side, new SeededRandom(o.seed ?? 1), {
      all: true,
      nowMs: this.#nowMs,
      ...o,
    })
  }

  get tree(): Tree {
    return treeOf(this.root)
  }
}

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
]

function folders(m: Machine): void {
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

describe.skipIf(why !== '')(`power cut of a program that is not chronik's own${why}`, {timeout: 120_000}, () => {
  it('every call that changes a file or a name is undone', async () => {
    const m = new Machine()
    folders(m)
    const before = m.tree
    await m.life(RUN_ALL)
    const changed = m.tree
    m.cut()
    for (const [i, [name]] of CALLS.entries()) {
      expect(inside(changed, i), name).not.toEqual(inside(before, i))
      expect(inside(m.tree, i), name).toEqual(inside(before, i))
    }
    expect(m.cut()).toEqual({unsyncedBytes: 0, unsyncedNames: 0, lost: []})
  })

  it('what was synced stays, file by file and folder by folder', async () => {
    const m = new Machine()
    folders(m)
    await m.life(RUN_ALL + SYNC_ALL)
    const synced = m.tree
    expect(m.cut({names: 'strict'}).lost).toEqual([])
    expect(m.tree).toEqual(synced)
  })

  it.each([
    ['sync', 'os.sync()'],
    ['syncfs', 'assert libc.syncfs(os.open(ROOT, os.O_RDONLY)) == 0'],
  ])('%s keeps every file and name that had changed before it', async (_, everything) => {
    for (const names of ['strict', 'journalled'] as const) {
      const m = new Machine()
      folders(m)
      await m.life(`${RUN_ALL}\nos.chdir(ROOT)\nos.mkdir('*')`)
      const synced = m.tree
      // Also what a process before this one has left.
      const mapped = `m = mmap.mmap(rw('0/g'), 0); m[0:3] = b'new'`
      await m.life(`${everything}; os.pwrite(rw('1/f'), b'later', 0); os.rename('0/f', '0/e'); ${mapped}`)
      m.cut({names})
      expect(m.tree).toEqual(synced)
    }
  })

  it('each way to sync counts for what came before it, and not for what comes after', async () => {
    const m = new Machine()
    const ways: Array<[file: string, open: string, sync: string]> = [
      ['fsync', `rw('fsync')`, 'os.fsync(fd)'],
      ['fdatasync', `rw('fdatasync')`, 'os.fdatasync(fd)'],
      ['O_SYNC', `rw('O_SYNC', os.O_SYNC)`, `fd = rw('O_SYNC')`],
      ['O_DSYNC', `rw('O_DSYNC', os.O_DSYNC)`, `fd = rw('O_DSYNC')`],
    ]
    for (const name of [...ways.map(w => w[0]), 'msync']) writeFileSync(join(m.root, name), 'old old old')
    const lines = ways.map(
      ([, open, sync]) => `fd = ${open}; os.pwrite(fd, b'new', 0); ${sync}; os.pwrite(fd, b'new', 8)`,
    )
    const mapped = `m = mmap.mmap(rw('msync'), 0); m[0:3] = b'new'; m.flush(); m[8:11] = b'new'`
    await m.life([...lines, mapped].join('\n'))
    expect(new Set(Object.values(m.tree))).toEqual(new Set(['new old new']))
    m.cut()
    for (const [name, text] of Object.entries(m.tree)) expect(text, name).toBe('new old old')
  })

  it('a new file that is written with O_DSYNC has its name, too', async () => {
    const m = new Machine()
    await m.life(`os.write(rw('new', os.O_CREAT | os.O_DSYNC), b'it'); os.write(rw('later', os.O_CREAT), b'it')`)
    m.cut()
    expect(m.tree).toEqual({new: 'it'})
  })

  it('a process that was killed and started again leaves what neither has synced', async () => {
    const m = new Machine()
    writeFileSync(join(m.root, 'f'), 'old')
    await m.life(`os.pwrite(rw('f'), b'one', 0); os.write(rw('g', os.O_CREAT), b'one')`)
    await m.life(`os.pwrite(rw('f'), b'two', 0); os.write(rw('g', os.O_APPEND), b'two')`)
    expect(m.tree).toEqual({f: 'two', g: 'onetwo'})
    m.cut()
    expect(m.tree).toEqual({f: 'old'})
    await m.life(`fd = rw('f'); os.pwrite(fd, b'three', 0); os.fsync(fd); os.ftruncate(fd, 0)`)
    m.cut()
    expect(m.tree).toEqual({f: 'three'})
    expect(
      whyUnwitnessed(m.root, m.side, {isAlive: false}),
      'it is still down, and its power goes again',
    ).toBeUndefined()
  })

  it('an image that a death cut short does not hide what the next process adds', async () => {
    const m = new Machine()
    writeFileSync(join(m.root, 'f'), 'old')
    await m.life(`os.pwrite(rw('f'), b'one', 0)`)
    const [image] = readdirSync(join(m.side, 'images')).map(name => join(m.side, 'images', name))
    appendFileSync(image, readFileSync(image).subarray(0, 41))
    await m.life(`fd = rw('f'); os.fsync(fd); os.pwrite(fd, b'two', 0)`)
    m.cut()
    expect(m.tree).toEqual({f: 'one'})
  })

  it('an image that is damaged is told, also after another process has begun', async () => {
    const m = new Machine()
    writeFileSync(join(m.root, 'f'), 'old')
    await m.life(`os.pwrite(rw('f'), b'one', 0)`)
    const [image] = readdirSync(join(m.side, 'images')).map(name => join(m.side, 'images', name))
    writeFileSync(image, readFileSync(image).fill(7, 0, 4))
    await m.life('')
    expect(() => m.cut()).toThrow(/is damaged/)
  })

  it('by POSIX a file that came from another folder is kept by a sync of the one in which it is now', async () => {
    const m = new Machine()
    for (const name of ['drafts', 'wal']) mkdirSync(join(m.root, name))
    const make = (name: string): string => `os.write(rw('drafts/${name}', os.O_CREAT), b'a'); sync('drafts/${name}')`
    await m.life(
      `${make('x')}; os.rename('drafts/x', 'wal/x'); sync('wal'); ${make('y')}; os.rename('drafts/y', 'wal/y')`,
    )
    m.cut({names: 'strict'})
    expect(m.tree).toEqual({drafts: 'folder', wal: 'folder', 'wal/x': 'a'})
  })

  it('names: a sync of any file keeps them where the file system has a journal, by POSIX only one of their folder', async () => {
    const work = `os.write(rw('a', os.O_CREAT), b'a'); sync('a'); os.rename('a', 'b'); os.mkdir('d'); sync('b')`
    const journalled = new Machine()
    await journalled.life(work)
    journalled.cut()
    expect(journalled.tree).toEqual({b: 'a', d: 'folder'})
    const strict = new Machine()
    await strict.life(`${work}; sync('.'); os.rename('b', 'c'); sync('c')`)
    strict.cut({names: 'strict'})
    expect(strict.tree).toEqual({b: 'a', d: 'folder'})
  })

  it('the compiler of the machine makes the library, too', async ({skip}) => {
    skip(!onPath('cc'), 'needs a C compiler')
    const library = join(base, 'own.so')
    await compileLibrary(library)
    const m = new Machine()
    writeFileSync(join(m.root, 'f'), 'old')
    await m.life(`os.pwrite(rw('f'), b'new', 0)`, {library})
    m.cut()
    expect(m.tree).toEqual({f: 'old'})
  })

  it('what is old enough has been written back by the system', async () => {
    const m = new Machine()
    writeFileSync(join(m.root, 'f'), 'old')
    await m.life(`os.pwrite(rw('f'), b'new', 0); os.write(rw('g', os.O_CREAT), b'new')`)
    expect(m.cut({nowMs: Date.now() + 60_000}).lost).toEqual([])
    expect(m.tree).toEqual({f: 'new', g: 'new'})
  })

  it('a drawn part: each page is the old or the new one, and a file ends somewhere between both', async () => {
    const origin = new Machine()
    writeFileSync(join(origin.root, 'f'), 'A'.repeat(5 * 4_096))
    await origin.life(`os.pwrite(rw('f'), b'B' * 10 * 4096, 0)`)
    const seen = new Set<string>()
    for (let seed = 0; seed < 16; seed++) {
      const copy = new Machine()
      rmSync(copy.root, {recursive: true})
      // By hand: a copy has other inodes.
      execFileSync('mv', [origin.root, copy.root])
      cpSync(origin.side, copy.side, {recursive: true})
      const f = join(copy.root, 'f')
      copy.cut({seed, all: false})
      const left = readFileSync(f, 'latin1')
      const pages = left.match(/[AB]{1,4096}/g)!.map(page => [...new Set(page)].join(''))
      expect(pages.slice(5).join('')).toMatch(/^B*$/)
      expect(pages.slice(0, 5).join('')).toMatch(/^[AB]{5}$/)
      seen.add(pages.join(''))
      writeFileSync(f, 'B'.repeat(10 * 4_096))
      execFileSync('mv', [copy.root, origin.root])
    }
    expect(seen.size).toBeGreaterThan(3)
    expect(seen).toContain('AAAAA')
    expect(seen).toContain('BBBBBBBBBB')
  })

  it('the journal ends somewhere, however much is written', async () => {
    const m = new Machine()
    writeFileSync(join(m.root, 'f'), 'A'.repeat(1 << 20))
    await m.life(`
fd = rw('f')
for n in range(300):
  os.pwrite(fd, b'x' * 65536, n % 16 * 65536); os.fsync(fd)
log = rw('log', os.O_CREAT)
for n in range(20000): os.write(log, b'y' * 100)
`)
    const kept = readdirSync(m.side, {recursive: true, withFileTypes: true}).filter(e => e.isFile())
    const bytes = kept.map(e => lstatSync(join(e.parentPath, e.name)).blocks * 512).reduce((a, b) => a + b)
    expect(bytes).toBeLessThan(400_000)
  })

  it('an end that was being written when the process died counts for nothing; other damage is told', async () => {
    const m = new Machine()
    writeFileSync(join(m.root, 'f'), 'old')
    await m.life(`os.pwrite(rw('f'), b'new', 0); os.write(rw('g', os.O_CREAT), b'new')`)
    const [image] = readdirSync(join(m.side, 'images')).map(name => join(m.side, 'images', name))
    appendFileSync(image, readFileSync(image).subarray(0, 41))
    appendFileSync(join(m.side, 'names.0'), 'c 2 17')
    const names = readFileSync(join(m.side, 'names.0'))
    writeFileSync(join(m.side, 'names.0'), 'nonsense\n')
    expect(() => m.cut()).toThrow(/"nonsense" is no change of a name/)
    writeFileSync(join(m.side, 'names.0'), names)
    const table = readFileSync(join(m.side, 'table'))
    truncateSync(join(m.side, 'table'), 5_000)
    expect(() => m.cut()).toThrow(/table is damaged/)
    expect(m.tree).toEqual({f: 'new', g: 'new'})
    writeFileSync(join(m.side, 'table'), table)
    m.cut()
    expect(m.tree).toEqual({f: 'old'})
  })

  it('it is said when the library has not seen everything', async () => {
    const m = new Machine()
    const ask = (isAlive = true) => whyUnwitnessed(m.root, m.side, {isAlive})
    writeFileSync(join(m.root, 'f'), 'old')
    await m.life('', {alive: () => expect(ask()).toMatch(/has seen no change: the program is static/)})
    await m.life(`os.pwrite(rw('f'), b'new', 0)`, {
      alive: () => {
        expect(ask()).toBeUndefined()
        writeFileSync(join(m.root, 'past'), 'it')
        expect(ask()).toBe('past was changed by a call that the preloaded library cannot see')
        rmSync(join(m.root, 'past'))
        writeFileSync(join(m.root, 'f'), 'past it')
        expect(ask()).toBe('f was changed by a call that the preloaded library cannot see')
      },
    })
    expect(ask()).toMatch(/is not loaded into pid \d+/)
    await m.life(`os.pwrite(rw('f'), b'new', 0); print(libc.syscall(425, 8, ctypes.create_string_buffer(120)))`, {
      // Many machines have it switched off.
      alive: pid => {
        if (usesUring(pid)) expect(ask()).toMatch(/uses io_uring/)
      },
    })
    await m.life(`
os.pwrite(rw('f'), b'new', 0)
if os.fork() == 0:
  os.pwrite(rw('f'), b'two', 0); os._exit(0)
os.wait()`)
    expect(ask(false)).toMatch(/two processes change its files/)
  })
})

function usesUring(pid: number): boolean {
  const fds = readdirSync(`/proc/${pid}/fd`)
  return fds.some(fd => readlinkSync(`/proc/${pid}/fd/${fd}`).includes('io_uring'))
}

function inside(tree: Tree, i: number): Tree {
  return Object.fromEntries(Object.entries(tree).filter(([name]) => name.startsWith(`${i}/`)))
}
