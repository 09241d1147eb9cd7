// `wal verify` on the directory of a real node. test/fixtures/damage/README.md says how it was recorded.

import {cpSync, readdirSync, readFileSync, renameSync, rmSync, truncateSync, writeFileSync} from 'node:fs'
import {basename, join, relative} from 'node:path'
import {beforeAll, describe, expect, it} from 'vitest'
import {diagnose} from '../../../../src/cli/wal/diagnosis.ts'
import {exitOfDiagnoses} from '../../../../src/cli/wal/verdicts.ts'
import {filesOf, verify} from '../../../../src/cli/wal/verify.ts'
import {readTable} from '../../../../src/engines/rabbitmq/disk/dets.ts'
import {parseTerms} from '../../../../src/engines/rabbitmq/disk/term-text.ts'
import {expectAgreement, recordedTrials, tally} from '../../../helpers/damage-agreement.ts'
import {unpackRecord} from '../../../helpers/damage-record.ts'
import {inspectionOf} from '../../../helpers/inspection.ts'
import {tempDir} from '../../../helpers/temp-dir.ts'
import {assumeNoUsers} from '../../remedies/no-users.ts'

assumeNoUsers()

const NODE = 'n1@localhost'
const QUORUM = `${NODE}/quorum/${NODE}`
const WAL = `${QUORUM}/0000000000000004.wal`
const JOBS = `${QUORUM}/2F_JOBRHZUIYM3KER7`
const SEGMENT = `${JOBS}/0000000000000004.segment`
const SNAPSHOT = `${JOBS}/snapshots/0000000000000002_0000000000000097/snapshot.dat`
const FLAGS = `${NODE}-feature_flags`

const root = tempDir()
const intact = join(root, 'intact')
beforeAll(() => unpackRecord('rabbitmq', root))

function copy(to = tempDir(root)): string {
  cpSync(intact, to, {recursive: true})
  return to
}

async function verified(path: string) {
  const files = await filesOf(await inspectionOf([path]))
  const nodes = [...diagnose(files).values()]
  const named = (verdict: string): string[] =>
    files.filter(file => file.verdict === verdict).map(({json}) => relative(path, (json as {file: string}).file))
  const willStart = nodes.map(node => node.prediction?.willStart)
  const [exit, usualExit] = [true, false].map(strict => exitOfDiagnoses(nodes, strict))
  return {exit, usualExit, willStart, steps: nodes.flatMap(node => node.steps), files, named}
}

it('predicts what RabbitMQ did', async () => {
  const found = await tally(...recordedTrials(root))
  expect(Math.min(found.refused, found.lostData, found.cases - found.refused - found.lostData)).toBeGreaterThan(2)
  expectAgreement(found)
  expect(found.wrongRefusals).toEqual([])
})

it('accounts for every file that RabbitMQ reads', async () => {
  const {named} = await verified(intact)
  const listed = new Set([...named('OK'), ...named('NOT CHECKED')])
  const all = readdirSync(intact, {recursive: true, withFileTypes: true}).filter(entry => entry.isFile())
  const others = all.filter(entry => !listed.has(relative(intact, join(entry.parentPath, entry.name))))
  expect(new Set(others.map(({name}) => name))).toEqual(
    new Set(['.vhost', '.queue_name', 'segment_name_upgrade_marker']),
  )
  expect(named('NOT CHECKED').map(file => basename(file))).toContain('0.rdq')
})

it('wraps findings and the summary on a terminal, and keeps each on one line in a pipe', async () => {
  const path = join(copy(), WAL)
  truncateSync(path)
  const linesAt = async (columns?: number): Promise<string[]> => {
    const inspection = await inspectionOf([path], {targets: [{name: 'a', path}]})
    await verify(inspection, {width: columns})
    const {lines} = inspection
    return lines.slice(0, lines.indexOf('Next step:')).filter(line => !line.startsWith('  /'))
  }
  const [narrow, piped] = [await linesAt(40), await linesAt()]
  expect([narrow, piped].map(lines => lines.some(line => line.length > 40))).toEqual([false, true])
  expect(narrow.join(' ').split(/ +/)).toEqual(piped.join(' ').split(/ +/))
})

it('finds a damaged uid in the WAL, which no checksum covers', async () => {
  const dir = copy()
  const bytes = readFileSync(join(dir, WAL))
  bytes[bytes.indexOf(basename(JOBS))] ^= 1
  writeFileSync(join(dir, WAL), bytes)
  // Otherwise its applied index would show the loss.
  rmSync(join(dir, QUORUM, 'meta.dets'))
  expect((await verified(dir)).named('CORRUPT')).toContain(WAL)
})

it('finds a cut table of the message store, on which the virtual host fails', async () => {
  const dir = copy()
  const table = `${NODE}/msg_stores/vhosts/628WB79CIFDYO9LJI6DKMI09L/msg_store_persistent/file_summary.ets`
  truncateSync(join(dir, table), 516)
  expect((await verified(dir)).named('CORRUPT')).toEqual([table])
})

it('predicts that a metadata store without entries finds no leader', async () => {
  const dir = copy()
  const system = join(dir, NODE, 'coordination', NODE)
  for (const name of readdirSync(system, {recursive: true, encoding: 'utf8'}))
    if (/(\.wal|\.segment|snapshots)$/.test(name)) rmSync(join(system, name), {recursive: true})
  expect(await verified(dir)).toMatchObject({willStart: [false]})
})

it("cannot tell whether a classic queue's messages without their index are lost", async () => {
  const dir = copy()
  const queue = `${NODE}/msg_stores/vhosts/628WB79CIFDYO9LJI6DKMI09L/queues/3ASC7EUQJJQWMFTPJYTRSRXZB`
  rmSync(join(dir, queue, '0.qi'))
  expect((await verified(dir)).named('UNKNOWN')).toEqual([`${queue}/0.qs`])
})

