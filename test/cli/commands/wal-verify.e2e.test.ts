import {appendFileSync, cpSync, mkdirSync, readFileSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {afterAll, describe, expect, it} from 'vitest'
import {encodeSnapshotFile} from '../../../src/protocol/wal/snapshot-file.ts'
import {assumeNoUsers} from '../../engines/remedies/no-users.ts'
import {SegmentBuilder} from '../../engines/wal/fixtures.ts'
import {Home, projectRoot} from '../../helpers/chronik.ts'
import {InProcessHome} from '../in-process.ts'

assumeNoUsers()

const home = new InProcessHome()
/** For the commands that must run in a process of their own. */
const spawning = new Home()
const fixture = join(projectRoot, 'test/fixtures/chronik-server/before')
const images = join(projectRoot, 'test/fixtures/wal-images')
afterAll(() => Promise.all([home.remove(), spawning.remove()]))

function file(name: string, bytes: Uint8Array): string {
  const dir = join(home.dir, name)
  mkdirSync(dir, {recursive: true})
  writeFileSync(join(dir, 'wal_0_0.log'), bytes)
  return dir
}

const valid = (): SegmentBuilder =>
  new SegmentBuilder()
    .head()
    .entry(1)
    .entry(1, {data: new Uint8Array(700)})
    .entry(2)

describe('wal verify', () => {
  it.each([
    [1, 40, 17, {term: 1, vote: 1, commit: 22}],
    [2, 43, 20, {term: 4, vote: 2, commit: 23}],
    [3, 43, 20, {term: 4, vote: 3, commit: 22}],
  ])('has both readings of the ambiguous records of chronik-server node %i', async (node, entries, records, hardState) => {
    const guessed = {entries, hardState: {term: 1, vote: 1, commit: 0}}
    expect(await home.json('wal', 'verify', join(fixture, `node${node}`), '-t', '__raft_metadata')).toMatchObject({
      code: 0,
      rows: [{verdict: 'AMBIGUOUS', ambiguous: {records, really: {entries: 23, hardState}, guessed}}],
    })
    expect((await home.run(['wal', 'verify', '--strict', join(fixture, `node${node}`)])).code).toBe(1)
  })

  it("another writer's topic data is opaque, and no fault", async () => {
    const {stdout} = await home.ok('wal', 'verify', '--strict', '--all', join(fixture, 'node1/wal/alpha'))
    expect(stdout).toMatch(/^OK .*alpha\/0/m)
  })

  it('a torn tail fails only with --strict; damage always fails, and the scan continues after it', async () => {
    const bytes = valid().bytes()
    const torn = file('torn', bytes.subarray(0, bytes.length - 100))
    const {stdout} = await home.ok('wal', 'verify', torn)
    expect(stdout).toMatch(/^TORN /m)
    expect(stdout).toMatch(/wal_0_0\.log@2048 {2}412 bytes/)
    expect((await home.run(['wal', 'verify', '--strict', torn])).code).toBe(1)
    const damaged = valid().bytes()
    damaged[700] ^= 1
    damaged[1500] ^= 1
    const done = await home.run(['wal', 'verify', '--json', file('damaged', damaged)])
    const [check] = done.stdout
      .trim()
      .split('\n')
      .map(line => JSON.parse(line))
    expect(done.code).toBe(1)
    expect(check).toMatchObject({verdict: 'CORRUPT', firstIndex: 1, lastIndex: 3, batches: 3})
    expect(check.faulty.map((f: {at: number}) => f.at).slice(0, 2)).toEqual([512, expect.any(Number)])
    expect(check.faulty.some((f: {at: number}) => f.at > 1024)).toBe(true)
  })

  it('a single file out of which a whole batch was cut is CORRUPT, as its folder is', async () => {
    const bytes = valid().entry(2).bytes()
    const second = new SegmentBuilder().head().entry(1).size
    const third = new SegmentBuilder()
      .head()
      .entry(1)
      .entry(1, {data: new Uint8Array(700)}).size
    const dir = file('cut-out', Buffer.concat([bytes.subarray(0, second), bytes.subarray(third)]))
    for (const path of [join(dir, 'wal_0_0.log'), dir]) {
      const {code, stdout} = await home.run(['wal', 'verify', path])
      expect([code, stdout], path).toEqual([1, expect.stringMatching(/^CORRUPT /m)])
    }
    const {stdout} = await home.run(['wal', 'verify', join(dir, 'wal_0_0.log')])
    expect(stdout).toContain(`wal_0_0.log@${second}`)
    expect(stdout).toMatch(new RegExp(` ${third - second} .* ${third}\\b`))
  })

  it('a single file is judged by itself: a sealed one needs no successor', async () => {
    const dir = join(images, '091-batch-order-free/image')
    expect((await home.ok('wal', 'verify', join(dir, 'wal_0_1.log'))).stdout).toMatch(/^OK /m)
    const bytes = valid().bytes()
    bytes[700] ^= 1
    const {code, stdout} = await home.run(['wal', 'verify', join(file('alone', bytes), 'wal_0_0.log')])
    expect([code, stdout]).toEqual([1, expect.stringMatching(/^CORRUPT /m)])
  })

  describe('a file that was named by itself and has no valid record', () => {
    const overwritten = Uint8Array.from({length: 6_000}, (_, i) => (i * 7919) >> 3)
    const verdicts = async (path: string): Promise<Array<number | null>> => [
      (await home.run(['wal', 'verify', path])).code,
      (await home.run(['hardstate', path])).code,
    ]

    it('is CORRUPT under the name of a segment', async () => {
      const path = join(file('overwritten', overwritten), 'wal_0_0.log')
      expect(await verdicts(path)).toEqual([1, 1])
      const {stdout} = await home.run(['wal', 'verify', path])
      expect(stdout).toMatch(/^CORRUPT .*\n.*wal_0_0\.log@0 {2}6,000 /m)
    })

    it('is unsupported under another name', async () => {
      const path = join(projectRoot, 'README.md')
      expect(await verdicts(path)).toEqual([2, 2])
      const {stderr} = await home.run(['hardstate', path, '--json'])
      expect(JSON.parse(stderr).error.reason).toBe('unsupported-format')
    })

    it.each([
      ['empty', new Uint8Array(0)],
      ['the first part of its first record', valid().bytes().subarray(0, 40)],
      ['zeros', new Uint8Array(512)],
    ])('is UNKNOWN when it was just created: %s', async (name, bytes) => {
      expect(await verdicts(join(file(`begun-${name.length}`, bytes), 'wal_0_0.log'))).toEqual([3, 3])
    })
  })

  it('hardstate of a damaged file says so, also when the file was named by itself', async () => {
    const bytes = valid().bytes()
    bytes[bytes.length - 300] ^= 1
    bytes[700] ^= 1
    const {code, stdout} = await home.run(['hardstate', join(file('damaged-alone', bytes), 'wal_0_0.log')])
    expect([code, stdout]).toEqual([1, expect.stringMatching(/CORRUPT wal_0_0\.log@512: /)])
  })

  it('what no single file shows is found: a lost segment, a snapshot that is missing', async () => {
    for (const name of ['059-gap', '174-snapshot-missing']) {
      const {code, rows} = await home.json('wal', 'verify', join(images, name, 'image'))
      expect([code, rows.map(({verdict}) => verdict)], name).toEqual([1, expect.arrayContaining(['CORRUPT'])])
    }
  })

  it('a file that grows between two reads is open, not torn', async () => {
    const dir = file('growing', Buffer.concat([valid().bytes(), new Uint8Array(40)]))
    const path = join(dir, 'wal_0_0.log')
    // The command runs in this process, so this timer always fires during its pause between the reads.
    const writing = setInterval(() => appendFileSync(path, new Uint8Array(1)), 5)
    try {
      const {stdout} = await home.ok('wal', 'verify', '--strict', dir)
      expect(stdout).toMatch(/^open /m)
    } finally {
      clearInterval(writing)
    }
  })
})

describe('a name of both a node and a local directory', () => {
  const own = new InProcessHome()
  afterAll(() => own.remove())
  const node = join(own.clusters, 'default/node1')
  cpSync(file('node', valid().bytes()), join(node, 'wal/__meta/__raft_metadata/0'), {recursive: true})
  const damaged = valid().bytes()
  damaged[700] ^= 1
  for (const name of ['n1', '1', 'n2']) cpSync(file('local', damaged), join(own.dir, name), {recursive: true})

  it.each([
    'wal verify n1',
    'wal ls 1',
    'wal dump n1',
    'wal diff n1 node1',
    'hardstate 1',
  ])('is refused: %s', async line => {
    const {code, stderr} = await own.run(line.split(' '))
    expect([code, stderr]).toEqual([2, expect.stringMatching(/\.\/n?1\s.*\snode1\s/s)])
  })

  it('is checked under either other spelling, which the output resolves', async () => {
    const results = [await own.run(['wal', 'verify', './n1']), await own.run(['wal', 'verify', 'node1'])]
    expect(results).toMatchObject([
      {code: 1, stdout: expect.stringContaining(`\n  ${join(own.dir, 'n1')}\n`)},
      {code: 0, stdout: expect.stringContaining(`\n  ${node}`)},
    ])
  })

  it('is not ambiguous if the cluster has no such node, or it is that directory', async () => {
    expect((await own.run(['wal', 'verify', 'n2'])).code).toBe(1)
    expect((await own.run(['wal', 'verify', 'node1'], {cwd: join(node, '..')})).code).toBe(0)
  })
})

describe('wal ls', () => {
  it('lists segments with what is in them', async () => {
    const {stdout} = await spawning.ok('wal', 'ls', join(images, '091-batch-order-free/image'), '--json')
    const rows = stdout.split('\n').flatMap(line => (line ? JSON.parse(line) : []))
    expect(rows[0]).toMatchObject({bytes: 2_048, batches: 3, records: 8, entries: 4, sealed: true, verdict: 'OK'})
    expect(rows[3]).toMatchObject({file: expect.stringContaining('wal_0_4.log'), verdict: 'TORN'})
  })
})

describe('wal diff', () => {
  it('the same logs are the same, whatever else differs', async () => {
    const {stdout} = await spawning.ok('wal', 'diff', join(fixture, 'node1'), join(fixture, 'node2'), '--json')
    expect(JSON.parse(stdout.split('\n')[0])).toMatchObject({verdict: 'same', same: {from: 1, to: 23}})
  })

  it('an uncommitted tail is not a divergence; different committed entries are, with the first differing byte', async () => {
    const common = (): SegmentBuilder => new SegmentBuilder().head().entry(1).entry(1)
    const a = file('a', common().entry(1).bytes())
    const b = file('b', common().entry(2).bytes())
    expect(await home.json('wal', 'diff', a, b)).toMatchObject({
      code: 0,
      rows: [{verdict: 'tail', at: 3, same: {from: 1, to: 2}}],
    })
    const committed = (term: number, data: Uint8Array): SegmentBuilder => common().entry(term, {data}).entry(3).entry(3)
    const c = file('c', committed(2, new Uint8Array(40)).bytes())
    const d = file('d', committed(3, new Uint8Array(40)).bytes())
    expect(await home.json('wal', 'diff', c, d)).toMatchObject({code: 1, rows: [{verdict: 'DIVERGED', at: 3}]})
    const other = new Uint8Array(40)
    other[7] = 1
    const e = file('e', committed(2, other).bytes())
    const bytes = await home.run(['wal', 'diff', '--json', c, e])
    const line = JSON.parse(bytes.stdout)
    expect(bytes.code).toBe(1)
    expect(line).toMatchObject({verdict: 'DIVERGED', at: 3, same: {from: 1, to: 2}})
    const differing = (dir: string, at: number): number => readFileSync(join(dir, 'wal_0_0.log'))[at]
    expect([differing(c, line.leftByte), differing(e, line.rightByte)]).toEqual([0, 1])
  })

  it('one that ends earlier is behind; a damaged one gives exit 3', async () => {
    const a = file('long', valid().entry(2).entry(2).bytes())
    const b = file('short', valid().bytes())
    const behind = {verdict: 'behind', left: {lastIndex: 5}, right: {lastIndex: 3}}
    expect(await home.json('wal', 'diff', a, b)).toMatchObject({code: 0, rows: [behind]})
    const bytes = valid().bytes()
    bytes[700] ^= 1
    expect(await home.json('wal', 'diff', a, file('bad', bytes))).toMatchObject({
      code: 3,
      rows: [{right: {damaged: true}}],
    })
  })

  it.each([
    ['same', 1],
    ['other', 3],
  ])('different entries under the %s topic ID give exit %i', async (secondId, exit) => {
    const dirs = ['same', secondId].map((id, i) => {
      const dir = file(
        `${secondId}-topic-${i}/0`,
        valid()
          .entry(2, {data: Uint8Array.of(i)})
          .bytes(),
      )
      writeFileSync(join(dir, '../topic.json'), JSON.stringify({topic: '__raft_metadata', id}))
      return dir
    })
    expect((await home.run(['wal', 'diff', ...dirs])).code).toBe(exit)
  })

  it('finds a difference beyond the end of the first replica', async () => {
    const logs = [valid(), valid().entry(2), valid().entry(2, {data: new Uint8Array(1)})]
    expect((await home.run(['wal', 'diff', ...logs.map((log, i) => file(`three-${i}`, log.bytes()))])).code).toBe(1)
  })

  it('without arguments compares all nodes of the cluster', async () => {
    for (const node of [1, 2, 3])
      cpSync(file('same', valid().bytes()), join(home.clusters, `default/node${node}/wal/__meta/__raft_metadata/0`), {
        recursive: true,
      })
    const rows = Array(3).fill({verdict: 'same', same: {from: 1, to: 3}})
    expect(await home.json('wal', 'diff')).toMatchObject({code: 0, rows})
  })
})

describe('wal dump --decoder', () => {
  it('shows what a program makes of each payload, in text and in JSON', async () => {
    const program = join(home.dir, 'decoder.js')
    writeFileSync(
      program,
      `require('readline').createInterface({input: process.stdin}).on('line', line => {
        const r = JSON.parse(line)
        console.log('index ' + r.index + ' holds ' + Buffer.from(r.data, 'base64').length + '\\u001b[2J')
      })`,
    )
    const dir = file('decoded', valid().bytes())
    const decoder = `"${process.execPath}" ${program}`
    const {stdout} = await home.ok('wal', 'dump', dir, '--decoder', decoder)
    expect(stdout).toContain('index 2 holds 700\\x1b[2J')
    const json = await home.ok('wal', 'dump', dir, '--decoder', decoder, '--json', '--kind', 'entry')
    expect(
      json.stdout
        .trim()
        .split('\n')
        .map(line => JSON.parse(line).decoded),
    ).toEqual([undefined, 'index 2 holds 700\u001b[2J', undefined])
  })

  it('reports a program that exits or does not exist', async () => {
    const dir = file('undecoded', valid().bytes())
    for (const command of [`"${process.execPath}" -e 0`, './no-such-program']) {
      const {code, stderr} = await home.run(['wal', 'dump', dir, '--decoder', command])
      expect(code).toBe(4)
      expect(stderr).toContain(command)
    }
  })
})

describe('wal dump of a snapshot', () => {
  it('shows its fields and verdicts; wal ls lists it, and what no marker names is left over', async () => {
    const dir = file('snapshot', valid().bytes())
    const confState = {voters: [1, 2, 3], learners: [], votersOutgoing: [], learnersNext: [], autoLeave: false}
    const bytes = encodeSnapshotFile({data: new Uint8Array(5), metadata: {index: 7, term: 2, confState}})
    mkdirSync(join(dir, 'snapshots'))
    const path = join(dir, 'snapshots', 'snapshot_7_2.snap')
    writeFileSync(path, bytes)
    const [json] = (await home.ok('wal', 'dump', path, '--json')).stdout.trim().split('\n')
    expect(JSON.parse(json)).toMatchObject({kind: 'snapshot', verdict: 'OK', index: 7, crcOk: true, stateHashOk: true})
    expect((await home.ok('wal', 'ls', dir)).stdout).toMatch(/snapshot_7_2\.snap .* 7 +LEFT OVER/)
    expect((await home.ok('wal', 'verify', dir)).stdout).toMatch(/ 1 OK, 1 LEFT OVER/)
    expect(JSON.parse((await home.ok('wal', 'verify', path, '--json')).stdout)).toMatchObject({verdict: 'OK', index: 7})
  })
})
