import {oneLine} from '../../base/one-line.ts'
import {outcomeOf} from '../../checks/verdict.ts'
import type {NumberedVerdict} from '../../lab/results.ts'
import type {HostLine} from '../../lab/run-events.ts'
import type {VerifyStep, VerifyView} from './model.ts'

export function verifyStarted(runPath: string, of: number | undefined): VerifyView {
  return {
    state: 'running',
    head: 'starting',
    of,
    steps: [],
    progress: '',
    end: '',
    runPath,
    chosen: 0,
    open: false,
    scroll: 0,
  }
}

/** Applies an event from the suite host. */
export function withRunEvent(view: VerifyView, line: HostLine): VerifyView {
  switch (line.say) {
    case 'lab':
      return {...view, head: oneLine(line.name), of: line.steps}
    case 'cluster':
      return {...view, head: `${view.head} on cluster ${oneLine(line.cluster.name)}`}
    case 'step': {
      const step: VerifyStep = {
        number: line.number,
        title: oneLine(line.title),
        state: 'running',
        note: '',
        checks: [],
      }
      return {...view, steps: [...view.steps, step], progress: ''}
    }
    case 'waiting':
      return {...view, progress: `waiting for ${oneLine(line.text)}`}
    case 'progress':
      return {...view, progress: oneLine(line.text)}
    case 'extend':
    case 'search':
    case 'settings':
    case 'show':
    case 'suspect':
    case 'widerSearch':
    case 'clock':
      return view
    case 'verdict':
      return changed(view, line.step, step => ({...step, checks: [...step.checks, line.verdict]}))
    case 'stepDone':
      return changed(view, line.step.number, step => ({
        ...step,
        state: 'done',
        note: oneLine(line.step.note),
        checks: line.step.checks,
      }))
    case 'end':
      return view
  }
}

function changed(view: VerifyView, number: number, change: (step: VerifyStep) => VerifyStep): VerifyView {
  return {...view, steps: view.steps.map(step => (step.number === number ? change(step) : step))}
}

const ORDER = {
  fail: 0,
  unknown: 1,
  partial: 1,
  warning: 2,
  accepted: 2,
  missed: 2,
  pass: 3,
  lost: 4,
  'not applicable': 4,
} as const

/** All checks so far: failed ones first, then unknown ones and warnings. */
export function checksOf(view: VerifyView): NumberedVerdict[] {
  const all = view.steps.flatMap(s => s.checks)
  return all
    .map((check, i) => ({check, i}))
    .sort((a, b) => ORDER[outcomeOf(a.check)] - ORDER[outcomeOf(b.check)] || a.i - b.i)
    .map(({check}) => check)
}
