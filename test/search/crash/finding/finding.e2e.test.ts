import {mkdirSync, readdirSync, readFileSync} from 'node:fs'
import {join} from 'node:path'
import {afterAll, describe, expect, it} from 'vitest'
import {idOfEntry} from '../../../../src/report/accepted-findings.ts'
import {verdictsOf} from '../../../../src/report/report.ts'
import {Home} from '../../../helpers/chronik.ts'
import {canTrace} from '../subjects/programs/search.ts'

const SEARCH = ['crash', '--setup', 'echo old > data', '--run', 'echo new > data', '--check', 'test -s data']

const home = new Home()
afterAll(() => home.remove())

describe.runIf(canTrace)('a finding', () => {
  it('is saved as a test, accepted, and removed from the accepted ones', async () => {
    const {code, stdout} = await home.run([...SEARCH, '--fail-fast', '--json'])
    const [{number}] = verdictsOf(JSON.parse(stdout)).filter(({result}) => result === 'fail')
    expect(code).toBe(1)

    await home.ok('finding', 'save', 'latest', number)
    expect(readdirSync(join(home.dir, 'crash-tests'))).toEqual(['rewritten-in-place-data.ts'])

    const accepted = () => JSON.parse(readFileSync(join(home.dir, 'chronik-accepted.json'), 'utf8')).findings
    await home.ok('finding', 'accept', 'latest', number, '--reason', 'Planned.')
    expect(accepted()).toMatchObject([{reason: 'Planned.', cause: 'rewritten-in-place'}])

    for (const words of [
      ['save', '9.9'],
      ['accept', 'latest'],
      ['remove', 'ffffffff'],
    ])
      expect((await home.run(['finding', ...words])).code, words.join(' ')).toBe(2)

    await home.ok('finding', 'remove', idOfEntry(accepted()[0]))
    expect(accepted()).toEqual([])
  })
})

it('a folder without tests is refused', async () => {
  mkdirSync(join(home.dir, 'empty', 'below'), {recursive: true})
  expect((await home.run(['verify', 'empty'])).code).toBe(2)
})
