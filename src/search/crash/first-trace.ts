// Makes the first trace of a search, and reports whether the program can be traced at all.

import type {CrashSelector} from '../../base/contracts/crash-search.ts'
import {ChronikError} from '../../base/errors.ts'
import {realMs} from '../../base/io/node/real-time.ts'
import {count} from '../../base/plural.ts'
import {notApplicable, pass, unknown} from '../../checks/verdict.ts'
import {nameOfSite} from '../../disk/power-loss/states/power-loss.ts'
import type {SearchHost} from './host.ts'
import {lacksOperationOf} from './plan/regression.ts'
import {firstScriptFor} from './plan/selected-sites.ts'
import {FailedByItself, type Subject, Untraceable} from './subject.ts'
import type {Timeline} from './trace/timeline.ts'

export interface FirstTrace {
  subject: Subject
  timeline: Timeline
  tookMs: number
}

const TRACED = 'every file operation is traced'
const WORKS = 'a run without faults succeeds'
/** The time that the run's limit is extended by for one trace. */
export const TRACE_MS = 300_000

/** Returns undefined if the program cannot be traced. A verdict then says why. */
export async function traceFirst(
  newSubject: () => Promise<Subject>,
  host: SearchHost,
  script?: string,
): Promise<FirstTrace | undefined> {
  host.emit({say: 'extend', ms: TRACE_MS})
  const beganMs = realMs()
  try {
    const subject = await newSubject()
    const timeline = await subject.trace(script)
    const tookMs = realMs() - beganMs
    reportTrace(timeline, host)
    return {subject, timeline, tookMs}
  } catch (error) {
    reportUntraceable(error, host)
    return undefined
  }
}

/**
 * Returns a trace of the script that the selector needs. Background work can be missing from one trace by chance, which
 * must not pass for a fix, so a regression test that lacks its operation gets a second trace.
 */
export async function traceFor(
  first: FirstTrace,
  selector: CrashSelector | undefined,
  notes: string[],
): Promise<Timeline> {
  const script = firstScriptFor(selector)
  const timeline = first.timeline.script === script ? first.timeline : await first.subject.trace(script)
  if (!selector || !lacksOperationOf(timeline, selector)) return timeline
  const second = await first.subject.trace(script)
  if (lacksOperationOf(second, selector)) notes.push(`Two traces had no ${selector.call} of ${selector.file}.`)
  return second
}

function reportTrace(timeline: Timeline, {judged, note}: SearchHost): void {
  const steps = [...timeline.disks.values()].flatMap(disk => disk.steps)
  const used = new Set(steps.map(step => timeline.phaseOf(step)))
  const phases = new Set(timeline.phases.map(({name}) => name).filter(name => used.has(name)))
  const seen = `${count(steps.length, 'file operation')} at ${count(new Set(steps.map(nameOfSite)).size, 'site')}`
  judged(TRACED, pass({expected: 'the trace rebuilds each disk', seen, occasions: timeline.disks.size}))
  note(`${seen}: ${[...phases].join(', ')}`)
}

/** Any other error is thrown again. */
function reportUntraceable(error: unknown, {judged}: SearchHost): void {
  if (error instanceof ChronikError && error.code === 'CHRONIK_NOT_APPLICABLE') {
    judged(TRACED, notApplicable(error.message))
  } else if (error instanceof Untraceable) {
    const judgement = unknown({
      reason: 'error',
      expected: 'a complete trace',
      seen: error.message,
      because: 'no crash state was tried',
    })
    judged(error instanceof FailedByItself ? WORKS : TRACED, judgement)
  } else throw error
}
