import {join} from 'node:path'
import {afterAll, describe, expect, it} from 'vitest'
import {Home, projectRoot} from '../helpers/chronik.ts'

const home = new Home()
afterAll(() => home.remove(), 60_000)

describe('faults on single requests', {timeout: 180_000}, () => {
  it('late requests harm transactions only where the old protocol cannot prevent it', async () => {
    const {stdout} = await home.ok('verify', join(projectRoot, 'examples/late-requests.ts'))
    expect(stdout).toMatch(/^n\/a .*late EndTxn, old protocol +hazard of the old protocol: aborted read/m)
    expect(stdout).toMatch(/^PASS .*late Produce, old protocol .*after its abort: INVALID_TXN_STATE/m)
    expect(stdout.match(/^PASS .*KIP-890/gm)).toHaveLength(2)
  })

  it('the hazard does not excuse a broker that shows aborted records', async () => {
    const {stdout} = await home.run(['verify', join(projectRoot, 'examples/late-requests.ts'), '--plant', 'K40'])
    expect(stdout.match(/^FAIL +\d +late /gm)).toHaveLength(4)
  })
})
