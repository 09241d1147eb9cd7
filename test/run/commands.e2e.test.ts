// The commands of runs that no other end-to-end test starts as a process.
import {afterAll, expect, it} from 'vitest'
import {type Report, verdictsOf} from '../../src/report/report.ts'
import {SELF_TEST_CASES} from '../../src/run/self-test-plan.ts'
import {Home, outcome, projectRoot} from '../helpers/chronik.ts'
import {commandsOf} from '../helpers/cluster-commands.ts'

const home = new Home()
afterAll(() => home.remove())

it('engine ls lists the built-in engines', async () => {
  const listed = JSON.stringify(await commandsOf(home).rows('engine ls'))
  for (const engine of ['embedded', 'kafka', 'nats', 'etcd']) expect(listed).toContain(`"${engine}"`)
})

it('verify from fails the files of a server that has lost its HardState', async () => {
  const dir = 'test/fixtures/chronik-server'
  const command = `verify from ${dir}/before ${dir}/after --node-log 2=${dir}/after/node2/recovery.log --json`
  const {code, stdout} = await home.run(command.split(' '), {cwd: projectRoot})
  const failed = verdictsOf(JSON.parse(stdout) as Report).find(({result}) => result === 'fail')
  expect([code, failed?.check]).toEqual([1, 'hard-state-recovered'])
})

it('verify self-test catches a first planted bug, and can be interrupted', async () => {
  const child = home.start(['verify', 'self-test', '--only', 'plants'])
  const ended = outcome(child)
  let printed = ''
  child.stderr?.on('data', text => {
    printed += text
  })
  const firstResult = new RegExp(`^(${SELF_TEST_CASES.map(({plant}) => plant).join('|')}) `, 'm')
  await expect.poll(() => printed, {timeout: 170_000}).toMatch(firstResult)
  child.kill('SIGINT')
  const {code, stdout} = await ended
  expect(code).toBe(130)
  expect(printed + stdout).not.toContain('ESCAPED')
})
