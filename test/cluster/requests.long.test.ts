import {join} from 'node:path'
import {afterAll, describe, expect, it} from 'vitest'
import {Home, projectRoot} from '../helpers/chronik.ts'

const LAB = join(projectRoot, 'examples/late-requests.ts')
const home = new Home()
afterAll(() => home.remove(), 60_000)

describe('faults on single requests', {timeout: 180_000}, () => {
  it('late requests harm transactions only where the old protocol cannot prevent it', async () => {
    const {stdout} = await home.ok('verify', LAB, '--json')
    const {steps, findings} = JSON.parse(stdout)
    expect(steps).toMatchObject(['not applicable', 'pass', 'pass', 'pass'].map(result => ({result})))
    expect(findings).toEqual([expect.stringContaining('KIP-890')])
    expect(steps[2].checks).toContainEqual(expect.objectContaining({result: 'pass', seen: 'INVALID_TXN_STATE'}))
  })

  it('the hazard does not excuse a broker that shows aborted records', async () => {
    const {code, stdout} = await home.run(['verify', LAB, '--plant', 'K40', '--json'])
    expect(JSON.parse(stdout).steps).toMatchObject(Array(4).fill({result: 'fail'}))
    expect(code).toBe(1)
  })
})
