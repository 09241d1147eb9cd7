// These tests try enough seeds to reach every state.
import {describe, expect, it} from 'vitest'
import {UNAVAILABLE} from './machine.ts'
import {after} from './models.setup.ts'

describe.skipIf(UNAVAILABLE.preload)('crash states', () => {
  it('a file rewritten with O_TRUNC can be empty, and on ext4 holds no mixture', async () => {
    const m = await after({f: 'AAAA'}, `os.write(rw('f', os.O_TRUNC), b'BB')`)
    const ext4 = {'f=A4': 'ext4', 'f=': 'ext4', 'f=_2': 'ext4', 'f=B2': 'ext4'}
    expect(m.states({}, 200)).toEqual(ext4)
    expect(m.states({fileSystem: 'posix'}, 120)).toMatchObject({...ext4, 'f=A2': 'posix'})
  })

  it('the last block can be written although its truncation is lost', async () => {
    const m = await after({f: 'AAAA'}, `fd = rw('f'); os.ftruncate(fd, 1); os.pwrite(fd, b'B', 1)`)
    expect(m.states({}, 100)).toHaveProperty(['f=A1 B1 _2'])
  })

  it('an append loses whole pages on ext4 and XFS, and on XFS never leaves a zero-filled tail', async () => {
    const m = await after({f: 'A'}, `os.write(rw('f', os.O_APPEND), b'B' * 8191)`)
    const onXfs = ['f=A1', 'f=A1 B4095', 'f=A1 B8191', 'f=A1 _4095 B4096']
    const tails = ['f=A1 _4095', 'f=A1 _8191', 'f=A1 B4095 _4096']
    expect(onXfs).toEqual(expect.arrayContaining(Object.keys(m.states({fileSystem: 'xfs'}, 100))))
    const onExt4 = Object.keys(m.states({}, 100))
    expect([...onXfs, ...tails]).toEqual(expect.arrayContaining(onExt4))
    expect(onExt4.filter(state => tails.includes(state))).not.toEqual([])
    const states = Object.entries(m.states({fileSystem: 'posix'}, 80))
    expect(states).toContainEqual([expect.stringMatching(/^f=A1 B\d+ _\d+$/), 'posix'])
    expect(states).toContainEqual([expect.stringMatching(/_\d+ B/), expect.any(String)])
  })

  it('an overwritten page can be torn at its sectors, also on ext4', async () => {
    const m = await after({f: 'A'.repeat(1_024)}, `os.write(rw('f'), b'B' * 1024)`)
    expect(m.states({fileSystem: 'ext4'}, 120)).toEqual({
      'f=A1024': 'ext4',
      'f=A512 B512': 'ext4',
      'f=B512 A512': 'ext4',
      'f=B1024': 'ext4',
    })
  })

  it('on ext4, an append does not outlive an earlier change of a name', async () => {
    const m = await after({f: '', g: ''}, `fd = rw('f'); os.write(fd, b'A'); os.unlink('g'); os.write(fd, b'B')`)
    expect(m.states({fileSystem: 'ext4'})).not.toHaveProperty(['f=A1 B1, g='])
    expect(m.states({fileSystem: 'posix'}, 80)).toMatchObject({
      'f=A1 B1, g=': 'posix',
      'f=A1, g=': 'ext4',
      'f=A1 B1': 'ext4',
    })
  })

  it('only by POSIX can a deletion outlive an earlier rename', async () => {
    const m = await after({a: '', old: ''}, `os.rename('a', 'b'); os.unlink('old')`)
    const inOrder = {'a=, old=': 'ext4', 'b=, old=': 'ext4', 'b=': 'ext4'}
    expect(m.states({})).toEqual(inOrder)
    expect(m.states({fileSystem: 'posix'}, 120)).toEqual({...inOrder, 'a=': 'posix'})
  })
})
