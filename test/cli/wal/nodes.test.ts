import {cpSync, mkdirSync, writeFileSync} from 'node:fs'
import {dirname, join} from 'node:path'
import {afterAll, describe, expect, it} from 'vitest'
import {diff} from '../../../src/cli/wal/diff.ts'
import {listing, SegmentBuilder} from '../../engines/wal/fixtures.ts'
import {Home, projectRoot} from '../../helpers/chronik.ts'
import {inspectionOf} from '../../helpers/inspection.ts'
import {tempDir} from '../../helpers/temp-dir.ts'

const home = new Home()
afterAll(() => home.remove())

const copyOf = (fixture: string) => (dir: string) =>
  cpSync(join(projectRoot, 'test/fixtures', fixture), dir, {recursive: true})
const WRITERS: Record<string, (dir: string) => void> = {
  etcd: copyOf('etcd'),
  nats: copyOf('nats/store'),
  kafka: copyOf('kafka/static/n1'),
  embedded(dir) {
    const segment = join(dir, 'wal/__meta/__raft_metadata/0/wal_0_0.log')
    mkdirSync(dirname(segment), {recursive: true})
    writeFileSync(segment, new SegmentBuilder().head().entry(1).bytes())
    writeFileSync(join(dir, 'groups.log'), listing('__raft_metadata/0'))
  },
}

async function compared(paths: string[]) {
  const inspection = await inspectionOf(paths, {skipsEmpty: true, asJson: true})
  const exit = await diff(inspection)
  const rows = inspection.rows as Array<{verdict: string; right?: {dir: string; absent?: string}}>
  const missing = rows.flatMap(({right}) => (right?.absent ? right.dir : []))
  return {exit, hasPairs: rows.some(row => row.verdict === 'same'), missing}
}

describe.each(Object.entries(WRITERS))('a folder with nodes of %s', (_name, write) => {
  function volumes(): string {
    const dir = tempDir(home.dir)
    for (const node of ['host1', 'host2']) write(join(dir, node, 'var/data'))
    mkdirSync(join(dir, 'lost+found'))
    return dir
  }

  it('stands for those nodes', async () => {
    expect(await compared([volumes()])).toMatchObject({hasPairs: true, missing: []})
  })

  it('leaves out the copy that a repair has made', async () => {
    const dir = volumes()
    mkdirSync(join(dir, 'host2.copy'))
    expect(await compared([dir])).toMatchObject({hasPairs: true, missing: []})
  })

  it('names the one that is empty, also as an argument', async () => {
    const dir = volumes()
    const [first, second, empty] = ['host1', 'host2', 'host3'].map(name => join(dir, name))
    mkdirSync(join(empty, 'var/data'), {recursive: true})
    for (const paths of [[dir], [first, second, empty]])
      expect(await compared(paths)).toEqual({exit: 3, hasPairs: true, missing: [empty]})
    expect(await compared([first, empty])).toEqual({exit: 3, hasPairs: false, missing: [empty]})
  })
})
