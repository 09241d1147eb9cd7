import {readFileSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {describe, expect, it} from 'vitest'
import {projectRoot} from '../../helpers/chronik.ts'
import {until} from '../../helpers/nodes.ts'
import {home, launcher} from './suites.setup.ts'

const fake = join(projectRoot, 'test/servers/fake-chronik-server.mjs')

describe('a stand-in for chronik-server', () => {
  it('one that is stuck is given up at --timeout, with what each node printed last', async () => {
    const done = await home.run([...launcher('stuck', 'echo waiting for a lock; sleep 600'), '--timeout', '4s'])
    expect(done.code).toBe(3)
    for (const n of [1, 2, 3]) expect(done.stderr).toContain(`n${n} starting; it printed last: waiting for a lock`)
  })

  it('when a lab cannot go on, a restart of all is judged: its nodes lead the same term again', async () => {
    const waits = `async ({cluster}) => {
      await cluster.restart({role: 'all'})
      await cluster.leader()
      await cluster.until(() => false, {withinMs: 1})
    }`
    const source = `import {lab} from 'chronik/lab'\nexport default lab({name: 'waits', proves: 'Nothing.'}, ${waits})`
    writeFileSync(join(home.dir, 'waits.ts'), source)
    const engine = launcher('again', `exec '${process.execPath}' '${fake}' "$@"`).slice(-4)
    const done = await home.run(['verify', './waits.ts', ...engine])
    expect(done.code).toBe(1)
    expect(done.stdout).toMatch(/FAIL +2\.\d+ +a leader is elected after the fault/)
  })

  it('a partition cuts what a node replicates, though a script has started it; clients cannot be cut', async () => {
    await home.ok(...launcher('cut', `'${process.execPath}' '${fake}' "$@" --replicate`))
    const heard = (from: number): number =>
      readFileSync(join(home.clusters, 'cut/node2.log'), 'utf8').split(`replicated by n${from}`).length
    const hearsAgain = (from: number): Promise<unknown> => {
      const wanted = heard(from) + 5
      return until(async () => heard(from) >= wanted || undefined, {what: `n2 hears n${from}`, withinMs: 60_000})
    }
    await hearsAgain(1)
    expect((await home.ok('partition', '1', '-c', 'cut')).stdout).toContain('all blocked')
    await hearsAgain(3)
    const before = heard(1)
    await hearsAgain(3)
    expect(heard(1)).toBe(before)
    expect((await home.ok('heal', '-c', 'cut')).stdout).toContain('reachable again')
    await hearsAgain(1)
    const refused = await home.run(['partition', '1', '--clients', '-c', 'cut'])
    expect(refused).toMatchObject({code: 5, stderr: expect.stringContaining('clients bypass the proxy')})
  })
})
