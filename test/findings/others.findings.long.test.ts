import {expect, it, onTestFinished} from 'vitest'
import {Home, projectRoot} from '../helpers/chronik.ts'
import {testFindings} from './test-findings.ts'

testFindings('others')

it('the recorded files of chronik-server, with the older spelling of the command', async () => {
  const home = new Home()
  onTestFinished(() => home.remove())
  const dir = 'test/fixtures/chronik-server'
  const command = `verify from ${dir}/before ${dir}/after --node-log 2=${dir}/after/node2/recovery.log`
  const done = await home.run(command.split(' '), {cwd: projectRoot})
  expect(done).toMatchObject({code: 1, stdout: expect.stringMatching(/^FAIL .*HardState/m)})
})
