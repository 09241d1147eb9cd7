import {mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {beforeEach, describe, expect, it} from 'vitest'
import type {DamageKind, DamageTarget} from '../../../../src/base/contracts/damage.ts'
import {describeFact} from '../../../../src/base/contracts/describe-facts.ts'
import {nodeFiles} from '../../../../src/base/io/node/read-only-files.ts'
import {definitionOf} from '../../../../src/cluster/faults/catalogue.ts'
import {damageNodes, undoDamages} from '../../../../src/cluster/supervisor/faults/damage.ts'
import {Journal} from '../../../../src/cluster/supervisor/journal.ts'
import type {NodeHandle} from '../../../../src/cluster/supervisor/processes/node-handle.ts'
import {readWalNode} from '../../../../src/engines/wal/node.ts'
import {walReader} from '../../../../src/engines/wal/reader/index.ts'
import {Folder, listing, SegmentBuilder} from '../../../engines/wal/fixtures.ts'
import {messageThrown, withNames} from '../../../helpers/described.ts'

const LOG = 'node2/wal/__meta/__raft_metadata/0/wal_0_0.log'
const BY = {name: 'chronik disk', pid: 7}

let folder: Folder
let segment: SegmentBuilder
beforeEach(() => {
  folder = new Folder()
  segment = new SegmentBuilder().head()
  for (let i = 0; i < 9; i++) segment.entry(1, {data: new Uint8Array(300).fill(i + 1), tag: 3})
  folder.write(LOG, segment.bytes())
  folder.write('node2/groups.log', listing('__raft_metadata/0'))
})

const node = (running = false): NodeHandle =>
  ({config: {node: 2, dataDir: folder.path('node2')}, running, state: running ? 'up' : 'killed'}) as NodeHandle
const where = () => ({dir: folder.dir, journal: new Journal(folder.dir)})
const hurt = (how: DamageKind, target: DamageTarget = {}) => {
  const {group, ...rest} = target
  const who = {nodes: [2], ...(group === undefined ? {} : {group})}
  const action = {do: 'damage' as const, how, who, ...rest}
  const {did, facts} = damageNodes([node()], action, BY, where(), walReader)
  const [{damage}] = facts.filter(fact => fact.fact === 'damaged')
  return {did, damage, lines: facts.flatMap(describeFact), next: definitionOf(action)?.next?.(action, facts) ?? []}
}
const log = (): Buffer => readFileSync(folder.path(LOG))
const reading = () => readWalNode(nodeFiles, folder.path('node2'))[0]
const heal = () => undoDamages([node()], BY, where())

describe('damage on purpose', () => {
  it('disk tear: leaves what a crash in the middle of a write leaves, and says which record it cut', () => {
    const done = hurt('tear')
    const at = log().length
    const whole = segment.bytes()
    expect(Buffer.from(whole.subarray(0, at)).equals(log())).toBe(true)
    const {torn, damage: bad} = reading()
    expect([torn.length, bad]).toEqual([1, []])
    expect(torn[0].at + torn[0].bytes).toBe(at)
    expect(done.damage).toMatchObject({at, bytes: whole.length - at, hit: {kind: 'Entry'}})
    expect(withNames(done.lines.join('\n'), {DIR: folder.dir})).toMatchInlineSnapshot(`
      "n2 wal_0_0.log@4864 truncated: 256 bytes removed, in Entry at wal_0_0.log@4690: term 1 index 9  300 bytes
        original bytes saved in DIR/aside/n2-1-wal_0_0.log@4864"
    `)
    expect(done.next[1]).toBe('chronik start 2')
  })

  it('a note that a full disk cut short keeps nothing else from being undone', () => {
    hurt('flip')
    folder.write('aside/n2-7-wal_0_0.log@9.json', new Uint8Array(0))
    expect(heal()).toHaveLength(1)
    expect(Buffer.from(segment.bytes()).equals(log())).toBe(true)
  })

  it('disk flip: one bit, in an entry with sound records behind it, which the reader finds at that record', () => {
    const done = hurt('flip')
    const whole = segment.bytes()
    const different = [...log().entries()].filter(([i, b]) => b !== whole[i])
    expect(different.length).toBe(1)
    const [at, is] = different[0]
    expect((is ^ whole[at]).toString(2).replaceAll('0', '')).toBe('1')
    const record = Number(done.damage.hit?.at)
    expect(record).toBeLessThan(at)
    const [bad] = reading().damage
    expect(bad.at).toBeLessThanOrEqual(record)
    expect(reading().damage.length + reading().torn.length).toBe(1)
    expect(done.next[0]).toBe(`chronik wal dump ${folder.path(LOG)} --at ${at} --hex`)
  })

  it('disk zero: the sector around a byte, and no more', () => {
    hurt('zero', {byte: 1_100})
    const whole = Buffer.from(segment.bytes())
    whole.fill(0, 1_024, 1_536)
    expect(log().equals(whole)).toBe(true)
  })

  it('disk drop-file: the file is gone, and kept', () => {
    hurt('drop-file')
    expect(reading().damage[0].why).toContain('groups.log')
    const done = hurt('drop-file', {path: 'groups.log'})
    expect(done.damage).toMatchObject({
      file: expect.stringContaining('groups.log'),
      at: 0,
      bytes: listing('__raft_metadata/0').length,
    })
    expect(done.next).toEqual(['chronik start 2'])
  })

  it('disk: what was done is undone by heal, newest first, to the last byte', () => {
    const before = log()
    for (const how of ['flip', 'zero', 'tear', 'drop-file'] as const) {
      hurt(how)
      // What comes later names the journal's next number.
      where().journal.add('mark', 'x')
    }
    const events = where().journal.from(1)
    expect(events.filter(e => e.kind === 'fault').map(e => e.data?.how)).toEqual(['flip', 'zero', 'tear', 'drop-file'])
    expect(heal()).toMatchObject(['drop-file', 'tear', 'zero', 'flip'].map(how => ({damage: {how}})))
    expect(log().equals(before)).toBe(true)
    expect(readdirSync(folder.path('aside'))).toEqual([])
    expect(heal()).toEqual([])
  })

  it('disk: a file that has changed since is left alone, and its old bytes with it', () => {
    hurt('tear')
    writeFileSync(folder.path(LOG), 'y', {flag: 'a'})
    const now = log()
    const kept = expect.stringMatching(/aside\/n2-1-wal_0_0\.log@\d+$/)
    expect(heal()).toMatchObject([{changed: expect.any(String), damage: {kept}}])
    expect(log().equals(now)).toBe(true)
  })

  it('disk: files of a node that runs are not touched', () => {
    const before = log()
    const order = {do: 'damage' as const, how: 'flip' as const, who: {nodes: [2]}}
    const run = () => damageNodes([node(), node(true)], order, BY, where(), walReader)
    expect(run).toThrow(expect.objectContaining({exitCode: 5, next: 'chronik kill 2'}))
    expect(log().equals(before)).toBe(true)
  })

  it('disk: neither a path nor a link leads out of the data of the node', async () => {
    folder.write('precious', new Uint8Array(10))
    mkdirSync(folder.path('elsewhere'))
    folder.write('elsewhere/file', new Uint8Array(10))
    symlinkSync(folder.path('precious'), folder.path('node2/link'))
    symlinkSync(folder.path('elsewhere'), folder.path('node2/dir'))
    const paths = ['../precious', folder.path('precious'), 'link', 'dir/file', 'wal', 'nothing']
    for (const target of [...paths.map(path => ({path})), {byte: 100_000}, {group: 'orders/1'}]) {
      const message = await messageThrown(() => hurt('flip', target), {code: 'CHRONIK_DAMAGE'})
      expect(message.replaceAll(folder.dir, 'DIR')).toMatchSnapshot()
    }
    expect(readFileSync(folder.path('precious')).equals(Buffer.alloc(10))).toBe(true)
    expect(readFileSync(join(folder.path('elsewhere'), 'file')).equals(Buffer.alloc(10))).toBe(true)
  })
})
