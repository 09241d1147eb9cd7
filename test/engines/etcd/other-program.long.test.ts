// Compares the reader with etcd's packages `wal` and `snap` themselves, through the program in `other-program`.
import {cpSync} from 'node:fs'
import {join} from 'node:path'
import {execa, execaSync} from 'execa'
import {beforeAll, describe, expect, it} from 'vitest'
import {onPath} from '../../../src/base/io/node/on-path.ts'
import {readDataDirectory} from '../../../src/engines/etcd/disk/index.ts'
import {problemsIn} from '../../helpers/disk-files.ts'
import {tempDir} from '../../helpers/temp-dir.ts'
import {DAMAGE, entriesOf} from './other-program.ts'

describe.skipIf(!onPath('go'))("etcd's packages", () => {
  const root = tempDir()
  const program = join(root, 'program')
  beforeAll(async () => {
    await execa('go', ['build', '-o', program, '.'], {cwd: join(import.meta.dirname, 'other-program')})
    await execa(program, ['write', join(root, 'intact'), '46'])
  }, 600_000)

  /** The packages run last, because they change the files. */
  function expectAgreement(dir: string): void {
    const {hardState, nextStart} = readDataDirectory(dir)
    const live = entriesOf(dir).filter(entry => !entry.overwritten)
    const {stdout, stderr, failed} = execaSync(program, ['view', dir], {reject: false})
    expect(failed, stderr).toBe(nextStart?.action === 'refuses-to-start')
    if (failed) return
    const view = JSON.parse(stdout)
    expect(hardState).toMatchObject(view.hardState)
    const read = live.filter(({index}) => index > view.snapshot)
    expect(read.map(one => `${one.index} ${one.term} ${Buffer.from(one.content!).toString('hex')}`)).toEqual(
      view.entries,
    )
  }

  it.each(DAMAGE)('do what is predicted: %s', (_name, _problem, _action, damage) => {
    const dir = tempDir(root)
    cpSync(join(root, 'intact'), dir, {recursive: true})
    damage(dir)
    expectAgreement(dir)
  })

  it.each([1, 8, 20, 100])('have every committed entry after a kill at %i', async commands => {
    const dir = tempDir(root)
    const writer = execa(program, ['write', dir, '1000000'], {reject: false})
    for await (const line of writer) if (Number(line) === commands) writer.kill('SIGKILL')
    expect(problemsIn(readDataDirectory(dir)).filter(({problem}) => problem !== 'torn')).toEqual([])
    expect(readDataDirectory(dir).hardState?.commit).toBeGreaterThanOrEqual(commands)
    expectAgreement(dir)
  })
})
