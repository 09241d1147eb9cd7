import {cpSync, mkdirSync, readFileSync, writeFileSync} from 'node:fs'
import {dirname, join} from 'node:path'
import {afterAll, describe, expect, it} from 'vitest'
import {projectRoot} from '../../helpers/chronik.ts'
import {InProcessHome} from '../in-process.ts'

const home = new InProcessHome()
const fixtures = join(projectRoot, 'test/fixtures/kafka')
afterAll(() => home.remove())

describe("Kafka's files on the command line", () => {
  it('wal dump shows batches and records, whatever the codec', async () => {
    const {stdout} = await home.ok('wal', 'dump', join(fixtures, 'static/n1/orders-0'), '--index', '11..14')
    expect(stdout).toMatch(/^ +597 +143 {2}ok {3}Batch +0 +10 {2}offset 10-11 {2}2 records {2}snappy /m)
    expect(stdout).toMatch(/^ +offset 14 {2}key key-14 {2}value value-14 x+ {2}header h1=v1 {2}header seq=14$/m)
    expect(stdout).not.toMatch(/offset 10 {2}key/)
  })

  it('wal dump --json decodes the metadata log', async () => {
    const {stdout} = await home.ok('wal', 'dump', join(fixtures, 'static/n1/__cluster_metadata-0'), '--json')
    const lines = stdout
      .trim()
      .split('\n')
      .map(line => JSON.parse(line))
    expect(lines.find(l => l.type === 'FeatureLevelRecord')).toMatchObject({
      kind: 'Record',
      offset: 2,
      fields: {name: 'metadata.version', featureLevel: 30},
    })
    expect(lines.find(l => l.kind === 'quorum-state').said).toMatchObject({leaderEpoch: 2})
  })

  it('wal verify fails for a wrong CRC, and tells a torn tail from it', async () => {
    const {code, stdout} = await home.run(['wal', 'verify', join(fixtures, 'damaged')])
    expect(code).toBe(1)
    expect(stdout.match(/^CORRUPT /gm)).toHaveLength(2)
    expect(stdout.match(/^TORN /gm)).toHaveLength(4)
    expect(stdout).toMatch(/0{20}\.log@1037 +540 .*fcaedecc.*b1e443e4/)
    const torn = join(fixtures, 'damaged/meta-torn-tail')
    expect((await home.run(['wal', 'verify', torn])).code).toBe(0)
    expect((await home.run(['wal', 'verify', torn, '--strict'])).code).toBe(1)
    const valid = ['snapshot', 'static/n1', 'dynamic/n1/__cluster_metadata-0'].map(name => join(fixtures, name))
    expect((await home.run(['wal', 'verify', ...valid])).code).toBe(0)
  })

  it('hardstate shows term and vote of quorum-state in the table of every engine', async () => {
    const {stdout} = await home.ok('hardstate', join(fixtures, 'static/t0-n2'))
    expect(stdout).toMatch(/term 1 vote 2 {2}quorum-state@0 {2}- +leader 3$/m)
  })

  /** A file below the home of this test; gives its path. */
  function file(name: string, bytes: string | Uint8Array): string {
    const path = join(home.dir, name)
    mkdirSync(dirname(path), {recursive: true})
    writeFileSync(path, bytes)
    return path
  }

  it('a segment without one valid batch is CORRUPT, unless it was just created', async () => {
    const log = '00000000000000000000.log'
    const garbage = file(
      `garbage-0/${log}`,
      Uint8Array.from({length: 5_000}, (_, i) => (i * 7919) >> 3),
    )
    expect((await home.run(['wal', 'verify', garbage])).code).toBe(1)
    const valid = readFileSync(join(fixtures, 'static/n1/orders-0', log))
    const begun = file(`begun-0/${log}`, valid.subarray(0, 70))
    expect((await home.ok('wal', 'verify', begun)).stdout).toMatch(/^TORN /m)
  })

  it('an empty leader-epoch-checkpoint is valid: Kafka leaves it so until the first record comes', async () => {
    const path = file('orders-1/leader-epoch-checkpoint', '')
    expect((await home.ok('wal', 'verify', path)).stdout).toMatch(/^OK /m)
  })

  it('files beside the logs are shown when they are named', async () => {
    const index = Buffer.alloc(32)
    for (const [i, n] of [3, 4_730, 7, 9_571].entries()) index.writeInt32BE(n, i * 4)
    const path = file('orders-0/00000000000000000100.index', index)
    expect((await home.ok('wal', 'verify', path)).stdout).toMatch(/^OK /m)
    const [line] = (await home.ok('wal', 'dump', path, '--json')).stdout.split('\n')
    expect(JSON.parse(line)).toMatchObject({
      kind: 'offset index',
      said: {
        entries: 2,
        shown: [
          {offset: 103, position: 4_730},
          {offset: 107, position: 9_571},
        ],
      },
    })
    const snapshot = readFileSync(join(fixtures, 'side-files/00000000000000000016.snapshot'))
    const shown = (await home.ok('wal', 'dump', join(fixtures, 'side-files/00000000000000000016.snapshot'))).stdout
    expect(shown).toContain('"entries":5,"shown":[{"producerId":0,"producerEpoch":0,"lastSequence":4,"lastOffset":4}')
    snapshot[20] ^= 1
    expect((await home.run(['wal', 'verify', file('bad-0/00000000000000000016.snapshot', snapshot)])).code).toBe(1)
    const checkpoint = file('recovery-point-offset-checkpoint', '0\n1\norders 0 13\n')
    expect((await home.ok('wal', 'verify', checkpoint)).stdout).toMatch(/^OK /m)
  })

  it('-t and --partition name a log of a node and of a folder; one that is not there is refused', async () => {
    const node = join(home.clusters, 'default/node1')
    cpSync(join(fixtures, 'static/n1'), join(node, 'data'), {recursive: true})
    for (const where of ['1', node]) {
      const {stdout} = await home.ok('wal', 'dump', where, '-t', 'orders', '--tail', '1')
      expect(stdout).toMatch(/^(n1 {2})?orders-0 {2}/)
      expect(stdout).not.toContain('__cluster_metadata')
      const missing = await home.run(['wal', 'verify', where, '-t', 'no-such-topic'])
      expect([missing.code, missing.stderr]).toEqual([5, expect.stringMatching(/no-such-topic\/0/)])
    }
    expect((await home.ok('wal', 'dump', '1', '--tail', '1')).stdout).toMatch(/^n1 {2}__cluster_metadata-0 {2}/)
    const listed = (await home.ok('wal', 'ls')).stdout
    expect(listed).toMatch(/^n1 +orders-0 +0+\.log +1,177 .* 0-18 +OK$/m)
    expect(listed).toContain('__cluster_metadata-0')
    expect((await home.ok('wal', 'verify', '--all')).stdout).toMatch(/^OK +n1 {2}orders-0 {2}/m)
  })
})
