import fs, {mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {beforeEach, describe, expect, it, onTestFinished, vi} from 'vitest'
import {systemError} from '../../../src/base/errors.ts'
import {NodeDisk} from '../../../src/broker/io/node/disk.ts'
import {tempDir} from '../../helpers/temp-dir.ts'

let root: string
beforeEach(() => {
  root = tempDir()
  mkdirSync(join(root, 'data', 'wal'), {recursive: true})
  mkdirSync(join(root, 'outside'))
  writeFileSync(join(root, 'outside', 'file'), 'precious')
})

describe("a node's disk", () => {
  it('creates, appends and lists', async () => {
    const disk = new NodeDisk(join(root, 'data'))
    const file = await disk.open('wal/a', 'create')
    const writes = [['ab', 'c'], ['d'.repeat(300_000)], [''], ['e']]
    for (const texts of writes) await file.append(texts.map(text => Buffer.from(text)))
    await file.close()
    expect(readFileSync(join(root, 'data/wal/a'), 'utf8')).toBe(writes.flat().join(''))
    expect([await disk.list('wal'), await disk.list('none')]).toEqual([['a'], []])
    await expect(disk.open('wal/a', 'create')).rejects.toMatchObject({code: 'EEXIST'})
  })

  it('tries an interrupted write again, but not one that has failed', async () => {
    const write = vi.spyOn(fs, 'writev')
    onTestFinished(() => write.mockRestore())
    const file = await new NodeDisk(join(root, 'data')).open('a', 'create')
    const appendMeeting = (code: string): Promise<void> => {
      write.mockImplementationOnce((_fd, chunks, _at, done) => done(systemError(code, 'a'), 0, chunks))
      return file.append([Buffer.from(`${code} `)])
    }
    await appendMeeting('EINTR')
    await appendMeeting('EAGAIN')
    await expect(appendMeeting('EIO')).rejects.toMatchObject({code: 'EIO'})
    await file.close()
    expect(readFileSync(join(root, 'data/a'), 'utf8')).toBe('EINTR EAGAIN ')
  })

  it('continues a short write', async () => {
    const short = vi
      .spyOn(fs, 'writev')
      .mockImplementationOnce((fd, chunks, _at, done) => done(null, fs.writeSync(fd, 'abc', 0), chunks))
    onTestFinished(() => short.mockRestore())
    const file = await new NodeDisk(join(root, 'data')).open('a', 'create')
    await file.append(['ab', 'cd', 'ef'].map(text => Buffer.from(text)))
    await file.close()
    expect(readFileSync(join(root, 'data/a'), 'utf8')).toBe('abcdef')
  })

  it('its root may be a link, and nothing below it', async () => {
    symlinkSync(join(root, 'data'), join(root, 'link'))
    const disk = new NodeDisk(join(root, 'link'))
    const file = await disk.open('wal/a', 'create')
    await file.append([Buffer.from('x')])
    await file.close()
    expect(readFileSync(join(root, 'data', 'wal', 'a'), 'utf8')).toBe('x')
    symlinkSync(join(root, 'outside', 'file'), join(root, 'data', 'wal', 'b'))
    symlinkSync(join(root, 'outside'), join(root, 'data', 'wal', 'dir'))
    await expect(disk.open('wal/b', 'append')).rejects.toMatchObject({code: 'ELOOP'})
    await expect(disk.open('wal/dir/file', 'append')).rejects.toMatchObject({code: 'ELOOP'})
    await expect(disk.open('wal/dir/new', 'create')).rejects.toMatchObject({code: 'ELOOP'})
    await expect(disk.list('wal/dir')).rejects.toMatchObject({code: 'ELOOP'})
    await expect(disk.makeDir('wal/dir/sub')).rejects.toMatchObject({code: 'ELOOP'})
    await expect(disk.remove('wal/dir/file')).rejects.toMatchObject({code: 'ELOOP'})
    await expect(disk.rename('wal/dir/file', 'wal/c')).rejects.toMatchObject({code: 'ELOOP'})
    await expect(disk.rename('wal/a', 'wal/dir/c')).rejects.toMatchObject({code: 'ELOOP'})
    expect(readdirSync(join(root, 'outside'))).toEqual(['file'])
    // A link is removed as a link.
    await disk.remove('wal/b')
    expect(readFileSync(join(root, 'outside', 'file'), 'utf8')).toBe('precious')
  })

  it('a name that leaves it is refused, whatever it looks like', async () => {
    const disk = new NodeDisk(join(root, 'data'))
    await expect(disk.open(join(root, 'outside', 'file'), 'read')).rejects.toMatchObject({code: 'EACCES'})
    await expect(disk.open('../outside/file', 'append')).rejects.toMatchObject({code: 'EACCES'})
    await expect(disk.remove('wal/../../outside/file')).rejects.toMatchObject({code: 'EACCES'})
    await expect(disk.list('../outside')).rejects.toMatchObject({code: 'EACCES'})
  })

  it('directories: calls during a sync share the next one, which begins after them', async () => {
    const disk = new NodeDisk(join(root, 'data'))
    const syncs: Array<() => void> = []
    const fsync = vi.spyOn(fs, 'fsync').mockImplementation((_, done) => void syncs.push(() => done(null)))
    const ended: number[] = []
    const calls = [0, 1, 2, 3].map(n => disk.syncDir('wal').then(() => ended.push(n)))
    await vi.waitUntil(() => syncs.length === 1)
    syncs[0]()
    await calls[0]
    await vi.waitUntil(() => syncs.length === 2)
    expect(ended).toEqual([0])
    syncs[1]()
    await Promise.all(calls)
    expect(fsync).toHaveBeenCalledTimes(2)
    const later = disk.syncDir('wal')
    await vi.waitUntil(() => syncs.length === 3)
    syncs[2]()
    await later
    fsync.mockRestore()
  })
})
