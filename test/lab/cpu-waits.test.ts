// Times that leave out waits for a CPU are marked.
import {expect, it, vi} from 'vitest'
import {pass} from '../../src/checks/verdict.ts'
import {EvidenceBook} from '../../src/lab/evidence/evidence-book.ts'
import {sideBySide} from '../../src/report/side-by-side.ts'
import {stepLines} from '../../src/report/tty.ts'
import {sample} from '../report/sample-report.ts'
import {fakeRun} from './fake-run.ts'

it.each([
  ['election 204 ms', 'found', 700, ['70 %']],
  ['rejoin 0.2 s', 'found', 700, ['70 %']],
  ['election 204 ms', 'found', 50, []],
  ['3 sites', 'found', 700, []],
  ['5 crash states in 1 s', 'foundElsewhere', 700, []],
] as const)('"%s", %s in a step of a second that waited %i ms', async (note, addVerdict, withheldMs, shares) => {
  const clock = {wallMs: 0, labMs: 0}
  vi.spyOn(performance, 'now').mockImplementation(() => clock.wallMs)
  const lines: string[] = []
  const run = fakeRun({
    book: new EvidenceBook(() => clock.labMs),
    emit: line => line.say === 'stepDone' && lines.push(...stepLines(line.step, {paint: text => text, runPath: ''})),
  })
  await run.step('a step', async () => {
    Object.assign(clock, {wallMs: 1_000, labMs: 1_000 - withheldMs})
    run[addVerdict]('it holds', pass({expected: '', seen: ''}))
    run.note(note)
  })
  expect(lines.flatMap(line => line.match(/\d+ %/) ?? [])).toEqual(shares)
})

it('a table of several runs says which of them have waited', () => {
  const idle = sample('pass')
  const busy = {...idle, machine: {...idle.machine, withheldMs: idle.tookMs / 2}}
  const sharesOf = (rows: string[][]): string[] | undefined => rows.find(([name]) => name.includes('CPU'))?.slice(1)
  expect(sharesOf(sideBySide([idle, busy]).rows)).toEqual(['-', '50 %'])
  expect(sharesOf(sideBySide([idle, idle]).rows)).toBeUndefined()
})
