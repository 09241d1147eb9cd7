import {readFileSync} from 'node:fs'
import {join} from 'node:path'
import {describe, expect, it} from 'vitest'
import {until} from '../../helpers/nodes.ts'
import {fake, home, launcher} from './suites.setup.ts'

describe('a stand-in for chronik-server', () => {
  it('a partition cuts what a node replicates, though a script has started it; clients cannot be cut', async () => {
    await home.ok(...launcher('cut', `'${process.execPath}' '${fake}' "$@" --replicate`))
    const heard = (from: number): number =>
      readFileSync(join(home.clusters, 'cut/node2.log'), 'utf8').split(`replicated by n${from}`).length
    const hearsAgain = (from: number): Promise<unknown> => {
      const wanted = heard(from) + 5
      return until(async () => heard(from) >= wanted || undefined, {what: `n2 hears n${from}`, withinMs: 60_000})
    }
    await hearsAgain(1)
    await home.ok('partition', '1', '-c', 'cut')
    await hearsAgain(3)
    const before = heard(1)
    await hearsAgain(3)
    expect(heard(1)).toBe(before)
    await home.ok('heal', '-c', 'cut')
    await hearsAgain(1)
    const refused = await home.run(['partition', '1', '--clients', '-c', 'cut'])
    expect(refused).toMatchObject({code: 5})
  })
})
