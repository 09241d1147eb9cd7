// A power loss is refused if the program keeps data where its writes are not tracked.
import {mkdirSync, utimesSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {beforeEach, describe, expect, it} from 'vitest'
import {Machine, UNAVAILABLE} from './machine.ts'

const SETUP = `
import time
def write(name, data=b'text', syncs=True):
  fd = rw(name, os.O_CREAT); os.write(fd, data)
  if syncs: os.fsync(fd)
# File times have a resolution of 10 ms.
write('inside'); time.sleep(0.02)
`

describe.each(['ptrace', 'preload'] as const)('data outside the directory, by %s', mechanism => {
  beforeEach(({skip}) => skip(UNAVAILABLE[mechanism] !== undefined, UNAVAILABLE[mechanism]))

  function machine(): Machine {
    const m = new Machine(mechanism)
    mkdirSync(join(m.root, '../out'))
    return m
  }

  it.each([
    ['a linked directory', 'wal', `os.symlink('../out', 'wal'); write('wal/0.wal', syncs=False)`],
    ['a linked file', 'db', `os.symlink('../out/db', 'db'); write('db', syncs=False)`],
    ['an fsynced file', 'db', `write('../out/db')`],
    ['an fsynced file that was renamed', 'vote', `write('../out/tmp'); os.rename('../out/tmp', '../out/vote')`],
    ['a segment that holds text', '001.log', `write('../out/001.log')`],
    ['binary data with the name of a log', 'data.log', `write('../out/data.log', bytes(8))`],
  ])('is refused for %s', async (_, file, code) => {
    const m = machine()
    await m.run(SETUP + code)
    expect(m.refusal(false)).toContain(file)
  })

  it('is not refused for logs, scratch files and links to files that do not change', async () => {
    const m = machine()
    const config = join(m.root, '../config')
    writeFileSync(config, 'text')
    utimesSync(config, 1, 1)
    await m.run(`${SETUP}
os.symlink('../out', 'logs'); write('logs/server.log'); write('logs/gc.log.1'); write('logs/broker.pid')
os.mkdir('../out/hsperfdata_me'); write('../out/hsperfdata_me/17', bytes(8))
write('../scratch'); os.unlink('../scratch')
os.symlink('../config', 'config'); os.symlink('inside', 'current'); os.symlink('../none', 'dangling')`)
    expect(m.refusal(false)).toBeUndefined()
  })
})
