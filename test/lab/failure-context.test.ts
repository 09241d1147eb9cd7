import {appendFileSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {expect, it} from 'vitest'
import {packageRoot} from '../../src/base/package-root.ts'
import {described} from '../../src/checks/anomalies/index.ts'
import type {Operation} from '../../src/checks/evidence.ts'
import type {Verdict} from '../../src/checks/verdict.ts'
import {FailureContext} from '../../src/lab/failure-context.ts'
import {labLine} from '../../src/lab/source-location.ts'
import type {Report} from '../../src/report/report.ts'
import {afterSteps} from '../../src/report/tty.ts'
import {failure} from '../helpers/anomalies.ts'
import {tempDir} from '../helpers/temp-dir.ts'

const stall: Verdict = {
  check: 'writes-resume',
  title: 'writes',
  again: '',
  ...failure({expected: '20', seen: '0'}, 'writes-resume'),
}

function runOf({isNewCluster = true, output = ''} = {}) {
  const dir = tempDir()
  const log = join(dir, 'n2.log')
  writeFileSync(log, output)
  const history: Operation[] = []
  const sources = {logFiles: () => [[2, log] as const], evidence: {history, calls: []}, now: () => 100}
  const context = new FailureContext(sources, {isNewCluster})
  const ended = (endedAtMs: number, ...errors: Array<string | undefined>): void =>
    void history.push(...errors.map(error => ({endedAtMs, error}) as Operation))
  const texts = (changed: Partial<Verdict> = {}): string[] => context.linesFor({...stall, ...changed}).map(l => l.text)
  return {context, log, ended, texts}
}

it('a failure and a stall have the panic, and the most frequent error of their step', () => {
  const {context, log, ended, texts} = runOf()
  ended(50, 'old', 'old', 'old')
  context.stepBegins()
  ended(150, 'busy', 'no key 1', 'no key 2', undefined)
  expect(texts()).toEqual([expect.stringMatching(/\b2\b.*\b4\b.*no key 1$/)])
  appendFileSync(log, 'panic: gap\n')
  for (const result of ['fail', 'unknown'] as const) expect(texts({result})[0]).toBe('n2: panic: gap')
  for (const other of [{result: 'pass'}, {result: 'unknown', check: 'hard-state-recovered'}] as const)
    expect(texts(other)).toEqual([])
})

it('a panic of an earlier step is marked, and one from before the run is left out', () => {
  const [fresh, existing] = [true, false].map(isNewCluster => runOf({isNewCluster, output: 'panic: gap\n'}))
  for (const {context} of [fresh, existing]) context.stepBegins()
  expect([fresh.texts().length, existing.texts().length]).toEqual([1, 0])
  expect(fresh.texts()[0]).toMatchInlineSnapshot(`"n2, before this step: panic: gap"`)
})

it("only a user's lab has a line", () => {
  const lineIn = (file: string) => labLine({stack: `Error\n    at run (${file}:116:5)`} as Error)
  expect([join(packageRoot(), 'dist/labs/recovery.js'), '/home/me/mine.ts'].map(lineIn)).toEqual([
    undefined,
    'mine.ts:116',
  ])
})

it('the terminal shows each panic once, also for later and unknown verdicts, and the calls of an anomaly', () => {
  const panic = (text: string) => [{label: 'panic', text, context: true}]
  const {context, texts} = runOf({output: 'panic: first\n'})
  const [inItsStep] = texts()
  context.stepBegins()
  const [inLaterStep] = texts()
  expect(inLaterStep).not.toBe(inItsStep)
  const checks = [
    {lines: panic(inItsStep)},
    {check: 'leader-elected', lines: [...panic(inLaterStep), ...panic('n1: second')]},
    {check: 'workload-kv', nodes: [3], anomalies: [], lines: [{label: 'client', text: 'stale read'}]},
    {result: 'unknown', lines: panic('n3: third')},
  ].map((changed, at) => ({...stall, number: `1.${at}`, ...changed}))
  const report = {steps: [{checks}], table: [], result: 'fail'} as unknown as Report
  const shown = afterSteps(report, {paint: text => text, runPath: '.'}).join('\n')
  for (const text of ['first', 'second', 'third', 'stale read']) expect(shown.split(text), text).toHaveLength(2)
})

it.for([
  ['timeout', [2], 1],
  ['divergence', [2], 1],
  ['timeout', [1], 0],
  ['loss', [2], 0],
] as const)('a %s of the nodes %j has the line that n2 keeps printing %i times', ([harm, nodes, times]) => {
  const {texts} = runOf({output: 'installed snapshot 7\n'.repeat(9)})
  const anomalies = [described('any', harm, '', {nodes: [...nodes]})]
  expect(texts({anomalies}).filter(text => text.endsWith('installed snapshot 7'))).toHaveLength(times)
})
