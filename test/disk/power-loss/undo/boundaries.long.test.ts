import {spawnSync} from 'node:child_process'
import {statSync} from 'node:fs'
import {join} from 'node:path'
import {execa} from 'execa'
import {beforeEach, describe, expect, it} from 'vitest'
import {Machine, UNAVAILABLE} from './machine.ts'

describe.each(['ptrace', 'preload'] as const)('power loss by %s', mechanism => {
  beforeEach(({skip}) => skip(UNAVAILABLE[mechanism] !== undefined, UNAVAILABLE[mechanism]))

  it('files with one inode number on two mounts are kept apart', async ({skip}) => {
    skip(spawnSync('unshare', ['-rm', 'true']).status !== 0, 'needs user namespaces')
    // The power is cut where the mounts are visible, so this file runs again in a namespace.
    const args = ['-rm', 'npx', 'vitest', 'run', import.meta.filename, '-t', `${mechanism} in a mount namespace`]
    const {stdout} = await execa('unshare', args, {env: {HAS_MOUNT_NAMESPACE: '1', NO_COLOR: '1'}})
    expect(stdout).toMatch(/Tests +1 passed/)
  })

  if (process.env.HAS_MOUNT_NAMESPACE)
    it('in a mount namespace', async () => {
      const m = new Machine(mechanism)
      try {
        await m.run(`
for disk in (b'a', b'b', b'c'):
  os.mkdir(disk); assert c('mount', b'tmpfs', disk, b'tmpfs', 0, 0) == 0
maps = []
for name in ('a/log', 'b/log'):
  fd = rw(name, os.O_CREAT); os.write(fd, b'old'); os.fsync(fd); maps.append(mmap.mmap(fd, 0)); maps[-1][:] = b'new'
maps[1].flush(); sync('a', 'b')
os.write(rw('c/log', os.O_CREAT), b'new'); c('syncfs', os.open('c', os.O_RDONLY))`)
        expect(statSync(join(m.root, 'a/log')).ino).toBe(statSync(join(m.root, 'b/log')).ino)
        m.cut({fileSystem: 'posix'})
        expect(m.tree).toMatchObject({'a/log': 'old', 'b/log': 'new', 'c/log': 'new'})
      } finally {
        spawnSync('umount', ['a', 'b', 'c'], {cwd: m.root})
      }
    })
})
