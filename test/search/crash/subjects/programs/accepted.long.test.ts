import {writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {describe, expect, it} from 'vitest'
import type {AcceptedList, CrashSignature} from '../../../../../src/base/contracts/accepted-findings.ts'
import {shellWord} from '../../../../../src/base/shell-word.ts'
import {patternOf} from '../../../../../src/checks/accepted-findings.ts'
import {acceptedReport} from '../../../../../src/report/accepted-findings.ts'
import {tempDir} from '../../../../helpers/temp-dir.ts'
import {IN_PLACE, listOf, SAVE} from './accepted.setup.ts'
import {canTrace, searched} from './search.ts'

describe.runIf(canTrace)('a search with accepted findings', () => {
  it.each([
    ['not-synced f', 'set -e; echo new > f; echo saved'],
    ['error-ignored f', 'echo new > f; sync f || exit; echo saved'],
    ['deleted-too-early f', 'set -e; echo new > f; sync f; echo new > t; sync t; rm f; mv t f; sync .; echo saved'],
  ])('fails for a second bug in the same file: %s', async (pattern, run) => {
    const {result, verdicts} = await searched({...SAVE, run}, {accepted: await listOf(IN_PLACE)})
    const signature = verdicts.find(one => one.result === 'fail')?.signature as CrashSignature
    expect([result, `${patternOf(signature)} ${signature.file}`]).toEqual(['fail', pattern])
  })

  it('fails once an accepted loss concerns another kind of request, unless its entry names none', async () => {
    const storeWith = (sync: string) => ({
      setup: ': > log',
      run: `set -e; echo put 1 >> log; ${sync}; echo put 1; echo delete 1 >> log; echo delete 1`,
      check: 'while read -r line; do grep -aqx "$line" log || exit; done',
    })
    const accepted = await listOf(storeWith('sync log'))
    expect(accepted.entries).toMatchObject([{cause: 'not-synced', requests: ['delete']}])
    const ofEarlierRelease = {
      ...accepted,
      entries: accepted.entries.map(entry => ({...entry, requests: undefined, during: undefined})),
    }
    const resultWith = async (sync: string, list: AcceptedList) =>
      (await searched(storeWith(sync), {accepted: list})).result
    expect([await resultWith('sync log', accepted), await resultWith(':', accepted)]).toEqual(['pass', 'fail'])
    expect(await resultWith(':', ofEarlierRelease)).toBe('pass')
  })

  it('fails once an accepted rewrite in place is made in another kind of request', async () => {
    const storeWith = (put: string) => ({
      setup: 'echo a > db',
      run: `set -e; ${put}; echo put; echo a > db; sync db; echo repaired`,
      check: 'grep -q a db',
    })
    const safe = storeWith('echo a > t; sync t; mv t db; sync .')
    const accepted = await listOf(safe)
    const {result, verdicts} = await searched(storeWith('echo a > db; sync db'), {accepted})
    const failed = verdicts.find(one => one.result === 'fail')
    expect([result, failed?.signature]).toMatchObject(['fail', {cause: 'rewritten-in-place', during: ['put']}])
    expect((await searched(safe, {accepted})).result).toBe('pass')
  })

  it('checks a state again without the accepted loss', async () => {
    const both = {run: 'set -e; echo 1 > a; echo 1 > b; echo saved', check: '! read -r _ || { [ -s a ] && [ -s b ]; }'}
    const one = {...both, run: 'set -e; echo 1 > b; sync b; echo 1 > a; echo saved'}
    const {causes} = await searched(both, {accepted: await listOf(one)})
    expect(causes[0]).toMatch(/ b$/)
  })

  it('fails for a bug that needs a second crash, on several workers', async () => {
    const recover = '[ ! -e f ] || [ -s f ] || exit; if [ -e t ]; then echo x > f; sync f; rm t; fi'
    const command = {run: 'set -e; : > t; sync t .; rm t; echo done', check: recover}
    const {result, causes} = await searched(command, {accepted: await listOf(IN_PLACE), jobs: 2})
    expect([result, causes[0]]).toEqual(['fail', 'created-in-place f'])
  })

  it('writes a list that has what a crash after an error does to the disk', async () => {
    const run = 'echo new > t && sync t || { rm f; kill -SEGV $$; }; mv t f && sync . && echo saved'
    const command = {...SAVE, run}
    expect((await searched(command, {accepted: await listOf(command)})).result).toBe('pass')
  })

  it('fails while the reason is missing', async () => {
    const list = await listOf(IN_PLACE)
    const accepted = {...list, entries: list.entries.map(entry => ({...entry, reason: ''}))}
    expect((await searched(IN_PLACE, {accepted})).result).toBe('fail')
  })

  it('reports an entry as gone only after a whole search', async () => {
    const accepted = await listOf(IN_PLACE)
    const fixed = {...SAVE, run: 'set -e; echo new > t; sync t; mv t f; sync .; echo saved'}
    const goneIn = async (shard?: {index: number; count: number}) => {
      const {verdicts, coverage} = await searched(fixed, {accepted, shard})
      return acceptedReport(accepted, verdicts, {coverage}).gone
    }
    expect([await goneIn(), await goneIn({index: 1, count: 2})]).toEqual([accepted.entries, []])
  })

  it('does not take a bug before the first acknowledgement for a later one', async () => {
    const check = '[ ! -e a1 ] || [ -s a1 ] && { [ ! -e a2 ] || [ -s a2 ]; }'
    const early = {run: 'set -e; echo x > a1; sync a1; echo ready', check}
    const accepted = await listOf(early)
    expect(accepted.entries[0]).toMatchObject({cause: 'created-in-place', beforeFirstAcknowledgement: true})
    const {findings} = await searched({run: `${early.run}; echo x > a2; sync a2`, check}, {accepted})
    expect([findings[0].file, findings[0].isBeforeFirstAcknowledgement]).toEqual(['*', undefined])
  })

  it('fails once an accepted rewrite is made through another function of Node.js, in the same request', async () => {
    const file = join(tempDir(), 'store.cjs')
    const command = {setup: 'echo a > db', run: `${shellWord(process.execPath)} ${file}`, check: 'grep -q a db'}
    const use = (calls: string): void =>
      writeFileSync(
        file,
        `function rewrite() { require('fs').writeFileSync('db', 'a', {flush: true}) }
         function repair() { rewrite() }
         function put() { rewrite() }
         ${calls}; console.log('saved')`,
      )
    use('repair()')
    const accepted = await listOf(command)
    expect(accepted.entries[0]).toMatchObject({callPaths: [expect.stringMatching(/^rewrite < repair/)]})
    expect((await searched(command, {accepted})).result).toBe('pass')
    use('repair(); put()')
    expect((await searched(command, {accepted})).result).toBe('fail')
  })
})

it.runIf(canTrace)('lists a finding last if nothing had been acknowledged', async () => {
  const run = 'set -e; echo x > a; sync a; echo ready; echo x > b; sync b'
  const {findings} = await searched(
    {run, check: 'for f in a b; do [ ! -e $f ] || [ -s $f ] || exit; done'},
    {failFast: false},
  )
  const all = findings.map(one => `${one.file} ${one.isBeforeFirstAcknowledgement ?? false}`)
  expect(all.filter((one, at) => one !== all[at - 1])).toEqual(['b false', 'a true'])
})