it('only warns of the directory of a deleted queue', async () => {
  const dir = copy()
  const deleted = join(dir, QUORUM, 'DELETED')
  cpSync(join(dir, JOBS), deleted, {recursive: true})
  writeFileSync(join(deleted, 'config'), "#{cluster_name => '%2F_deleted'}.")
  const {named, willStart} = await verified(dir)
  expect([named('CORRUPT'), named('WARNING'), willStart]).toEqual([[], [`${QUORUM}/DELETED`], [true]])
})

describe('the path', () => {
  it.each<readonly [string, boolean | undefined]>([
    ['.', true],
    [NODE, true],
    ...[`${NODE}/quorum`, QUORUM, JOBS, WAL, SEGMENT, SNAPSHOT, `${QUORUM}/meta.dets`, FLAGS].map(
      path => [path, undefined] as const,
    ),
  ])('%s is clean, and predicts a start: %s', async (path, willStart) => {
    // A whole node has classic queues, whose messages have no checksum.
    const exits = {usualExit: 0, exit: willStart ? 3 : 0}
    expect(await verified(join(intact, path))).toMatchObject({...exits, willStart: [willStart], steps: []})
  })

  it.each([
    [WAL, false],
    [`${QUORUM}/names.dets`, false],
    [FLAGS, false],
    [SEGMENT, undefined],
    [SNAPSHOT, undefined],
  ])('of an empty %s has a next step, and predicts a start: %s', async (file, willStart) => {
    const path = join(copy(), file)
    truncateSync(path)
    const found = await verified(path)
    expect(found).toMatchObject({exit: 1, willStart: [willStart]})
    expect(found.steps).not.toEqual([])
  })

  it('of meta.dets is not called OK, because its terms and votes have no checksum', async () => {
    const verdicts = async (name: string) => (await verified(join(intact, QUORUM, name))).files.map(f => f.verdict)
    expect([await verdicts('meta.dets'), await verdicts('names.dets')]).toEqual([['NOT CHECKED'], ['OK']])
  })

  it('may be a file under another name', async () => {
    const path = join(tempDir(root), 'attachment')
    cpSync(join(intact, WAL), path)
    expect((await verified(path)).files.map(file => file.verdict)).toEqual(['OK', 'OK', 'OK'])
  })

  it("may be a renamed copy of a node's directory, without its feature flags", async () => {
    const path = join(tempDir(root), 'node1')
    renameSync(join(copy(), NODE), path)
    const found = await verified(path)
    expect([found.usualExit, found.named('NOT CHECKED')]).toEqual([0, expect.arrayContaining([`../${FLAGS}`])])
  })

  it('may hold several nodes', async () => {
    const parent = tempDir(root)
    copy(join(parent, 'a/mnesia'))
    truncateSync(join(copy(join(parent, 'b/mnesia')), WAL))
    expect(await verified(parent)).toMatchObject({exit: 1, willStart: [true, false]})
  })
})

describe('a node with Mnesia', () => {
  it.each([
    ['{[n1@localhost],[n1@localhost]}.', undefined],
    ['', false],
  ])('whose cluster_nodes.config is %j predicts a start: %s', async (nodes, willStart) => {
    const dir = copy()
    writeFileSync(join(dir, NODE, 'schema.DAT'), 'table')
    writeFileSync(join(dir, NODE, 'cluster_nodes.config'), nodes)
    const found = await verified(dir)
    expect([found.willStart, found.named('NOT CHECKED')]).toEqual([
      [willStart],
      expect.arrayContaining([`${NODE}/schema.DAT`]),
    ])
  })
})

// The results are those of dets:open_file, foldl and lookup in OTP 27.
it.each([
  ['the number of rows', 35, 0, 'table'],
  ['the size of a block', 5_435, 6, 'table'],
  ['an atom', 5_479, 7, 'table'],
  ['a free address', 5_703, 3, 'table'],
  ['a slot', 3_741, 4, 'lookup'],
  ['an unused slot', 3_612, 7, 'none'],
  ['reserved space', 301, 0, undefined],
])('a flipped bit in %s of a DETS table', (_, at, bit, fails) => {
  const bytes = readFileSync(join(intact, NODE, 'coordination', NODE, 'meta.dets'))
  bytes[at] ^= 1 << bit
  expect(readTable(bytes).damage?.fails).toBe(fails)
})

it.each([
  ["%% a comment\n{a, 'b\\'c'}. -1.5e3.", [['a', "b'c"], -1_500]],
  ['#{k => <<"x"/utf8,121>>, f => fun m:f/2, l => [1|[]]}.', [{k: 'xy', f: ['m', 'f', 2], l: [1, []]}]],
  ...['[a,b]', '[a,,b].', '[a,B].', '#{a}.', '"a.', `${'['.repeat(9_999)}.`].map(text => [text, expect.any(String)]),
] as Array<[string, unknown]>)('parses the text of Erlang terms: %#', (text, terms) => {
  expect(parseTerms(Buffer.from(text))).toEqual(terms)
})

it.each([
  ['#{member', '#{iember'],
  ['store_id => r', 'store_id => s'],
])("predicts no start if the metadata store's config has %s as %s", async (intactText, damagedText) => {
  const dir = copy()
  const system = join(dir, NODE, 'coordination', NODE)
  const configs = readdirSync(system).flatMap(name => (name.startsWith('RABBIT') ? join(system, name, 'config') : []))
  for (const file of configs) writeFileSync(file, readFileSync(file, 'utf8').replace(intactText, damagedText))
  expect((await verified(dir)).willStart).toEqual([false])
})
