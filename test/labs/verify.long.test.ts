import {readFileSync} from 'node:fs'
import {join} from 'node:path'
import {describe, expect, it} from 'vitest'
import {outcome, withoutProgress} from '../helpers/chronik.ts'
import {home, lab, latest, report} from './verify.setup.ts'

describe('verify recovery', () => {
  it('Ctrl-C stops the scratch cluster, writes the report marked interrupted, exits 130', async () => {
    const child = home.start(['verify', 'recovery'])
    const ended = outcome(child)
    await new Promise<void>(resolve => {
      child.stdout?.on('data', (text: string) => {
        if (/PASS {2}1 /.test(text)) resolve()
      })
      child.on('exit', () => resolve())
    })
    child.kill('SIGINT')
    const done = await ended
    expect(done.code).toBe(130)
    expect(withoutProgress(done.stderr)).toMatch(
      /^Interrupted in step \d\. Temporary cluster removed, \d processes stopped\. Report \(interrupted\): /,
    )
    expect(report()).toMatchObject({interrupted: true, exitCode: 130})
    expect(readFileSync(join(latest(), 'report.md'), 'utf8')).toMatch(/^# recovery: INTERRUPTED/)
  })
})

describe('labs of users', () => {
  it('the lost follower of the help passes', async () => {
    const file = lab(
      'lost-follower.ts',
      `import {lab} from 'chronik/lab'

export default lab('a follower that slept', async ({cluster, load, check}) => {
  const follower = await cluster.follower()
  await load.start({rate: 100, acks: 'all'})
  await follower.pause()
  await load.acknowledged(60, {withinMs: 5_000})
  await follower.resume()
  await cluster.until(follower.caughtUp, {withinMs: 5_000})
  check.equal('same log as the leader', await follower.logHash(), await (await cluster.leader()).logHash())
  check.history('nothing lost', await load.stop())
})
`,
    )
    const done = await home.run(['verify', file])
    expect(`${done.stdout}${done.stderr}`).toMatch(/PASS {2}1 {2}a follower that slept +2 checks/)
    expect(done.code).toBe(0)
  })
})
