import {expect, it, onTestFinished} from 'vitest'
import {Home} from '../helpers/chronik.ts'

it('a record survives the kill of a leader of real processes', async () => {
  const home = new Home()
  onTestFinished(() => home.remove())
  await home.ok('cluster', 'up', '--new-ports')
  expect(await home.run(['produce', 'orders'], {input: 'first-order\n'})).toMatchObject({code: 0})
  expect(JSON.parse((await home.ok('kill', '--leader', '--json')).stdout).did).toMatchObject([{was: 'leader'}])
  expect((await home.ok('consume', 'orders', '--from-beginning', '--max', '1')).stdout).toBe('first-order\n')
})
