import {expect, it, onTestFinished} from 'vitest'
import {Home} from '../helpers/chronik.ts'

it('verify self-test catches every planted bug, and passes every control', {timeout: 60 * 60_000}, async () => {
  const home = new Home()
  onTestFinished(() => home.remove())
  const {code, stdout, stderr} = await home.run(['verify', 'self-test'])
  expect(code, stdout + stderr).toBe(0)
})
