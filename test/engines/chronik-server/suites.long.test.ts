import {writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {describe, expect} from 'vitest'
import {verdictsOf} from '../../../src/report/report.ts'
import {sampledTests} from '../../helpers/sampled-tests.ts'
import {fake, home, launcher} from './suites.setup.ts'

const slow = sampledTests()

describe('a stand-in for chronik-server', () => {
  slow('one that is stuck is given up at --timeout, with what each node printed last', async () => {
    const done = await home.run([...launcher('stuck', 'echo waiting for a lock; sleep 600'), '--timeout', '4s'])
    expect(done.code).toBe(3)
    for (const n of [1, 2, 3]) expect(done.stderr).toMatch(new RegExp(`n${n} .*waiting for a lock`))
  })

  slow('a scratch cluster that is stuck is given up too', async () => {
    const engine = launcher('stuck', 'echo waiting for a lock; sleep 600').slice(-4)
    const done = await home.run(['cluster', 'up', '--scratch', ...engine, '--timeout', '4s'])
    expect(done.code).toBe(3)
    expect(done.stderr).toMatch(/n2 .*waiting for a lock/)
  })

  slow('when a lab cannot go on, a restart of all is judged: its nodes lead the same term again', async () => {
    const waits = `async ({cluster}) => {
      await cluster.restart({role: 'all'})
      await cluster.leader()
      await cluster.until(() => false, {withinMs: 1})
    }`
    const source = `import {lab} from 'chronik/lab'\nexport default lab({name: 'waits', proves: 'Nothing.'}, ${waits})`
    writeFileSync(join(home.dir, 'waits.ts'), source)
    const engine = launcher('again', `exec '${process.execPath}' '${fake}' "$@"`).slice(-4)
    const done = await home.run(['verify', './waits.ts', ...engine, '--json'])
    expect(done.code).toBe(1)
    expect(verdictsOf(JSON.parse(done.stdout))).toContainEqual(
      expect.objectContaining({check: 'leader-elected', result: 'fail'}),
    )
  })
})
