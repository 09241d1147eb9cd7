import type {CrashCoverage, OperationAtCrash} from '../../src/base/contracts/crash-search.ts'
import type {OpenReason, WorkItem} from '../../src/base/contracts/work.ts'
import {type Judgement, pass, unknown, worstLoss, worstOfStep} from '../../src/checks/verdict.ts'
import type {RunOptions} from '../../src/lab/request.ts'
import type {HostLine} from '../../src/lab/run-events.ts'
import type {Report} from '../../src/report/report.ts'
import {HostEvents} from '../../src/run/host-events.ts'
import type {ResolvedRun} from '../../src/run/resolved-run.ts'
import {assemble} from '../../src/run/run.ts'
import {failure} from '../helpers/anomalies.ts'

const TITLE = 'a power loss after rename of data.tmp'
export const RECOVERED = pass({expected: 'every state recovers', seen: '31 crash states', occasions: 31})

const OPERATIONS: Array<[call: string, path: string, outcome: OperationAtCrash['outcome']]> = [
  ['write', 'wal/000001.log', 'durable'],
  ['fsync', 'wal/000001.log', 'durable'],
  ['create', 'data.tmp', 'kept'],
  ['write', 'data.tmp', 'discarded'],
  ['write', 'wal/000001.log', 'torn'],
  ['rename', 'data.tmp', 'kept'],
  ['unlink', 'wal/000001.log', 'later'],
]

export const FINDING: Judgement = {
  ...failure({
    expected: 'the node recovers',
    seen: '3 of 40 acknowledged writes are lost',
    nodes: [1],
    lines: [
      {label: 'cause', text: 'data.tmp is renamed before it is synced'},
      {label: 'fix', text: 'fsync data.tmp before the rename'},
    ],
  }),
  loss: {permitted: false, summary: 'LOST 3 of 40'},
  finding: {
    of: 'crash',
    name: 'loss-data-tmp',
    consequences: [],
    dir: 'crash-states/1',
    test: 'crash-states/1.ts',
    details: {
      isPossibleOnExt4: true,
      selector: {call: 'rename'},
      call: 'write',
      file: 'data.tmp',
      fileSystems: ['ext4', 'posix'],
      repeats: {tried: 3, failed: 3},
      cells: [],
      node: 1,
      operations: OPERATIONS.map(([call, path, outcome], at) => ({
        index: 40 + at,
        call,
        path,
        text: `${call} ${path}`,
        outcome,
        ...(outcome === 'discarded' && {isCause: true as const}),
      })),
    },
  },
}

export const WARNING: Judgement = {...FINDING, result: 'not applicable', warning: true}

/** The verdict of a search that has checked 31 states, and whose flags accept that 212 are open. */
export function partialSearch(reason: OpenReason = 'out of time'): Judgement {
  const work: WorkItem[] = [
    {kind: 'state', name: 'write log', result: 'pass', count: 31},
    {kind: 'state', name: 'rename manifest', result: 'open', reason, count: 212},
  ]
  return {
    ...unknown({reason: 'not exercised', expected: 'every state recovers', seen: '31 crash states'}),
    work,
    partial: true,
  }
}

export function coverageOf(covered: number, sites: number): CrashCoverage {
  return {
    states: 31,
    work: [],
    covered,
    neededMs: 700_000,
    sites: Array.from({length: sites}, (_, at) => {
      const result = at < covered ? 'passed' : 'not tried'
      const call = ['create', 'write', 'fsync', 'rename'][at % 4]
      return {call, file: `table-${at >> 2}/N.sst`, faults: {kill: result, 'power-loss': result}}
    }),
  }
}

/** The report of a search with these verdicts. `killed`: when its host was killed. */
export function searchReport(
  judgements: Judgement[],
  o: {
    pending?: Judgement[]
    coverage?: CrashCoverage
    killed?: 'in the step' | 'after the step'
    flags?: RunOptions
    interrupted?: boolean
  } = {},
): Report {
  const checks = judgements.map((one, at) => ({
    check: 'lab-assertion',
    title: TITLE,
    again: '',
    number: `1.${at + 1}`,
    ...one,
  }))
  const step = {number: 1, title: 'crash states', tookMs: 1, note: '', checks}
  const pending = (o.pending ?? []).map(judgement => ({title: TITLE, judgement}))
  const lines: HostLine[] = [
    {say: 'step', ...step},
    {say: 'search', coverage: coverageOf(0, 82), pending: []},
    {say: 'search', coverage: o.coverage ?? {...coverageOf(8, 82), work: judgements.at(-1)?.work ?? []}, pending},
    ...checks.map((verdict): HostLine => ({say: 'verdict', step: 1, verdict})),
  ]
  if (o.killed !== 'in the step')
    lines.push({say: 'stepDone', step: {...step, result: worstOfStep(checks), loss: worstLoss(checks)}})
  if (!o.killed) lines.push({say: 'end', times: {}, table: [], interrupted: false, stopped: 1})
  const events = new HostEvents()
  for (const line of lines) events.take(line)
  const error = o.killed && {code: 'CHRONIK_HOST_KILLED', message: 'killed', exitCode: 3}
  events.close(error)
  const run = {lab: {name: 'crash-points'}, request: {suite: 'crash-points', seed: '7f3a91', ...o.flags}} as ResolvedRun
  return assemble(run, events, {dir: 'run', startedWallMs: 0, tookMs: 1, interrupted: o.interrupted ?? false, error})
}
