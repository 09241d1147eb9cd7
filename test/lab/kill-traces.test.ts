import {writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {beforeEach, expect, it} from 'vitest'
import type {Operation} from '../../src/checks/evidence.ts'
import {TraceControl} from '../../src/disk/tracer/control.ts'
import {markerRecord, type OperationKind} from '../../src/disk/tracer/records.ts'
import {KillTraces} from '../../src/lab/kill-traces.ts'
import {htmlReport} from '../../src/report/html/page.ts'
import {markdownReport} from '../../src/report/markdown.ts'
import {reportLines} from '../../src/report/tty.ts'
import {tempDir} from '../helpers/temp-dir.ts'
import {reportSchema} from '../report/report-schema.ts'
import {sample} from '../report/sample-report.ts'

const EVIDENCE = {calls: [], history: [{do: 'send', invokedAtMs: 25} as Operation]}
const UNCITED = {cites: [], nodes: []}

let dir: string
let traces: KillTraces
beforeEach(() => {
  dir = tempDir()
  traces = new KillTraces(() => dir)
  // The trace was rotated just before the power loss.
  new TraceControl(dir).mark('power-loss')
  const kinds: OperationKind[] = [...Array(500).fill('write'), 'start', 'write', 'fsync', 'write']
  writeFileSync(join(dir, 'trace.1'), Buffer.concat(kinds.map(recordOf)))
})

/** One byte at the start of `data/journal`. */
function recordOf(kind: OperationKind): Buffer {
  const path = Buffer.from('data/journal')
  const record = Buffer.concat([markerRecord(kind), path])
  record.writeUInt32LE(record.length, 0)
  record.writeUInt16LE(path.length, 8)
  record.writeBigUInt64LE(0n, 48)
  record.writeBigUInt64LE(1n, 56)
  return record
}

it('every report shows what the killed process did last, and what it had not synced', () => {
  traces.killed(2, 'power loss', 10)
  const kills = traces.before(UNCITED, EVIDENCE)
  const [{operations}] = kills
  expect(operations.map(({index, call, path, outcome}) => `${index} ${call} ${path} ${outcome}`)).toEqual([
    '-3 write journal durable',
    '-2 fsync journal durable',
    '-1 write journal unsynced',
  ])
  const report = sample('fail')
  report.steps[1].checks[0].kills = kills
  expect(reportSchema.safeParse(report).error).toBeUndefined()
  const terminal = reportLines(report, {paint: text => text, runPath: dir}).join('\n')
  for (const text of [terminal, markdownReport(report), htmlReport(report, dir)])
    expect(text).toContain(operations[2].text)
})

it('a loss gets the kills after its write, on the nodes that it names', () => {
  for (let step = 1; step <= 10; step++) {
    traces.inStep(step)
    traces.killed(1 + (step % 2), 'kill', 10 * step)
  }
  const cites = [{kind: 'operation' as const, operation: 1}]
  const steps = (verdict: Parameters<KillTraces['before']>[0]) =>
    traces.before(verdict, EVIDENCE).map(kill => kill.step)
  expect(steps({cites, nodes: []})).toEqual([3, 4, 5, 8, 9, 10])
  expect(steps({cites, nodes: [1]})).toEqual([4, 6, 8, 10])
  expect(steps(UNCITED)[0]).toBe(10)
})

it('a power loss that met unsynced writes comes before earlier kills', () => {
  traces.killed(1, 'kill', 30)
  traces.killed(1, 'power loss', 40)
  const kills = traces.before({cites: [{kind: 'operation', operation: 1}], nodes: []}, EVIDENCE)
  expect(kills.map(({fault}) => fault)).toEqual(['power loss', 'kill'])
})
