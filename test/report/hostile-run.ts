import {mkdirSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {emptyEvidence} from '../../src/checks/evidence.ts'
import {countsOfKinds, EvidenceWriter} from '../../src/lab/evidence/stored-evidence.ts'
import type {Report} from '../../src/report/report.ts'
import {about, Book} from '../checks/evidence.ts'
import {sample} from './sample-report.ts'

export const HOSTILE = [
  '<img src=x onerror=document.title="owned">',
  '</script><script>document.title="owned"</script>',
  '"><svg onload=document.title="owned">',
  '\u202egnp.exe\u0000\u001b]8;;http://evil\u0007',
  `${'long'.repeat(250_000)}`,
]

/** A failed run whose every text is hostile, with evidence in its folder. */
export function hostileRun(dir: string): Report {
  const report = sample('fail')
  const all = HOSTILE.join(' ')
  report.suite = HOSTILE[0]
  report.proves = all
  report.plant = HOSTILE[1]
  report.cluster = {scratch: false, name: HOSTILE[2], nodes: 3, engine: HOSTILE[0]}
  report.error = {code: 'X', message: HOSTILE[1], exitCode: 3}
  report.again = HOSTILE[1]
  report.table[0].before = {term: 1, vote: 1, commit: 1, file: HOSTILE[1], at: 0, bytes: 1}
  for (const step of report.steps) {
    step.title = HOSTILE[1]
    step.note = HOSTILE[0]
    step.atMs = 500
    for (const check of step.checks) {
      check.title = HOSTILE[0]
      check.seen = all
      check.lines = [{label: HOSTILE[1], text: HOSTILE[0]}]
      check.calls = [{number: 7, text: HOSTILE[1]}]
      check.cites = [
        {kind: 'operation', operation: 1},
        {kind: 'place', node: 2, file: '../../../etc/passwd', at: 0, bytes: 5, note: HOSTILE[1]},
        {kind: 'reading', node: 2, incarnation: HOSTILE[1], source: HOSTILE[0], pushed: true, note: HOSTILE[1]},
      ]
    }
  }
  report.load = {topic: HOSTILE[0], rate: 1, sent: 1, acknowledged: 1, failed: 0, undecided: 0, readBack: 1}
  const evidence = emptyEvidence()
  evidence.events.push({
    number: 1,
    wallMs: Date.parse(report.startedAt) + 700,
    monotonicNs: '1',
    kind: 'fault',
    node: 2,
    text: HOSTILE[1],
  })
  evidence.history = new Book().sent(HOSTILE[1], 0, {process: HOSTILE[0], topic: HOSTILE[0]}).operations
  const call = {workload: 'kv', process: 'p', f: 'get', request: {}, result: 'ok'} as const
  evidence.calls.push({...call, number: 7, invokedAtMs: 600, endedAtMs: 650})
  const [op] = evidence.history
  writeFileSync(
    join(dir, 'history.jsonl'),
    `${JSON.stringify({op: 1, at: 1, process: op.process, do: 'send', topic: op.topic, partition: 0, value: op.value})}\n`,
  )
  mkdirSync(join(dir, 'nodes'))
  writeFileSync(join(dir, 'nodes', 'n2.log'), `2026-01-31T12:40:58.600Z INFO ${HOSTILE[1]}\n${HOSTILE[0]}\n`)
  const none = countsOfKinds(emptyEvidence())
  new EvidenceWriter(
    dir,
    {
      evidence,
      judged: [{number: '1.1', check: 'hard-state-recovered', from: none, to: none, atMs: 800, about}],
      cpuWaits: [],
    },
    Date.parse(report.startedAt),
  ).add()
  return report
}
