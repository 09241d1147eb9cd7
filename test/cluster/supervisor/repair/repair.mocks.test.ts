import {spawn} from 'node:child_process'
import {once} from 'node:events'
import {existsSync, readdirSync, readFileSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {describe, expect, it, onTestFinished, vi} from 'vitest'
import {utf8} from '../../../../src/base/bytes.ts'
import {describeFact} from '../../../../src/base/contracts/describe-facts.ts'
import type {Fact} from '../../../../src/base/contracts/fact.ts'
import type {GroupState} from '../../../../src/base/contracts/node-state.ts'
import type {NodeHandle} from '../../../../src/cluster/supervisor/processes/node-handle.ts'
import {listing, SegmentBuilder} from '../../../engines/wal/fixtures.ts'
import {messageThrown} from '../../../helpers/described.ts'
import {tempDir} from '../../../helpers/temp-dir.ts'
import {disk} from './failing-fs.ts'
import {BY, DIR, folder, follower, GROUP, leader, others, repair, type Said, world} from './repair.setup.ts'

vi.mock('node:fs', async original => (await import('./failing-fs.ts')).failingFs(await original()))
const printed = ({facts}: {facts: Fact[]}): string =>
  facts.flatMap(describeFact).join('\n').replaceAll(folder.dir, 'DIR')
const kinds = ({facts}: {facts: Fact[]}): string[] => facts.map(({fact}) => fact)
const files = (): string[] => readdirSync(folder.path(DIR))

describe('repair', () => {
  it('repair: what a running node has refused since it was last asked is repaired', async () => {
    const w = world({1: follower, 3: leader})
    const n2 = w.nodes[1] as unknown as {live: {refused: unknown[]}; ask(): Promise<unknown>}
    const {ask, live} = n2
    const refused = live.refused.splice(0)
    n2.ask = () => {
      live.refused = refused
      return ask()
    }
    expect((await repair(w.nodes[1], BY, w)).effect).toMatchObject({node: 2, effect: 'repaired'})
  })

  it('repair: the damaged log goes aside whole, and the node starts with what all the others said', async () => {
    const w = world({1: follower, 3: leader})
    const done = await repair(w.nodes[1], BY, w)
    expect(w.calls).toEqual(['stop', 'start true'])
    expect(JSON.parse(readFileSync(folder.path(`${DIR}/rebuild.json`), 'utf8'))).toEqual({
      formatVersion: 1,
      group: GROUP,
      term: 4,
      vote: 3,
      until: 9,
    })
    expect(files()).toEqual(['rebuild.json'])
    const aside = folder.path('aside/n2-1-__raft_metadata-0')
    expect(readdirSync(`${aside}/log`)).toEqual(['wal_0_0.log'])
    expect(done.facts).toMatchObject([
      {fact: 'moved aside', node: 2, group: GROUP, damage: {why: expect.stringContaining('CRC')}, to: aside},
      {fact: 'rebuilt', node: 2, group: GROUP, synced: 9, term: 4},
    ])
    expect(printed(done)).toMatchInlineSnapshot(`
      "n2 __raft_metadata/0: wal_0_0.log@512 CRC ebc38290 should be 44171e27; a valid batch mark follows at 1024
        moved to DIR/aside/n2-1-__raft_metadata-0
      n2 __raft_metadata/0: rebuilt up to index 9 at term 4, voting again"
    `)
    expect(done.effect).toMatchObject({node: 2, effect: 'repaired'})
    expect(w.journal.from(1).map(e => e.kind)).toEqual(['healed', 'healed'])
  })

  it.each<[string, Record<number, Said>]>([
    ['one of the others is down: it may hold a vote', {3: leader}],
    ['one of them is also being rebuilt', {1: {...follower, rebuilding: true}, 3: leader}],
    ['a higher term is known than the leader’s', {1: {...follower, term: 5}, 3: leader}],
    ['the leader hears no quorum', {1: follower, 3: {...leader, serving: false}}],
    ['nobody else runs', {}],
  ])('repair: not when %s; nothing is touched then', async (_, said) => {
    const w = world(said)
    const before = files()
    expect(await messageThrown(repair(w.nodes[1], BY, w), {exitCode: 5})).toMatchSnapshot()
    expect(w.calls).toEqual(['stop', 'start false'])
    expect(files()).toEqual(before)
  })

  it('repair: the damaged log of a topic that was deleted meanwhile is left to the node, which puts it aside', async () => {
    const old = new SegmentBuilder('old').head().entry(1).entry(1).entry(1).bytes()
    old[700] ^= 1
    folder.write(`${DIR}/wal_0_0.log`, new SegmentBuilder().head().entry(1).bytes())
    folder.write('node2/wal/old/0/wal_0_0.log', old)
    folder.write('node2/groups.log', listing(GROUP), listing('old/0'))
    const w = others([GROUP])
    const done = await repair(w.nodes[1], BY, w)
    expect(done.effect).toMatchObject({effect: 'repaired'})
    expect(w.calls).toEqual(['start false'])
    expect(existsSync(folder.path('node2/wal/old/0/rebuild.json'))).toBe(false)
  })

  it('repair: a log whose topic is deleted while it is rebuilt is not waited for', async () => {
    const old = new SegmentBuilder('old').head().entry(1).entry(1).entry(1).bytes()
    old[700] ^= 1
    folder.write(`${DIR}/wal_0_0.log`, new SegmentBuilder().head().entry(1).bytes())
    folder.write('node2/wal/old/0/wal_0_0.log', old)
    folder.write('node2/groups.log', listing(GROUP), listing('old/0'))
    const w = others([GROUP, 'old/0'], ['old'])
    const {start} = w
    w.start = n => {
      for (const [i, later] of others([GROUP], []).nodes.entries()) w.nodes[i].ask = later.ask
      return start(n)
    }
    const done = await repair(w.nodes[1], BY, w)
    expect(done.effect).toMatchObject({effect: 'repaired'})
    expect(kinds(done)).toEqual(['moved aside', 'started after repair'])
  })

  it('repair: a node that refuses nothing is left alone; one that is not done in time says so', async () => {
    const w = world({1: follower, 3: leader}, {rebuilding: true, synced: 2, term: 4})
    const sound = {...w.nodes[0], running: true} as NodeHandle
    expect((await repair(sound, BY, w)).facts).toEqual([{fact: 'nothing to repair', node: 1, running: true}])
    expect(w.calls).toEqual([])
    expect((await repair(w.nodes[1], BY, w)).facts.at(-1)).toMatchObject({fact: 'still rebuilding', node: 2})
  })
})

describe('repair of a damaged topic.json', () => {
  it('it goes aside with the first log of its topic, all of which are rebuilt: the node names the topic anew', async () => {
    folder.write(`${DIR}/wal_0_0.log`, new SegmentBuilder().head().entry(1).bytes())
    folder.write('node2/node.json', utf8('{}'))
    const groups = ['orders/0', 'orders/1']
    folder.write('node2/wal/orders/0/wal_0_0.log', new SegmentBuilder('orders').head().entry(1).bytes())
    folder.write('node2/groups.log', ...[GROUP, ...groups].map(group => listing(group)))
    folder.write('node2/wal/orders/topic.json', utf8('{"format'))
    const w = others(groups)
    const done = await repair(w.nodes[1], BY, w)
    expect(done.effect).toMatchObject({effect: 'repaired'})
    expect(done.facts[0]).toMatchObject({
      fact: 'moved aside',
      group: 'orders/0',
      damage: {file: expect.stringContaining('topic.json'), at: 0},
      to: folder.path('aside/n2-1-orders-0'),
    })
    expect(readdirSync(folder.path('aside/n2-1-orders-0')).sort()).toEqual(['log', 'topic.json'])
    expect(readdirSync(folder.path('node2/wal/orders')).sort()).toEqual(['0', '1'])
    expect(files()).toEqual(['wal_0_0.log'])
    for (const group of groups) expect(readdirSync(folder.path(`node2/wal/${group}`))).toEqual(['rebuild.json'])
  })
})

describe('repair of a damaged groups.log', () => {
  const ORDERS = 'node2/wal/orders/0'
  const logs = (): string[] =>
    readFileSync(folder.path('node2/groups.log'), 'utf8')
      .trimEnd()
      .split('\n')
      .map(line => line.slice(9))

  /** The metadata group and orders/0 are sound on the disk of n2; the first line of its groups.log is wrong. */
  function damaged(...more: Uint8Array[]): void {
    folder.write(`${DIR}/wal_0_0.log`, new SegmentBuilder().head().entry(1).bytes())
    folder.write(`${ORDERS}/wal_0_0.log`, new SegmentBuilder('orders').head().entry(1).bytes())
    const wrong = listing('orders/0')
    wrong[12] ^= 1
    folder.write('node2/groups.log', listing(GROUP), wrong, ...more)
  }

  it('is written anew from its sound lines and the logs on the disk, in one step, and the old one is kept', async () => {
    damaged(listing('old/0'), listing('old/0', '-'))
    const before = readFileSync(folder.path('node2/groups.log'))
    const w = others([GROUP, 'orders/0'])
    const done = await repair(w.nodes[1], BY, w)
    expect(logs()).toEqual([`+ 0102030405060708 ${GROUP}`, '+ 0102030405060708 orders/0'])
    expect(done.effect).toMatchObject({node: 2, effect: 'repaired'})
    expect(done.facts[0]).toMatchObject({fact: 'listing renewed', node: 2, groups: 2, lost: 0})
    expect(w.calls).toEqual(['start false'])
    const [kept] = readdirSync(folder.path('aside'))
    expect(readFileSync(folder.path(`aside/${kept}`))).toEqual(before)
    expect(existsSync(folder.path(`${ORDERS}/rebuild.json`))).toBe(false)
  })

  it('a group that the others hold with it and that is not here may have voted: it is listed, and rebuilt', async () => {
    damaged(listing('last/0'))
    const w = others([GROUP, 'orders/0', 'gone/0'])
    const done = await repair(w.nodes[1], BY, w)
    expect(logs().at(-1)).toMatch(/^\+ [0-9a-f]{16} gone\/0$/)
    expect(JSON.parse(readFileSync(folder.path('node2/wal/gone/0/rebuild.json'), 'utf8'))).toMatchObject({
      term: 4,
      vote: 3,
    })
    expect(done.facts[0]).toMatchObject({fact: 'listing renewed', lost: 1})
    // A topic that nobody knows was deleted: its line is the one that was wrong.
    expect(logs().join()).not.toContain('last/0')
  })

  it('not while another node is down: nothing is touched', async () => {
    damaged(listing('more/0'))
    const before = readFileSync(folder.path('node2/groups.log'))
    const w = others([GROUP, 'orders/0'], ['orders'], 1)
    await expect(repair(w.nodes[1], BY, w)).rejects.toMatchObject({
      exitCode: 5,
      message: expect.stringContaining('n1'),
    })
    expect(readFileSync(folder.path('node2/groups.log'))).toEqual(before)
    expect(w.calls).toEqual([])
  })

  it('a group of a deleted topic is taken out, when the line that said so was lost at the end of the file', async () => {
    folder.write(`${ORDERS}/wal_0_0.log`, new SegmentBuilder('orders').head().entry(1).bytes())
    folder.write('node2/groups.log', listing(GROUP), listing('orders/0'), listing('old/0'), new Uint8Array(50))
    const w = others([GROUP, 'orders/0'])
    const done = await repair(w.nodes[1], BY, w)
    expect(logs()).toEqual([`+ 0102030405060708 ${GROUP}`, '+ 0102030405060708 orders/0'])
    expect(done.facts[0]).toMatchObject({fact: 'deleted groups unlisted', node: 2, groups: ['old/0']})
    expect(done.facts.at(-1)).toMatchObject({fact: 'rebuilt', synced: 9})
  })

  it('not while the metadata has no leader: a topic may exist that the others do not know yet', async () => {
    damaged(listing('more/0'))
    const w = others([GROUP, 'orders/0'])
    const [, , leads] = w.nodes as unknown as Array<{ask: () => Promise<{live: {groups: GroupState[]}}>}>
    const {ask} = leads
    leads.ask = async () => {
      const response = await ask()
      return {...response, live: {...response.live, groups: response.live.groups.map(g => ({...g, serving: false}))}}
    }
    await expect(await messageThrown(repair(w.nodes[1], BY, w))).toMatchInlineSnapshot(
      `"n2 cannot be repaired: __raft_metadata/0 has no leader. Rebuilding its groups.log requires all other nodes"`,
    )
  })

  it('a last line that was not finished is none of this: the node cuts it', async () => {
    damaged()
    const w = others([GROUP, 'orders/0'])
    const done = await repair(w.nodes[1], BY, w)
    expect(kinds(done)).not.toContain('listing renewed')
    expect(kinds(done)).not.toContain('deleted groups unlisted')
  })
})

describe('a repair that cannot be done now', () => {
  it('changes nothing while another process has a file open', async () => {
    const user = spawn('sh', ['-c', 'exec 3>> "$0"; echo; read _', folder.path(`${DIR}/wal_0_0.log`)])
    onTestFinished(() => void user.kill())
    await once(user.stdout, 'data')
    const w = world({1: follower, 3: leader})
    await expect(repair(w.nodes[1], BY, w)).rejects.toMatchObject({
      exitCode: 5,
      message: expect.stringContaining(`${user.pid}`),
    })
    expect([files(), w.calls]).toEqual([['wal_0_0.log'], ['stop', 'start false']])
  })

  it('changes nothing if the processes cannot be listed', async () => {
    const bin = tempDir()
    for (const name of ['stat', 'lsof'])
      writeFileSync(join(bin, name), '#!/bin/sh\necho failed >&2; exit 1\n', {mode: 0o755})
    vi.stubEnv('PATH', `${bin}:${process.env.PATH}`)
    const w = world({1: follower, 3: leader})
    await expect(repair(w.nodes[1], BY, w)).rejects.toMatchObject({exitCode: 4})
    expect([files(), w.calls]).toEqual([['wal_0_0.log'], ['stop', 'start false']])
  })

  it('changes nothing without room for the rebuilt log', async () => {
    disk.isFull = true
    const w = world({1: follower, 3: leader})
    await expect(repair(w.nodes[1], BY, w)).rejects.toMatchObject({exitCode: 4})
    expect([files(), w.calls]).toEqual([['wal_0_0.log'], ['stop', 'start false']])
  })
})
