import {cpSync, mkdirSync, rmSync, truncateSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {afterAll, describe, expect, it, vi} from 'vitest'
import {crc32c} from '../../../src/base/crc32c.ts'
import {compareDecoded, DecodedReplica} from '../../../src/cli/wal/compare-items.ts'
import {hardState} from '../../../src/cli/wal/hardstate.ts'
import {filesOf} from '../../../src/cli/wal/verify.ts'
import {etcd} from '../../../src/engines/built-in.ts'
import {numberedName} from '../../../src/engines/etcd/disk/layout.ts'
import * as requests from '../../../src/engines/etcd/disk/requests.ts'
import {diskReaderOf, formatAt} from '../../../src/engines/find-reader.ts'
import {ProtobufWriter} from '../../../src/protocol/protobuf.ts'
import {Home, projectRoot} from '../../helpers/chronik.ts'
import {inspectionOf} from '../../helpers/inspection.ts'
import {tempDir} from '../../helpers/temp-dir.ts'
import {assumeNoUsers} from '../remedies/no-users.ts'
import {DAMAGE, MemberFiles} from './damage.ts'

assumeNoUsers()

const FIXTURE = join(projectRoot, 'test/fixtures/etcd')
const home = new Home()
afterAll(() => home.remove())

const logOf = (path: string) => diskReaderOf(etcd)!.logsAt(path)[0]
const entriesOf = (path: string) => [...logOf(path).items].flatMap(item => (item.kind === 'Entry' ? item : []))
const problemsOf = (path: string) => [...logOf(path).items].filter(item => item.kind === 'Problem')

function damaged(damage: (files: MemberFiles) => void): string {
  const dir = tempDir(home.dir)
  cpSync(FIXTURE, dir, {recursive: true})
  damage(new MemberFiles(dir))
  return dir
}

describe('the files of a real member', () => {
  const {segments} = new MemberFiles(FIXTURE)

  it('are detected and verified, also in part', async () => {
    for (const path of [FIXTURE, join(FIXTURE, 'member'), join(FIXTURE, 'member/wal'), ...segments]) {
      expect(formatAt(path)).toEqual('etcd-wal')
      const files = await filesOf(await inspectionOf([path]))
      expect(new Set(files.map(file => file.verdict))).toEqual(new Set(['OK']))
    }
  })

  it('have requests, of which no password or hash is shown', () => {
    expect(
      entriesOf(FIXTURE)
        .slice(4, 9)
        .map(entry => entry.summary),
    ).toMatchInlineSnapshot(`
      [
        "lease grant ff for 3600 s",
        "put "a" = 0xff00 lease ff",
        "txn if mod("a") > 1 then put "a" = "b" else delete "a".."z"",
        "compact to revision 2",
        "user add "alice"",
      ]
    `)
  })

  it('have a HardState whose vote is named, and its history', () => {
    const last = {term: 2, voteId: 'infra', commit: 40}
    expect(logOf(FIXTURE).hardState).toMatchObject(last)
    const history = [...logOf(FIXTURE).items].filter(item => item.kind === 'HardState')
    expect([history[0], history.at(-1)]).toMatchObject([{term: 1, vote: 0, commit: 1}, last])
  })

  it.each([
    ['3.7.0', 'refuses-to-start'],
    ['3.6.0', 'repairs'],
  ])('without a database and snapshot files, a member whose WAL names the version %s %s', (version, action) => {
    const dir = damaged(({database, snapshots}) => {
      for (const file of [database, ...snapshots]) rmSync(file)
    })
    const versions = vi.spyOn(requests, 'clusterVersionIn')
    expect(logOf(FIXTURE).nextStart?.action).toBe('none')
    expect(versions).toHaveReturnedWith('3.7.0')
    versions.mockReturnValue(version)
    expect(logOf(dir).nextStart?.action).toBe(action)
  })

  it.each(DAMAGE)('damage: %s', (_name, problem, action, damage) => {
    const dir = damaged(damage)
    expect([problemsOf(dir)[0]?.problem, logOf(dir).nextStart?.action]).toEqual([problem, action])
  })

  it('are read on after damage, which hardstate reports', async () => {
    const dir = damaged(DAMAGE.find(([name]) => name === 'fsynced sector zeroed')![3])
    expect(entriesOf(dir)).toHaveLength(39)
    expect(await hardState(await inspectionOf([dir]), async () => undefined)).toBe(1)
  })

  it('get a warning if the WAL ends before its first entry', () => {
    const dir = damaged(({segments: [first, ...later]}) => {
      for (const path of later) rmSync(path)
      truncateSync(first, entriesOf(first)[0].at)
    })
    expect(problemsOf(join(dir, 'member/wal'))).toMatchObject([{problem: 'warning'}])
  })

  it('give no prediction without the WAL, or without the database', () => {
    const dir = damaged(files => rmSync(join(files.tail, '..'), {recursive: true}))
    expect(problemsOf(dir)).toMatchObject([{problem: 'undecoded'}])
    expect([dir, join(FIXTURE, 'member/wal')].map(path => logOf(path).nextStart?.action)).toEqual([
      'unknown',
      undefined,
    ])
  })
})

describe('the WAL of a follower', () => {
  type WalRecord = [type: number, ...fields: number[]]
  const entry = (index: number, term: number): WalRecord => [2, 0, term, index]
  const commit = (index: number): WalRecord => [3, 2, 1, index]
  const snapshot = (index: number): WalRecord => [5, index, 2]

  function message(fields: number[]): ProtobufWriter {
    const writer = new ProtobufWriter()
    for (const [i, value] of fields.entries()) writer.numberField(i + 1, value)
    return writer
  }

  /** It begins with one committed entry. */
  function wal(...records: WalRecord[]): string {
    let crc = 0
    const frames = [[4], [1, 1, 1], entry(1, 1), commit(1), ...records].flatMap(([type, ...fields]) => {
      const data = message(fields).finish()
      crc = crc32c(data, 0, data.length, crc)
      const record = message([type, crc])
      record.bytesField(3, data)
      const padding = -record.length & 7
      return [Buffer.of(record.length, 0, 0, 0, 0, 0, 0, 0x80 + padding), record.finish(), Buffer.alloc(padding)]
    })
    const dir = join(tempDir(home.dir), 'wal')
    mkdirSync(dir)
    writeFileSync(join(dir, numberedName([0, 0], 'wal')), Buffer.concat(frames))
    return dir
  }

  it.each<[string, WalRecord[], number[], string]>([
    ['a later entry', [entry(2, 2), commit(2)], [2, 3], 'behind'],
    ['a snapshot from the leader', [snapshot(4), commit(4), entry(5, 2)], [2, 3], 'same'],
    ['a snapshot that was never committed', [snapshot(4)], [], 'tail'],
    ['their commit and its own snapshot', [commit(3), snapshot(2), commit(3)], [], 'DIVERGED'],
  ])('entries of an old term, followed by %s', async (_name, records, overwritten, verdict) => {
    const follower = wal(entry(2, 1), entry(3, 1), ...records)
    const leader = wal(...[2, 3, 4, 5].map(index => entry(index, 2)), commit(5))
    const [a, b] = [follower, leader].map(dir => new DecodedReplica(logOf(dir)))
    expect(entriesOf(follower).flatMap(one => (one.overwritten ? one.index : []))).toEqual(overwritten)
    expect(compareDecoded('entries', a, b).verdict).toBe(verdict)
    expect(await filesOf(await inspectionOf([follower]))).toMatchObject([{verdict: 'OK'}])
  })

  it.each<[string, WalRecord[]]>([
    ['an entry after a snapshot that was never committed', [snapshot(4), entry(5, 2)]],
    ['a commit index beyond the log', [commit(2)]],
  ])('stops etcd with %s', (_name, records) => {
    expect(logOf(wal(...records)).nextStart?.action).toBe('refuses-to-start')
  })
})
