// Compares the reader with hashicorp/raft, raft-boltdb and raft-wal themselves, through the program in `node`.
import {cpSync, readdirSync, rmSync, statSync} from 'node:fs'
import {join} from 'node:path'
import {execa, execaSync} from 'execa'
import {beforeAll, describe, expect, it} from 'vitest'
import {onPath} from '../../../src/base/io/node/on-path.ts'
import {oneOf, SeededRandom} from '../../../src/base/random.ts'
import {readRaftStores} from '../../../src/engines/hashicorp-raft/index.ts'
import {flip, zero} from '../../helpers/disk-files.ts'
import {sampled, sized} from '../../helpers/sized.ts'
import {tempDir} from '../../helpers/temp-dir.ts'
import {DAMAGE, entriesOf, problemsOf, StoreFiles} from './stores.ts'

const STORES = ['bolt-v1', 'bolt', 'bolt-new-time', 'two-files', 'wal']

interface View {
  error?: string
  term?: number
  vote?: string | number
  entries?: string[]
}

describe.skipIf(!onPath('go'))('hashicorp/raft', () => {
  const root = tempDir()
  const program = join(root, 'node')
  beforeAll(async () => {
    await execa('go', ['build', '-o', program, '.'], {cwd: join(import.meta.dirname, 'node')})
    for (const store of STORES) await execa(program, ['write', join(root, store), store, '90'])
  }, 600_000)

  function copyOf(store: string): string {
    const dir = tempDir(root)
    cpSync(join(root, store), dir, {recursive: true})
    return dir
  }

  /** On a damaged file, bolt can also loop, or end the process. */
  function libraryView(dir: string): View {
    const {stdout, failed, shortMessage} = execaSync(program, ['view', dir], {reject: false, timeout: 10_000})
    return failed ? {error: shortMessage} : JSON.parse(stdout)
  }

  function readerView(dir: string): View {
    const {term = 0, vote} = readRaftStores(dir).hardState ?? {}
    // raft-boltdb still returns the entries that a snapshot has replaced.
    const entries = entriesOf(dir)
      .filter(entry => !(entry.overwritten && entry.file.endsWith('.wal')))
      .map(
        ({index, term, content}) =>
          `${index} ${term} ${typeof content === 'string' ? '' : Buffer.from(content!).toString('hex')}`,
      )
    return {term, vote: vote ?? undefined, entries}
  }

  /** The library runs last, because it changes the files. */
  function expectAgreement(dir: string, label: string): View {
    const [{action, text}, problems, read] = [readRaftStores(dir).nextStart!, problemsOf(dir), readerView(dir)]
    const view = libraryView(dir)
    const context = `${label}: ${text} ${problems.map(({why}) => why).join('; ')}; the library: ${view.error}`
    if (action !== 'unknown') expect.soft(view.error !== undefined, context).toBe(action === 'refuses-to-start')
    if (problems.length === 0 || action === 'truncates') expect.soft(read, context).toEqual({vote: undefined, ...view})
    return view
  }

  it.each(STORES)('has the same view of %s', store => {
    expect(problemsOf(join(root, store))).toEqual([])
    expect(expectAgreement(copyOf(store), store).entries).toHaveLength(65)
  })

  it.each(DAMAGE)('does what is predicted: %s (%s)', (name, store, _problem, _action, damage, error) => {
    const dir = copyOf(store)
    damage(new StoreFiles(dir))
    expect(expectAgreement(dir, name).error).toEqual(error && expect.stringMatching(error))
  })

  it.each([
    'bolt',
    'wal',
  ])('%s is read while it is written, and has every acknowledged entry after a kill', async store => {
    for (const commands of [3, 19, 39, 120, 400]) {
      const dir = tempDir(root)
      const writer = execa(program, ['write', dir, store, '1000000'], {reject: false})
      let acknowledged = 0
      try {
        for await (const line of writer) {
          acknowledged = Number(line)
          if (acknowledged >= commands + 2) break
          if (acknowledged % 10 === 0) expect(problemsOf(dir).filter(one => one.problem === 'corrupt')).toEqual([])
        }
      } finally {
        writer.kill('SIGKILL')
        await writer
      }
      expect(problemsOf(dir).filter(one => one.problem === 'corrupt')).toEqual([])
      expect(readRaftStores(dir).hardState).toMatchObject({term: 2, vote: '127.0.0.1:8300'})
      expect(entriesOf(dir).at(-1)?.index).toBeGreaterThanOrEqual(acknowledged)
      expect(expectAgreement(dir, `killed after ${acknowledged}`).error).toBeUndefined()
    }
  })

  it.each(sampled(['bolt', 'wal']))('agrees on random damage to %s', {timeout: 900_000}, store => {
    const random = new SeededRandom(1)
    for (let trial = 0; trial < sized({long: 150, large: 3_000}); trial++) {
      const dir = copyOf(store)
      const files = readdirSync(dir, {recursive: true, encoding: 'utf8'}).map(name => join(dir, name))
      const file = oneOf(
        random,
        files.filter(path => statSync(path).isFile() && (trial % 5 === 0 || /\.(db|wal)$/.test(path))),
      )
      const size = Math.min(statSync(file).size, 70_000)
      // Half of the changes are in the first bytes of a page, where its structure is.
      const at =
        trial % 2 === 0 ? random.below(size) : Math.min(size - 1, (random.below(size) & ~4_095) + random.below(200))
      if (trial % 7 === 0) zero(file, at & ~511, Math.min(size, (at & ~511) + 512))
      else flip(file, at, 1 << random.below(8))
      expectAgreement(dir, `trial ${trial}, ${file}@${at}`)
      rmSync(dir, {recursive: true})
    }
  })
})
