import {spawnSync} from 'node:child_process'
import {constants} from 'node:os'
import {describe, expect, it} from 'vitest'
import {TraceControl} from '../../../../src/disk/tracer/control.ts'
import {Machine, runs, UNAVAILABLE} from './machine.ts'

const PRELUDE = `
def put(name, at, letter, count): os.pwrite(rw(name, os.O_CREAT), letter * count, at)
def fail(name):
  try: sync(name)
  except OSError: return
  raise Exception('the fsync succeeded')
def mapped(name): return mmap.mmap(rw(name), 0)
def fail_flush(m, *range):
  try: m.flush(*range)
  except OSError: return
  raise Exception('the msync succeeded')
`

/** Whether cachestat counts the dirty pages of a temporary file. */
const SEES_DIRTY_PAGES =
  spawnSync('python3', [
    '-c',
    `import ctypes, tempfile
file, counts = tempfile.TemporaryFile(buffering=0), (ctypes.c_uint64 * 5)()
file.write(b'A'); ctypes.CDLL(None).syscall(451, file.fileno(), (ctypes.c_uint64 * 2)(), counts, 0); exit(not counts[1])`,
  ]).status === 0

describe.for(['preload', 'ptrace'] as const)('after a failed fsync, under %s', mechanism => {
  /** Each file begins with 5,000 bytes, and its first `failures` fsyncs fail. */
  function failing(failures: Record<string, number>): Machine {
    const machine = new Machine(mechanism, Object.fromEntries(Object.keys(failures).map(f => [f, 'A'.repeat(5_000)])))
    const control = new TraceControl(machine.side)
    control.reset()
    for (const [slot, [pattern, times]] of Object.entries(failures).entries())
      control.setRule(slot, {action: 'fail', kinds: ['fsync', 'msync'], value: constants.errno.EIO, pattern, times})
    return machine
  }

  const contents = ({tree}: Machine) => Object.fromEntries(Object.entries(tree).map(([f, text]) => [f, runs(text)]))

  it.skipIf(UNAVAILABLE[mechanism])('a power loss discards its pages, unless they were written again', async () => {
    const machine = failing({appended: 1, overwritten: 1, retried: 1, continued: 1, twice: 2, cut: 1})
    await machine.run(`${PRELUDE}
put('appended', 5000, b'B', 100); fail('appended'); sync('appended')
put('overwritten', 10, b'B', 5); fail('overwritten'); put('overwritten', 4999, b'C', 1); sync('overwritten')
put('retried', 5000, b'B', 100); fail('retried'); put('retried', 5000, b'B', 100); sync('retried')
put('continued', 5000, b'B', 4000); fail('continued'); put('continued', 9000, b'C', 1); sync('continued')
put('twice', 5000, b'B', 1); fail('twice'); put('twice', 5001, b'C', 1); fail('twice'); sync('twice')
put('cut', 0, b'B', 1); fail('cut'); os.truncate('cut', 0); os.truncate('cut', 9); sync('cut')`)
    const {lost, fileSystem} = machine.cut({fileSystem: 'ext4'})
    expect(contents(machine)).toEqual({
      appended: 'A5000 _100',
      overwritten: 'A4999 C1',
      retried: 'A5000 B100',
      continued: 'A5000 _3192 B808 C1',
      twice: 'A5000 _2',
      cut: '_9',
    })
    expect([fileSystem, lost.find(l => l.path === 'appended')]).toMatchObject(['ext4', {at: 5_000, bytes: 100}])
  })

  it.skipIf(UNAVAILABLE[mechanism])('it discards mapped pages too, unless they have changed since', async () => {
    const machine = failing({retried: 1, fsynced: 1, changed: 1, range: 1, twice: 2, later: 1})
    await machine.run(`${PRELUDE}
m = mapped('retried'); m[0] = 66; fail_flush(m); m.flush()
m = mapped('fsynced'); m[0] = 66; fail('fsynced'); sync('fsynced')
m = mapped('changed'); m[0] = 66; fail_flush(m); m[1] = 67; m.flush()
m = mapped('range'); m[4096] = 67; fail_flush(m, 4096, 904); m.flush(4096, 904); put('range', 0, b'B', 1); m.flush(0, 1)
m = mapped('twice'); m[0] = 66; fail_flush(m); m[1] = 67; fail_flush(m); m.flush()
put('later', 0, b'B', 1); fail('later')`)
    await machine.run(`${PRELUDE}\nm = mapped('later'); assert m[0] == 66; m.flush()`)
    machine.cut({fileSystem: 'ext4'})
    const unchanged = {retried: 'A5000', fsynced: 'A5000', twice: 'A5000', later: 'A5000'}
    expect(contents(machine)).toEqual({...unchanged, changed: 'B1 C1 A4998', range: 'B1 A4999'})
  })

  it('it keeps a mapped page to which the same bytes were written again', async ({skip}) => {
    skip(Boolean(UNAVAILABLE[mechanism]) || !SEES_DIRTY_PAGES, 'needs cachestat, and temporary files on a disk')
    const machine = failing({retried: 1, replayed: 1})
    await machine.run(`${PRELUDE}
m = mapped('retried'); m[0] = 66; fail_flush(m); m[0] = 66; m.flush()
put('replayed', 0, b'B', 1); fail('replayed')`)
    await machine.run(`${PRELUDE}\nm = mapped('replayed'); m[0] = 66; m.flush()`)
    machine.cut({fileSystem: 'ext4'})
    expect(contents(machine)).toEqual({retried: 'B1 A4999', replayed: 'B1 A4999'})
  })

  it.skipIf(UNAVAILABLE[mechanism])('a restart does not write them, and neither does the writeback', async () => {
    const machine = failing({log: 1})
    await machine.run(`${PRELUDE}\nput('log', 5000, b'B', 100); fail('log')`)
    await machine.run(`os.truncate('log', 5100); sync('log'); os.rename('log', 'old')`)
    expect(contents(machine)).toEqual({old: 'A5000 B100'})
    machine.cut({all: false, nowMs: Date.now() + 3_600_000})
    expect(contents(machine)).toEqual({old: 'A5000 _100'})
  })
})
