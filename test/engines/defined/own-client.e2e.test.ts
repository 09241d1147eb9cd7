import {expect, it} from 'vitest'
import {ENGINE, home, LAB} from './own-client.setup.ts'

it('an engine with its own client passes a lab', async () => {
  const {code, stdout} = await home.run(['verify', LAB, '--engine', ENGINE, '--json'])
  expect([code, JSON.parse(stdout).result]).toEqual([0, 'pass'])
})
