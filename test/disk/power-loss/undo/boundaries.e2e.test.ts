// A power loss must not destroy fsynced data that crosses the boundary of the data directory or of a file system.
import {mkdirSync, readdirSync, readFileSync, statSync, writeFileSync} from 'node:fs'
import {dirname, join} from 'node:path'
import {beforeEach, describe, expect, it} from 'vitest'
import {Machine, type Tree, UNAVAILABLE} from './machine.ts'

const BEFORE = {'data/f': 'f', 'data/d/g': 'g', 'out/o': 'o', 'out/p/q': 'q'}
const {'out/p/q': _q, 'out/o': _o, ...INSIDE} = BEFORE

/** The code runs in `data`. The last element is what remains if the change cannot be undone, or is durable. */
const MOVES: Array<[name: string, code: string, after?: Tree]> = [
  ['a file moved in', `os.rename('../out/o', 'o')`],
  ['a file moved in over another', `os.rename('../out/o', 'f')`],
  ['a directory moved into a new one', `os.mkdir('new'); os.rename('../out/p', 'new/p')`],
  ['a file moved in from a directory that is then removed', `os.rename('../out/p/q', 'q'); os.rmdir('../out/p')`],
  ['a file linked in', `os.link('../out/o', 'o')`],
  ['a file linked in and then unlinked outside', `os.link('../out/o', 'o'); os.unlink('../out/o')`],
  ['a file moved out and deleted', `os.rename('f', '../out/f'); os.unlink('../out/f')`],
  ['a directory moved out and replaced', `os.rename('d', '../out/d'); os.rename('../out/p', 'd')`],
  ['a directory moved out and in again', `os.rename('d', '../out/d'); os.rename('../out/d', 'e')`],
  ['an exchange with the outside', `c('syscall', RENAMEAT2, -100, b'../out/p', -100, b'd', 2)`],
  [
    'a file moved in whose old name is used again',
    `os.mkdir('new'); os.rename('../out/o', 'new/o'); os.rename('../out/p/q', '../out/o')`,
    {...INSIDE, 'data/new/o': 'o', 'out/o': 'q'},
  ],
  [
    'a file moved out into a directory that is then fsynced',
    `os.rename('f', '../out/f'); sync('../out')`,
    {'data/d/g': 'g', 'out/f': 'f', 'out/o': 'o', 'out/p/q': 'q'},
  ],
  [
    'the data directory itself replaced',
    `rw('q', os.O_CREAT); os.rename(ROOT, '../old'); os.rename('../out/p', ROOT)`,
    {'data/q': 'q', 'old/q': '', 'old/f': 'f', 'old/d/g': 'g', 'out/o': 'o'},
  ],
]

describe.each(['ptrace', 'preload'] as const)('power loss by %s', mechanism => {
  beforeEach(({skip}) => skip(UNAVAILABLE[mechanism] !== undefined, UNAVAILABLE[mechanism]))

  function machine(): Machine {
    const m = new Machine(mechanism)
    for (const [name, text] of Object.entries(BEFORE)) {
      mkdirSync(dirname(join(m.root, '..', name)), {recursive: true})
      writeFileSync(join(m.root, '..', name), text)
    }
    return m
  }

  describe.each([undefined, 'posix'] as const)('with the model %s', fileSystem => {
    it.each(MOVES)('%s', async (_, code, after = BEFORE) => {
      const m = machine()
      await m.run(code)
      m.cut({fileSystem})
      expect(filesAround(m)).toEqual(after)
    })
  })

  it('a lost creation does not remove a file that took its path durably', async () => {
    const m = machine()
    await m.run(`
rw('d/q', os.O_CREAT); os.unlink('d/q'); os.unlink('d/g'); os.rmdir('d'); os.rename('../out/p', 'd'); sync('.')
os.write(rw('d/x', os.O_CREAT), b'x'); sync('d/x'); c('syscall', RENAMEAT2, -100, b'd/x', -100, b'f', 2); sync('.')`)
    m.cut({fileSystem: 'posix'})
    expect(m.tree).toEqual({d: 'folder', 'd/q': 'q', 'd/x': 'f', f: 'x'})
  })

  it('a journal of version 1 is refused until its changes are written back', async () => {
    const m = new Machine(mechanism, {f: 'old'})
    const downgrade = (edit: (table: Buffer) => void = () => {}): void => {
      const table = readFileSync(join(m.side, 'table'))
      table.writeUInt32LE(1, 8)
      edit(table)
      writeFileSync(join(m.side, 'table'), table)
    }
    await m.run(`os.write(rw('f'), b'new')`)
    expect(m.refusal(false)).toBeUndefined()
    downgrade()
    expect(m.refusal(false)).toBeDefined()
    await m.run(`sync('.')`)
    expect(m.refusal(false)).toBeDefined()

    downgrade(table => table.fill(0, 60, 72))
    await m.run(`os.write(rw('f'), b'two')`)
    expect(m.refusal(false)).toBeUndefined()
    m.cut()
    expect(m.tree).toEqual({f: 'new'})
  })

  it('reports preallocated space apart from data, and the age of each loss', async () => {
    const m = new Machine(mechanism, {log: '', spare: ''})
    await m.run(`
fd = rw('log'); os.write(fd, b'x' * 4096 + bytes(8192)); os.write(rw('spare'), bytes(8192))
`)
    const {lost, unsyncedBytes} = m.cut({nowMs: Date.now() + 1_000})
    expect(unsyncedBytes).toBe(4_096)
    expect(lost.slice(0, 2)).toMatchObject([
      {path: 'log', bytes: 4_096, preallocated: 8_192},
      {path: 'spare', bytes: 0, preallocated: 8_192},
    ])
    for (const {ageMs} of lost) expect(ageMs).toBeGreaterThanOrEqual(1_000)
  })
})

/** The files in the data directory and beside it. */
function filesAround(m: Machine): Tree {
  const parent = dirname(m.root)
  const paths = readdirSync(parent, {recursive: true}).map(String)
  const files = paths.filter(path => !path.startsWith('data.unsynced') && statSync(join(parent, path)).isFile())
  return Object.fromEntries(files.map(path => [path, readFileSync(join(parent, path), 'utf8')]))
}
