// The way from a finding to a project in which its test passes.
import {readdirSync, readFileSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {afterAll, beforeAll, describe, expect, it} from 'vitest'
import type {SummaryReport} from '../../../../src/report/report.ts'
import {Home} from '../../../helpers/chronik.ts'
import {canTrace} from '../subjects/programs/search.ts'

const IN_PLACE = 'save() { echo $1 > data && sync data; }'
const UNSYNCED = 'save() { echo $1 > next && sync next && mv next data; }'
const CORRECT = 'save() { echo $1 > next && sync next && mv next data && sync .; }'
const CHECK =
  'last=$(tail -n 1); grep -qx -e old -e 1 -e 2 data && case $last in put) ! grep -q old data;; set) grep -q 2 data;; esac'
const SEARCH = ['crash', '--setup', 'echo old > data', '--run', 'sh ./save.sh', '--check', CHECK]

describe.runIf(canTrace)('a finding in a project', {timeout: 600_000}, () => {
  let home: Home
  beforeAll(() => {
    home = new Home()
  })
  afterAll(() => home.remove())

  const use = (save: string) =>
    writeFileSync(join(home.dir, 'save.sh'), `${save}\nsave 1 && echo put && save 2 && echo set\n`)
  /** Runs the command that a finding has printed. */
  const follow = (output: string, verb: string, ...flags: string[]) => {
    const [, run, number] = new RegExp(`finding ${verb} (\\S+) (\\S+)`).exec(output)!
    return home.run(['finding', verb, run, number, ...flags])
  }

  it('is saved, accepted after a partial fix, and removed after the whole fix', async () => {
    use(IN_PLACE)
    const first = await home.run([...SEARCH, '--fail-fast'])
    expect([first.code, first.stdout]).toEqual([1, expect.not.stringMatching(/crash-points|\bnodes?\b|\blab\b/)])
    expect((await home.run(['report', 'check'])).code).toBe(1)
    for (const _ of ['new', 'again']) expect((await follow(first.stdout, 'save')).code).toBe(0)
    expect(readdirSync(join(home.dir, 'crash-tests'))).toEqual(['rewritten-in-place-data.ts'])
    expect((await home.run(['verify', 'crash-tests'])).code).toBe(1)

    use(UNSYNCED)
    const partial = await home.run(['verify', 'crash-tests'])
    expect([partial.code, partial.stdout]).toEqual([1, expect.stringContaining('directory-not-synced')])
    await follow(partial.stdout, 'save')
    for (const flags of [[], ['--reason', 'WHY']])
      expect((await follow(partial.stdout, 'accept', ...flags)).code).toBe(2)
    expect((await follow(partial.stdout, 'accept', '--reason', 'Planned.')).code).toBe(0)
    const {findings} = JSON.parse(readFileSync(join(home.dir, 'chronik-accepted.json'), 'utf8'))
    expect(findings).toMatchObject([{reason: 'Planned.', cause: 'directory-not-synced', requests: ['put', 'set']}])

    const accepted = await home.run([
      'verify',
      'crash-tests/directory-not-synced-data.ts',
      '--accepted',
      'chronik-accepted.json',
    ])
    expect([accepted.code, accepted.stdout]).toEqual([0, expect.not.stringMatching(/^PASS +1\.\d/m)])
    expect((await home.run([...SEARCH, '--accepted', 'chronik-accepted.json'])).code).toBe(0)

    // Its test and the search fail until its entry is removed.
    use(CORRECT)
    const search = await home.run([...SEARCH, '--accepted', 'chronik-accepted.json'])
    const tests = await home.run(['verify', 'crash-tests'])
    const [removal, ofTests] = [search, tests].map(({stdout}) => /finding remove .*/.exec(stdout)?.[0] ?? '')
    expect([search.code, tests.code, ofTests]).toEqual([1, 1, removal])
    expect((await home.run(removal.split(' '))).code).toBe(0)

    // Each test answers for its own crash, and only the first searches further.
    const {code, stdout} = await home.run(['verify', 'crash-tests', '--out', 'out'])
    expect([code, stdout.match(/^PASS +1\.\d/gm)?.length]).toEqual([0, 2])
    const {runs}: SummaryReport = JSON.parse(readFileSync(join(home.dir, 'out/report.json'), 'utf8'))
    const [ofFirst, ofSecond] = runs.map(({coverage}) => coverage?.states ?? Number.NaN)
    expect(ofSecond).toBeLessThan(ofFirst / 2)
  })
})
