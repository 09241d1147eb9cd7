import {cpSync, mkdirSync, readdirSync, renameSync, rmSync} from 'node:fs'
import {join} from 'node:path'
import {describe, expect, it} from 'vitest'
import {readDataDirectory} from '../../../src/engines/etcd/disk/index.ts'
import {formatAt} from '../../../src/engines/find-reader.ts'
import {projectRoot} from '../../helpers/chronik.ts'
import {problemsIn} from '../../helpers/disk-files.ts'
import {tempDir} from '../../helpers/temp-dir.ts'
import {assumeNoUsers} from '../remedies/no-users.ts'
import {DAMAGE as ETCD_DAMAGE, MemberFiles} from './damage.ts'
import {DAMAGE, entriesOf} from './other-program.ts'

assumeNoUsers()

const fixture = (name: string) => join(projectRoot, 'test/fixtures', name)

function copyOf(name: string): string {
  const dir = tempDir()
  cpSync(fixture(name), dir, {recursive: true})
  return dir
}

describe("another program on etcd's packages", () => {
  it.each([
    ['raftexample-10', 'raftexample-10-snap', '.'],
    ['raftexample-10', 'raftexample-10-snap', 'raftexample-10'],
    ['wal', 'snap', '.'],
    ['raft/log', 'raft/snapshots', '.'],
  ])('is read from %s and %s, given %s', (wal, snap, given) => {
    const dir = copyOf('raftexample')
    mkdirSync(join(dir, 'raft'))
    renameSync(join(dir, 'raftexample-10'), join(dir, wal))
    renameSync(join(dir, 'raftexample-10-snap'), join(dir, snap))
    const disk = readDataDirectory(join(dir, given))
    expect([formatAt(join(dir, given)), problemsIn(disk), disk.nextSteps]).toEqual(['etcd-wal', [], []])
    expect(disk).toMatchObject({hardState: {term: 6, vote: '10', commit: 46}, nextStart: {action: 'none'}})
    expect([...disk.snapshots!]).toMatchObject([{index: 20}, {index: 40}])
    expect(entriesOf(join(dir, given))[0].summary).toBe('command of 620 bytes')
  })

  it('may keep its snapshots in a form of its own', () => {
    const dir = copyOf('raftexample')
    rmSync(entriesOf(dir)[0].file)
    for (const name of readdirSync(join(dir, 'raftexample-10-snap')))
      renameSync(join(dir, 'raftexample-10-snap', name), join(dir, 'raftexample-10-snap', `${name}.json`))
    expect([problemsIn(readDataDirectory(dir)), readDataDirectory(dir).nextStart]).toEqual([[], undefined])
  })

  it('is not taken for one node where a directory has several', () => {
    const dir = copyOf('raftexample')
    cpSync(join(dir, 'raftexample-10'), join(dir, 'raftexample-11'), {recursive: true})
    expect(formatAt(dir)).toBeUndefined()
  })

  it.each(DAMAGE)('damage: %s', (_name, problem, action, damage) => {
    const dir = copyOf('raftexample')
    damage(dir)
    const disk = readDataDirectory(dir)
    expect([problemsIn(disk)[0]?.problem, disk.nextStart?.action]).toEqual([problem, action])
  })

  it('etcd itself still needs its database, also in a renamed directory', () => {
    const dir = join(copyOf('etcd'), 'copy')
    renameSync(join(dir, '../member'), dir)
    rmSync(join(dir, 'snap/db'))
    expect(readDataDirectory(dir).nextStart?.action).toBe('refuses-to-start')
  })
})

describe('the WAL from its end', () => {
  function expectSameItems(path: string): void {
    const parts = [...readDataDirectory(path).entries!.fromEnd!()]
    expect(parts.length).toBeGreaterThan(1)
    expect(parts.reverse().flatMap(part => [...part])).toEqual([...readDataDirectory(path).entries!])
  }

  it.each(['etcd', 'etcd/member/wal', 'raftexample'])('has the same items in %s', name =>
    expectSameItems(fixture(name)))

  it('marks entries that a later segment has replaced', () => {
    const entries = entriesOf(fixture('raftexample'))
    const [old, current] = entries.filter(({index}) => index === 9)
    expect([old.overwritten, current.overwritten, old.file === current.file]).toEqual([true, undefined, false])
  })

  it('has the same damage', () => {
    const dir = copyOf('etcd')
    ETCD_DAMAGE.find(([name]) => name === 'fsynced sector zeroed')![3](new MemberFiles(dir))
    expectSameItems(dir)
  })
})
