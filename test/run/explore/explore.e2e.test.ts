import {afterEach, beforeEach, describe, expect, it} from 'vitest'
import {Home} from '../../helpers/chronik.ts'

const PLANTED = ['--plant', 'ignore-hardstate', '-n', '1', '--seed', '1']

let home: Home
beforeEach(() => {
  home = new Home()
})
afterEach(() => home.remove())

describe('explore', {timeout: 600_000}, () => {
  it('finds a planted bug, with which report shrink can continue', async () => {
    const args = ['--faults', 'kill', '--runs', '1', '--shrink-for', '0s', '--replays', '0', '--json']
    const {code, stdout} = await home.run(['explore', ...PLANTED, ...args])
    expect({code, findings: JSON.parse(stdout).findings.length}).toEqual({code: 1, findings: 1})
    const shrunk = await home.ok('report', 'shrink', '--shrink-for', '0s', '--replays', '0', '--json')
    expect(JSON.parse(shrunk.stdout).faults).toBeGreaterThan(0)
  })
})
