import {describeSize} from '../base/contracts/layout.ts'
import {isWorse, type Outcome, outcomeOf, type Result} from '../checks/verdict.ts'
import {type Report, verdictsOf} from './report.ts'

export interface Comparison {
  /** The timings of both runs, in the order of the first. */
  times: Array<{name: string; a?: number; b?: number}>
  load: Array<{name: string; a?: number; b?: number}>
  /** Checks that ended differently, or that only one of them made. */
  checks: ComparedCheck[]
  /** Differences in how they were run, which make their figures hard to compare. */
  unlike: string[]
}

interface ComparedCheck {
  check: string
  title: string
  step: string
  a?: Result
  b?: Result
  /** The result as it is shown. It tells a permitted loss, a warning and an accepted finding from a pass. */
  outcomeA?: Outcome
  outcomeB?: Outcome
  seenA?: string
  seenB?: string
}

interface CheckOfRun extends Pick<ComparedCheck, 'check' | 'title' | 'step'> {
  result: Result
  outcome: Outcome
  seen: string
}

/** Compares two runs. Checks are matched by step title and id, not by number, because a step may have been skipped. */
export function compare(a: Report, b: Report): Comparison {
  const load = ['sent', 'acknowledged', 'failed', 'undecided', 'readBack', 'rate'] as const
  return {
    times: pairs(a.times, b.times),
    load: a.load || b.load ? load.map(name => ({name, a: a.load?.[name], b: b.load?.[name]})) : [],
    checks: checksOf(a, b),
    unlike: unlike(a, b),
  }
}

function pairs(a: Record<string, number>, b: Record<string, number>): Comparison['times'] {
  return [...new Set([...Object.keys(a), ...Object.keys(b)])].map(name => ({
    name,
    ...(a[name] === undefined ? {} : {a: a[name]}),
    ...(b[name] === undefined ? {} : {b: b[name]}),
  }))
}

function checksOf(a: Report, b: Report): Comparison['checks'] {
  const [ofA, ofB] = [keyed(a), keyed(b)]
  return [...new Set([...ofA.keys(), ...ofB.keys()])].flatMap(key => {
    const [x, y] = [ofA.get(key), ofB.get(key)]
    if (x?.outcome === y?.outcome) return []
    const either = x ?? y
    if (!either) return []
    return [
      {
        check: either.check,
        title: either.title,
        step: either.step,
        a: x?.result,
        b: y?.result,
        outcomeA: x?.outcome,
        outcomeB: y?.outcome,
        seenA: x?.seen,
        seenB: y?.seen,
      },
    ]
  })
}

function keyed(report: Report): Map<string, CheckOfRun> {
  const found = new Map<string, CheckOfRun>()
  for (const step of report.steps)
    for (const v of step.checks) {
      // Built-in checks are identified by id, because their titles can change between releases.
      const key = `${step.title}\0${v.check}\0${v.check === 'lab-assertion' || v.check === 'history' ? v.title : ''}`
      // If a check runs twice in a step, the worse verdict counts.
      const earlier = found.get(key)
      const outcome = outcomeOf(v)
      if (earlier && isWorse(earlier.outcome, outcome)) continue
      const {check, title, result} = v
      found.set(key, {check, title, step: step.title, result, outcome, seen: v.seen || v.because})
    }
  return found
}

function unlike(a: Report, b: Report): string[] {
  const facts = (r: Report): Record<string, string> => ({
    suite: r.suite,
    nodes: r.cluster?.controllers
      ? describeSize(r.cluster.nodes, r.cluster.controllers)
      : String(r.cluster?.nodes ?? 'none'),
    engine: r.cluster?.engine ?? 'none',
    plant: r.plant ?? 'none',
    kills: r.powerLoss ? 'power losses' : 'plain',
    'Node.js': r.machine.node,
    platform: `${r.machine.platform} ${r.machine.arch}`,
    CPUs: String(r.machine.cpus),
    chronik: r.chronik,
    checks: String(verdictsOf(r).length),
  })
  const [x, y] = [facts(a), facts(b)]
  return Object.keys(x).flatMap(name => (x[name] === y[name] ? [] : [`${name}: ${x[name]} and ${y[name]}`]))
}
