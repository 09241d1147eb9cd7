import {describe, expect, it} from 'vitest'
import {fromUtf8, toHex, utf8} from '../../../src/base/bytes.ts'
import {SeededRandom} from '../../../src/base/random.ts'
import {type GroupsFile, openGroupsFile} from '../../../src/broker/wal/groups-file.ts'
import {drained, failure, MemoryDisk} from '../../helpers/memory-disk.ts'

const FILE = 'groups.log'
const id = (n: number): Uint8Array => new Uint8Array(8).fill(n)

/** A disk whose calls take a moment each, so that whoever does not wait for them is early. */
function slowDisk(): MemoryDisk {
  const disk = new MemoryDisk()
  disk.meet = drained
  return disk
}

async function opened(disk: MemoryDisk): Promise<GroupsFile> {
  const found = await openGroupsFile(disk)
  if ('refused' in found) throw new Error(`refused at ${found.refused.at}: ${found.refused.why}`)
  return found.file
}

async function listedOn(disk: MemoryDisk): Promise<string[]> {
  const file = await opened(disk)
  const all = [...file.all()].map(([group, logId]) => `${group} ${toHex(logId).slice(0, 2)}`)
  await file.close()
  return all
}

describe('groups.log', () => {
  it('lists what was opened and not removed, with the newest log id', async () => {
    const disk = slowDisk()
    const file = await opened(disk)
    for (const [n, group] of ['a/0', 'b/0', 'c/0'].entries()) await file.add(group, id(n + 1))
    await file.remove('b/0')
    await file.remove('unknown/0')
    await file.add('a/0', id(9))
    expect([file.listed('a/0'), file.listed('b/0')]).toEqual([id(9), undefined])
    const last = file.remove('a/0')
    await file.close()
    await last
    expect(disk.openFiles).toBe(0)
    expect(await listedOn(disk)).toEqual(['c/0 03'])
  })

  it('a group is listed when its line is synced, not before, and removed when that is', async () => {
    const disk = new MemoryDisk()
    const file = await opened(disk)
    let sync = (): void => {}
    disk.meet = ({call}) => (call === 'sync' ? new Promise(resolve => (sync = resolve)) : undefined)
    const done: string[] = []
    const added = file.add('a/0', id(1)).then(() => done.push('added'))
    await drained()
    expect([done, file.listed('a/0')]).toEqual([[], undefined])
    sync()
    await added
    expect(file.listed('a/0')).toEqual(id(1))
    const removed = file.remove('a/0').then(() => done.push('removed'))
    await drained()
    expect([done, file.listed('a/0')]).toEqual([['added'], id(1)])
    sync()
    await removed
    expect(file.listed('a/0')).toBeUndefined()
  })

  it('what a start reads from the page cache is durable before anything relies on it', async () => {
    for (let seed = 0; seed < 10; seed++) {
      const disk = new MemoryDisk()
      const file = await opened(disk)
      // The process dies after the write and before its sync.
      disk.meet = ({call}) => (call === 'sync' ? new Promise(() => {}) : undefined)
      void file.add('a/0', id(1))
      await drained()
      const next = disk.crash()
      next.meet = drained
      await opened(next)
      expect(await listedOn(next.powerLoss(new SeededRandom(seed))), `seed ${seed}`).toEqual(['a/0 01'])
    }
  })

  it.each(['sync', 'syncDir'] as const)('a start waits for its %s', async held => {
    const disk = new MemoryDisk()
    let go = (): void => {}
    disk.meet = ({call}) => (call === held ? new Promise(resolve => (go = resolve)) : undefined)
    let isOpen = false
    const opening = opened(disk).then(() => {
      isOpen = true
    })
    await drained()
    expect(isOpen).toBe(false)
    go()
    await opening
  })

  it('a last line that is not whole is cut, and the next one begins there', async () => {
    const disk = new MemoryDisk()
    const file = await opened(disk)
    await file.add('a/0', id(1))
    await file.close()
    const whole = disk.bytes(FILE)
    for (const torn of ['0', 'nothing that was ever listed\n', fromUtf8(whole).slice(0, -1)]) {
      const next = slowDisk()
      next.put(FILE, utf8(fromUtf8(whole) + torn))
      const again = await opened(next)
      await again.add('b/0', id(2))
      await again.close()
      expect(await listedOn(next), torn).toEqual(['a/0 01', 'b/0 02'])
    }
  })

  it('a broken line with others after it is refused, and so is what cannot be read; nothing stays open', async () => {
    const disk = new MemoryDisk()
    const file = await opened(disk)
    for (const group of ['a/0', 'b/0', 'c/0']) await file.add(group, id(1))
    await file.close()
    const line = disk.bytes(FILE).length / 3
    const flipped = disk.copy()
    flipped.bytes(FILE)[line + 12] ^= 1
    expect(await openGroupsFile(flipped)).toMatchObject({refused: {file: FILE, at: line}})
    const unreadable = disk.copy()
    unreadable.meet = ({call, path}) => {
      if (call === 'read') throw failure('EIO', path)
    }
    expect(await openGroupsFile(unreadable)).toMatchObject({refused: {file: FILE, at: 0}})
    const failing = disk.copy()
    failing.meet = ({call, path}) => {
      if (call === 'read') throw failure('EACCES', path)
    }
    await expect(openGroupsFile(failing)).rejects.toThrow('EACCES')
    expect([flipped.openFiles, unreadable.openFiles]).toEqual([0, 0])
  })

  it('a full disk takes nothing of a line, and the next one goes on where the file was', async () => {
    const disk = new MemoryDisk()
    const file = await opened(disk)
    await file.add('a/0', id(1))
    disk.room = 10
    disk.meet = drained
    await expect(file.add('b/0', id(2))).rejects.toMatchObject({code: 'ENOSPC'})
    expect([file.listed('b/0'), disk.room]).toEqual([undefined, 10])
    disk.room = 1_000
    await file.add('c/0', id(3))
    await file.close()
    expect(await listedOn(disk)).toEqual(['a/0 01', 'c/0 03'])
  })

  it.each([
    'append',
    'sync',
    'truncate',
  ] as const)('after a failed %s nothing more is written: nobody knows what the file holds', async failing => {
    const disk = new MemoryDisk()
    const file = await opened(disk)
    await file.add('a/0', id(1))
    if (failing === 'truncate') disk.room = 10
    disk.meet = ({call, path}) => {
      if (call === failing) throw failure('EIO', path)
    }
    await expect(file.add('b/0', id(2))).rejects.toThrow(failing === 'truncate' ? 'ENOSPC' : 'EIO')
    disk.meet = () => {}
    disk.room = 1_000
    const before = disk.count('append')
    await expect(file.add('c/0', id(3))).rejects.toThrow('EIO')
    expect(disk.count('append')).toBe(before)
    expect([...file.all().keys()]).toEqual(['a/0'])
  })

  it('whenever the power fails, the file is sound and has every group that was listed', async () => {
    for (let seed = 1; seed <= 60; seed++) {
      const random = new SeededRandom(seed)
      const disk = new MemoryDisk()
      const file = await opened(disk)
      const listed = new Set<string>()
      let calls = 40 + random.below(40)
      let after: MemoryDisk | undefined
      disk.meet = () => {
        if (calls-- === 0) after = disk.powerLoss(random)
      }
      // Many lines wait at a time, so that they share syncs and cross from one sector into the next.
      for (let n = 0; !after; n++) {
        const group = `${'topic'.repeat(1 + random.below(8))}-${n}/0`
        void file.add(group, id(1)).then(() => {
          if (!after) listed.add(group)
        })
        if (random.below(9) === 0) await drained()
      }
      const found = await opened(after)
      for (const group of listed) expect(found.listed(group), `seed ${seed}: ${group}`).toBeDefined()
      expect(listed.size, `seed ${seed}`).toBeGreaterThan(0)
    }
  })
})
