// What a program does without an ordinary write, from its system calls to the steps of the model.
import {lstatSync, readdirSync} from 'node:fs'
import {describe, expect, it} from 'vitest'
import {ROOT} from '../../../src/disk/power-loss/states/image.ts'
import {readImage, writeImage} from '../../../src/disk/power-loss/states/image-files.ts'
import {RestoredFiles} from '../../../src/disk/power-loss/states/restored-files.ts'
import {type Tree, UNAVAILABLE} from '../power-loss/undo/machine.ts'
import {MAP, PAGES, traceWith} from './model.setup.ts'

describe.for(['preload', 'ptrace'] as const)('%s', mechanism => {
  const test = it.skipIf(UNAVAILABLE[mechanism])

  const traced = (files: Tree, code: string) => traceWith(mechanism, files, code)

  test.for<[string, string, string[]]>([
    ['before the next operation', `m[0] = 1; os.write(log, b'x')`, ['write m at 0 > never', 'write log at 0 > never']],
    [
      'before a server sends',
      `import socket; a, b = socket.socketpair(); m[0] = 1; a.send(b'x'); m[0] = 2; a.sendmsg([b'x']); m[0] = 3; os.write(a.fileno(), b'x')`,
      Array(3).fill('write m at 0 > never'),
    ],
    [
      'as durable only within an msync',
      'm[4095:4097] = b"xx"; m.flush(4096, 4096)',
      ['write m at 0 > never', 'write m at 4,096 > 2', 'msync m'],
    ],
    ['before syncfs, also after munmap', `m[0] = 1; m.close(); c('syncfs', fd)`, ['write m at 0 > 1', 'sync .']],
    [
      'if it restores what a write has replaced',
      `os.write(fd, b'x'); m[0:1] = b'o'; os.fsync(fd)`,
      ['write m at 0 > 2', 'write m at 0 > 2', 'fsync m'],
    ],
    [
      'if it restores what a truncation has removed',
      `os.ftruncate(fd, 0); os.ftruncate(fd, 4096); m[0:4096] = b'o' * 4096; os.fsync(fd)`,
      ['truncate m to 0 bytes > 3', 'truncate m to 4,096 bytes > 3', 'write m at 0 > 3', 'fsync m'],
    ],
  ])('records a mapped write %s', async ([, code, expected]) => {
    expect(await traced(PAGES, `${MAP}\n${code}`)).toMatchObject({steps: expected, difference: undefined})
  })

  test('records a write through a mapping that mprotect has made writable', async () => {
    const code = `at = c('mmap', 0, 4096, 1, 1, rw('m'), 0); c('mprotect', at, 4096, 3); ctypes.memset(at, 1, 1); sync('.')`
    expect((await traced(PAGES, code)).steps).toEqual(['write m at 0 > never', 'fsync ./'])
  })

  test('records the mapped writes to a file that is shorter than a page, also after it has grown', async () => {
    const code = `${MAP}; n = mmap.mmap(rw('n'), 0); n[0] = 1; sync('.'); n[0] = 2; sync('.')
n.resize(8192); n[4096] = 3; sync('.')`
    const {steps, difference} = await traced({...PAGES, n: 'o'}, code)
    expect([steps.filter(step => step.startsWith('write')), difference]).toEqual([
      ['write n at 0 > never', 'write n at 0 > never', 'write n at 4,096 > never'],
      undefined,
    ])
  })

  test('allows no kill between mapped writes whose order it has not seen', async () => {
    const {history} = await traced(
      {...PAGES, n: 'o'},
      `${MAP}; n = mmap.mmap(rw('n'), 0); n[0] = m[8192] = m[0] = 1; sync('.')`,
    )
    expect(history.steps.map(({operation}) => history.cutAt(operation.endedMs))).toEqual([3, 3, 3, 4])
  })

  test('makes a write of Linux AIO durable when the program takes its event, with or without a call', async () => {
    const {steps, difference} = await traced(
      {f: '', log: ''},
      `f = rw('f', os.O_DSYNC); log = rw('log')
submit(AIO_WRITE, f, b'a'); os.write(log, b'x'); reap()
submit(AIO_WRITE, log, b'b'); reap()
submit(AIO_WRITE, f, b'c', 4096)
ring = (ctypes.c_uint32 * 4).from_address(context.value)
while ring[2] == ring[3]: pass
ring[2] = ring[3]
submit(AIO_FSYNC, log); reap()`,
    )
    expect([steps, difference]).toEqual([
      [
        'write f at 0 > 2',
        'write log at 0 > 6',
        'fdatasync f at 0',
        'write log at 0 > 6',
        'write f at 4,096 > 5',
        'fdatasync f at 4,096',
        'fsync log',
      ],
      undefined,
    ])
  })

  test('leaves out a write of Linux AIO that the kernel has rejected', async () => {
    const code = `f = rw('m', os.O_DIRECT); submit(AIO_WRITE, f, b'unaligned', 4097); reap()`
    expect(await traced(PAGES, code)).toMatchObject({steps: [], difference: undefined})
  })

  test('records a hole that madvise punches into a mapped file', async () => {
    expect(await traced(PAGES, `${MAP}\nm.madvise(mmap.MADV_REMOVE, 4096, 4096); os.fsync(fd)`)).toMatchObject({
      steps: ['allocate m at 4,096 > 1', 'fsync m'],
      difference: undefined,
    })
  })

  test('does not let an fsync cover a direct write of Linux AIO that is in flight', async () => {
    const {steps} = await traced(
      PAGES,
      `f = rw('m', os.O_DIRECT); page = mmap.mmap(-1, 4096); page[0] = 1
submit(AIO_WRITE, f, page); os.fsync(f); reap(); os.fsync(f)`,
    )
    expect(steps).toEqual(['write m at 0 > 2', 'fsync m', 'fsync m'])
  })

  test.for([
    `rw(f'/dev/fd/{rw("f")}', os.O_TRUNC)`,
    `rw('//proc/./thread-self/cwd/f', os.O_TRUNC)`,
    `os.symlink(f'/proc/self/fd/{rw("f")}', '../link'); rw('../link', os.O_TRUNC | os.O_CREAT)`,
    `c('syscall', 437, os.open('.', 0), b'/../f', struct.pack('QQQ', os.O_RDWR | os.O_TRUNC, 0, 0x10), 24)`,
  ])('resolves a path as its caller does: %s', async code => {
    expect((await traced({f: 'old'}, code)).steps).toEqual(['open(O_TRUNC) f > never'])
  })

  test('records a file that is created through a symbolic link', async () => {
    const {steps} = await traced({}, `os.symlink('f', 'link'); rw('link', os.O_CREAT)`)
    expect(steps).toEqual(['symlink link f > never', 'create f > never'])
  })

  test('gives a file from outside its contents together with its name', async () => {
    const code = `fd = rw('../t', os.O_CREAT); os.write(fd, b'new'); os.fsync(fd); os.rename('../t', 'f')`
    expect(await traced({f: 'old'}, code)).toMatchObject({steps: ['rename f > never'], difference: undefined})
  })

  test('refuses a clone, which leaves the trace complete', async () => {
    const clone = `c('syscall', ${process.arch === 'x64' ? 16 : 29}, rw('b'), 0x40049409, rw('a'))`
    const {control, steps} = await traced({a: 'a', b: ''}, `assert (${clone}, ctypes.get_errno()) == (-1, 95)`)
    expect([control.whyIncomplete, steps]).toEqual([undefined, []])
  })

  test('names an operation that it cannot record, unless the call fails', async ({skip}) => {
    const collapse = (bytes: number): string => `c('fallocate', rw('m'), 8, 0, ${bytes})`
    expect((await traced(PAGES, collapse(1))).control.whyIncomplete).toBeUndefined()
    const {machine, control} = await traced(PAGES, collapse(4_096))
    skip(machine.tree.m === PAGES.m, 'the file system cannot collapse a range')
    expect(control.whyIncomplete).toMatch(/\bm\b.*fallocate/)
  })

  test('gives each state the modes, attributes, sockets and names of its time', async () => {
    const {machine, history, steps, difference} = await traced(
      {},
      `import socket; os.umask(0)
fd = rw(b'caf\\xe9', os.O_CREAT); os.fchmod(fd, 0o600); os.fchmod(fd, 0o500); os.fdatasync(fd); os.chmod(b'caf\\xe9', 0o700)
os.setxattr(fd, 'user.sum', b'1'); os.fsync(fd); os.removexattr(fd, 'user.sum')
socket.socket(socket.AF_UNIX).bind('socket'); os.mkfifo('pipe', 0o600); socket.socket(socket.AF_UNIX).bind('\\0' + ROOT)`,
    )
    const name = 'caf\udce9'
    expect([steps, difference]).toEqual([
      [
        `create ${name} > never`,
        `chmod ${name} to 500 > 5`,
        `fdatasync ${name}`,
        `chmod ${name} to 700 > 5`,
        `setxattr ${name} > 5`,
        `fsync ${name}`,
        `removexattr ${name} > never`,
        'bind socket > never',
        'mknod pipe > never',
      ],
      undefined,
    ])
    const restored = new RestoredFiles()
    const restoredAt = (cut: number) => {
      writeImage(history.imageAt(cut), machine.root, restored)
      const image = readImage(machine.root)
      const inode = image.directory(ROOT).get(name)!
      return [image.modes.get(inode), image.attributes.has(inode), readdirSync(machine.root).length]
    }
    expect([1, 2, 5, 7, 5, 9].map(restoredAt)).toEqual([
      [0o600, false, 1],
      [0o500, false, 1],
      [0o700, true, 1],
      [0o700, false, 1],
      [0o700, true, 1],
      [0o700, false, 3],
    ])
    expect([lstatSync(`${machine.root}/socket`).isSocket(), lstatSync(`${machine.root}/pipe`).isFIFO()]).toEqual([
      true,
      true,
    ])
  })
})
