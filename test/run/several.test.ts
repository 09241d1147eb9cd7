import {setImmediate} from 'node:timers/promises'
import {describe, expect, it} from 'vitest'
import {several} from '../../src/run/several.ts'

/** Tasks that end when they are told to. */
function tasks(names: string[], width: number, stop = () => false) {
  const begun: string[] = []
  const ends = new Map<string, {end(): void; fail(error: Error): void}>()
  const done = several(names, width, stop, name => {
    begun.push(name)
    return new Promise<void>((resolve, reject) => {
      ends.set(name, {end: resolve, fail: reject})
    })
  })
  const turn = async (name: string, how: 'end' | Error = 'end'): Promise<void> => {
    await setImmediate()
    if (how === 'end') ends.get(name)?.end()
    else ends.get(name)?.fail(how)
    await setImmediate()
  }
  return {begun, done, turn}
}

describe('several suites in one call', () => {
  it('starts the tasks in order, and no more at a time than the width', async () => {
    const {begun, done, turn} = tasks(['wal', 'raft', 'chaos'], 2)
    await setImmediate()
    expect(begun).toEqual(['wal', 'raft'])
    await turn('raft')
    expect(begun).toEqual(['wal', 'raft', 'chaos'])
    await turn('chaos')
    await turn('wal')
    await done
  })

  it('one after the other with a width of one; when it is to stop no more is begun', async () => {
    let over = false
    const {begun, done, turn} = tasks(['wal', 'raft', 'chaos'], 1, () => over)
    await setImmediate()
    expect(begun).toEqual(['wal'])
    await turn('wal')
    over = true
    await turn('raft')
    await done
    expect(begun).toEqual(['wal', 'raft'])
  })

  it('accepts an empty shard, whose width is 0', async () => {
    await expect(tasks([], 0).done).resolves.toBeUndefined()
  })

  it('one that is broken is told when the others have ended', async () => {
    const {done, turn} = tasks(['wal', 'raft'], 2)
    let told = false
    const failed = done.catch((error: Error) => {
      told = true
      return error.message
    })
    await turn('wal', new Error('no room'))
    expect(told).toBe(false)
    await turn('raft')
    expect(await failed).toBe('no room')
  })
})
