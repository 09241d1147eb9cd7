import fc from 'fast-check'
import {expect, it} from 'vitest'
import {HISTORY_CHECKS} from '../../src/checks/check-groups.ts'
import {lostRecords} from '../../src/checks/promise/assess.ts'
import {recordCounts} from '../../src/checks/record-counts.ts'
import {EvidenceBook} from '../../src/lab/evidence/evidence-book.ts'
import {labHistory} from '../../src/lab/history-verdict.ts'
import {LabRun} from '../../src/lab/lab-run.ts'
import {htmlReport} from '../../src/report/html/page.ts'
import {junitReport} from '../../src/report/junit.ts'
import {markdownReport} from '../../src/report/markdown.ts'
import {verdictsOf} from '../../src/report/report.ts'
import {sideBySide} from '../../src/report/side-by-side.ts'
import {reportLines} from '../../src/report/tty.ts'
import {HostEvents} from '../../src/run/host-events.ts'
import {assemble} from '../../src/run/run.ts'
import {about} from '../checks/evidence.ts'
import {Incident, KAFKA} from '../checks/incident.ts'
import {sized} from '../helpers/sized.ts'
import {reportSchema} from './report-schema.ts'

const ALL = [1, 2, 3]
const SYNCED = {...KAFKA, promise: {coversAcks1: true as const}}
const nodes = fc.oneof(fc.constant(ALL), fc.subarray(ALL, {minLength: 1}))
const send = fc.record({acks: fc.constantFrom(-1, -1, 1, 0), answered: fc.constantFrom(true, true, false)})
const event = fc.oneof(
  {arbitrary: send, weight: 4},
  fc.constant({read: true}),
  fc.record({isr: nodes}),
  fc.record({
    fault: fc.constantFrom('power loss', 'power loss', 'kill', 'partition', 'none'),
    nodes,
    truncates: fc.nat(4),
  }),
)
const run = fc.record({
  events: fc.array(event, {minLength: 3, maxLength: 20}),
  replicas: nodes,
  promise: fc.constantFrom(KAFKA, KAFKA, SYNCED, about),
  labChecks: fc.constantFrom('each', 'all in one', 'something else'),
})
type Run = typeof run extends fc.Arbitrary<infer T> ? T : never

/** Plays the events on a model of a log, which knows what is lost without the code under test. */
function play({events, replicas}: Run) {
  const incident = new Incident(replicas)
  const log: string[] = []
  const acknowledged: string[] = []
  for (const [n, e] of events.entries()) {
    const at = 10 + 5 * n
    if ('acks' in e) {
      const isAcknowledged = e.answered && e.acks !== 0
      incident.send(at, `v${n}`, isAcknowledged ? log.length : undefined, {
        acks: e.acks,
        result: e.answered ? 'ok' : 'info',
      })
      log.push(`v${n}`)
      if (isAcknowledged) acknowledged.push(`v${n}`)
    } else if ('read' in e) incident.read(at, log)
    else if ('isr' in e) incident.reports(at, e.isr[0], {isr: e.isr, leader: e.isr[0], epoch: n})
    else {
      if (e.fault !== 'none') incident.fault(at, e.fault, e.nodes)
      log.length = Math.max(0, log.length - e.truncates)
    }
  }
  const {evidence} = incident.final(1_000, log)
  return {evidence, acknowledged: acknowledged.length, lost: acknowledged.filter(v => !log.includes(v)).length}
}

async function reportOf(evidence: Incident['evidence'], {labChecks, promise}: Run) {
  const book = new EvidenceBook(() => 2_000_000)
  Object.assign(book.evidence, evidence)
  const heard = new HostEvents()
  const {signal} = new AbortController()
  const trial = new LabRun({
    book,
    signal,
    about: () => promise,
    again: '',
    title: 'lab',
    emit: heard.take.bind(heard),
  } as never)
  const history = labHistory('t', evidence.history, {})
  await trial.step('read back', async () => {
    if (labChecks === 'something else') return trial.check.that('it ran', true)
    trial.note(history.summary)
    return labChecks === 'each' ? trial.check(...HISTORY_CHECKS) : trial.check.history('all there', history)
  })
  trial.close()
  const measured = {records: recordCounts(evidence.history), loss: lostRecords(evidence, promise)}
  heard.take({say: 'end', times: {}, table: [], interrupted: false, stopped: 0, ...measured})
  const run = {
    request: {suite: 'lab', seed: '1'},
    lab: {name: 'lab', path: '', typed: 'lab'},
    who: {name: 'test', pid: 1},
  }
  return assemble(run, heard, {dir: 'run', startedWallMs: 0, tookMs: 1, interrupted: false})
}

it('if an acknowledged record is missing, no rendering of the report says that nothing was lost', async () => {
  const exitCodes = new Set<number>()
  const property = fc.asyncProperty(run, async drawn => {
    const {acknowledged, evidence, lost} = play(drawn)
    const report = await reportOf(evidence, drawn)
    expect(report.records).toMatchObject({acknowledged, lost})
    if (lost === 0) return
    exitCodes.add(report.exitCode)
    const words = `LOST ${lost} of ${acknowledged}`
    const terminal = reportLines(report, {paint: text => text, runPath: 'run'})
    const [markdown, html] = [markdownReport(report), htmlReport(report, '/nonexistent')]
    for (const text of [terminal.join('\n'), JSON.stringify(report), junitReport(report), markdown, html]) {
      expect(text).toContain(words)
      expect(text).not.toMatch(/\b0 lost/)
    }
    expect(terminal.at(-1)).toContain(words)
    expect(terminal[report.steps.length - 1]).not.toMatch(/^PASS/)
    expect(report.steps.at(-1)).toMatchObject({result: expect.not.stringMatching('pass'), loss: report.loss})
    for (const heading of [markdown.split('\n')[0], /<h1>.*/.exec(html)?.[0], `${sideBySide([report]).rows[0]}`])
      expect(heading).not.toMatch(/pass/i)
    expect(verdictsOf(report).filter(v => /^H[12]?$/.test(v.check) && v.result === 'pass')).toEqual([])
    if (drawn.promise === SYNCED) expect(report.exitCode).toBe(1)
    if (evidence.faults.length === 0) expect(report.exitCode).not.toBe(0)
    expect(reportSchema.safeParse(report).error).toBeUndefined()
  })
  await fc.assert(property, {numRuns: sized({ci: 200, long: 1_000})})
  // Both permitted and forbidden losses were generated.
  expect([...exitCodes]).toEqual(expect.arrayContaining([0, 1]))
})
