import {readdirSync, readFileSync} from 'node:fs'
import {join} from 'node:path'
import {beforeEach, expect, it, vi} from 'vitest'
import type {CrashSelector} from '../../../../src/base/contracts/crash-search.ts'
import type {Judgement} from '../../../../src/checks/verdict.ts'
import {crashOf} from '../../../../src/checks/verdict.ts'
import {CrashSearch, type SearchHost} from '../../../../src/search/crash/search.ts'
import {tempDir} from '../../../helpers/temp-dir.ts'
import {type FakeProgram, FakeSubject, store} from '../fake-program.ts'

let runDir = ''
beforeEach(() => {
  runDir = tempDir()
})

/** The verdicts after that on the trace. */
async function verdictsOf(program: FakeProgram, host: Partial<SearchHost> = {}, only?: CrashSelector) {
  const verdicts: Judgement[] = []
  const ignored = {note() {}, time() {}, emit() {}}
  const usual = {runDir, rerun: String, jobs: 2, signal: new AbortController().signal}
  await new CrashSearch(async () => new FakeSubject(program), {
    ...ignored,
    ...usual,
    judged: (_, one) => verdicts.push(one),
    ...host,
  }).check(only)
  return verdicts.slice(1)
}

it('writes the disk, the output, a report, a script and a lab', async () => {
  const [first, ...others] = await verdictsOf(store('manifest unsynced'), {failFast: true})
  const [{result}, crash] = [first, crashOf(first)]
  expect([result, others]).toEqual(['fail', []])
  expect(first.finding?.dir).toBe('crash-states/1-renamed-before-fsync')
  expect(crash).toMatchObject({harm: 'exit', isPossibleOnExt4: true})
  expect(crash?.operations?.filter(one => one.isCause)).toMatchObject([{call: 'rename'}])
  expect(crash?.operations?.filter(one => ['discarded', 'torn'].includes(one.outcome))).toMatchObject([
    {call: 'write', path: 'manifest.tmp'},
  ])
  const dir = join(runDir, first.finding!.dir!)
  expect(readdirSync(dir).sort()).toEqual(['n1', 'n1.log', 'report.md', 'start.sh'])
  expect(readFileSync(join(dir, 'n1/manifest'), 'utf8')).not.toBe('valid')
  expect(readFileSync(`${dir}.ts`, 'utf8')).toContain("file: 'manifest'")
})

it('shows a finding while the search goes on, and reports it under the same number', async () => {
  vi.useFakeTimers({toFake: ['setTimeout', 'clearTimeout']})
  const events: string[] = []
  const outcome = () => {
    events.push('check')
    vi.advanceTimersByTime(1_000)
    return undefined
  }
  await verdictsOf(
    {...store('manifest unsynced'), outcome},
    {
      jobs: 1,
      show: (_title, {finding}) => {
        events.push(`show ${finding?.dir}`)
        return '2.7'
      },
      judged: (_title, {finding}, number) => finding && events.push(`verdict ${number} ${finding.dir}`),
    },
  )
  const dir = 'crash-states/1-renamed-before-fsync'
  expect(events.filter(event => event !== 'check')).toEqual([`show ${dir}`, `verdict 2.7 ${dir}`])
  expect(events.indexOf(`show ${dir}`)).toBeLessThan(events.lastIndexOf('check'))
})

it('prints a failure before its diagnosis, and counts it in the progress', async () => {
  vi.useFakeTimers({toFake: ['setTimeout', 'clearTimeout']})
  const events: string[] = []
  await verdictsOf(
    {...store('manifest unsynced'), outcome: () => void vi.advanceTimersByTime(1_000)},
    {
      jobs: 1,
      failFast: true,
      emit: line => events.push(line.say === 'progress' ? line.text : line.say),
      show: () => void events.push('show'),
    },
  )
  expect(events.find(event => event === 'suspect' || event === 'show')).toBe('suspect')
  const firstAfterSuspect = events.slice(events.indexOf('suspect')).find(event => event.includes(' '))
  expect(firstAfterSuspect?.replace(/.*, /, '')).toMatchInlineSnapshot(`"1 suspected"`)
})

it('gives a warning no loss', async () => {
  const verdicts = await verdictsOf(
    store('no directory fsync'),
    {jobs: 1, forMs: 600_000},
    {call: 'create', file: 'log', fault: 'power-loss'},
  )
  expect(verdicts.map(({result, warning, loss}) => [result, warning, loss])).toEqual([
    ['not applicable', true, undefined],
    ['pass', undefined, undefined],
  ])
})

it('gives no verdict to a directory that only POSIX may lose', async () => {
  expect(await verdictsOf(store('no directory fsync'), {jobs: 1})).toMatchObject([{result: 'pass'}])
})

it('keeps an undiagnosed failure when it is interrupted', async () => {
  const abort = new AbortController()
  const program: FakeProgram = {
    ...store('manifest in place'),
    outcome: (_, __, checks) => void (checks === 6 && abort.abort()),
  }
  expect(await verdictsOf(program, {signal: abort.signal, jobs: 1})).toMatchObject([
    {result: 'fail', finding: {details: {cause: undefined}}},
  ])
})
