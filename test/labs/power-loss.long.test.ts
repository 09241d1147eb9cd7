import {afterAll, beforeAll, describe, expect, it} from 'vitest'
import {type Report, verdictsOf} from '../../src/report/report.ts'
import {Home} from '../helpers/chronik.ts'

describe('verify power-loss', () => {
  let home: Home
  beforeAll(() => {
    home = new Home()
  })
  afterAll(() => home.remove(), 60_000)

  it('passes a sound broker, with a crowd behind its steps', async () => {
    const {steps}: Report = JSON.parse((await home.ok('verify', 'power-loss', '--json')).stdout)
    expect(steps.slice(0, 5).map(({result}) => result)).toEqual(Array(5).fill('pass'))
  })

  it('fails a broker that keeps every record but does not show the newest ones', async () => {
    const planted = ['--plant', 'newest-batch-not-shown', '--fail-fast', '--json']
    const {code, stdout} = await home.run(['verify', 'power-loss', ...planted])
    const [failed] = verdictsOf(JSON.parse(stdout)).filter(({result}) => result === 'fail')
    expect([code, failed]).toMatchObject([1, {number: '1.1', loss: {permitted: false}}])
  })
})
