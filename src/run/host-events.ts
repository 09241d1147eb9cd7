import {isDeepStrictEqual} from 'node:util'
import {crashOf, type Judgement, unknown, worstLoss, worstOfStep} from '../checks/verdict.ts'
import type {StepReport} from '../lab/results.ts'
import type {HostLine} from '../lab/run-events.ts'
import {verdictsOf} from '../report/report.ts'

type Finding = {title: string; judgement: Judgement; number?: string}

/** Collects the events of a suite host. */
export class HostEvents {
  lab: Extract<HostLine, {say: 'lab'}> | undefined
  cluster: Extract<HostLine, {say: 'cluster'}> | undefined
  end: Extract<HostLine, {say: 'end'}> | undefined
  search: Extract<HostLine, {say: 'search'}> | undefined
  clock: Extract<HostLine, {say: 'clock'}> | undefined
  readonly steps: StepReport[] = []
  #openedMs = 0
  #open: StepReport | undefined

  take(line: HostLine): void {
    if (line.say === 'lab') this.lab = line
    else if (line.say === 'cluster') this.cluster = line
    else if (line.say === 'settings')
      this.cluster &&= {say: 'cluster', cluster: {...this.cluster.cluster, ...line.given}}
    else if (line.say === 'search') this.search = line
    else if (line.say === 'clock') this.clock = line
    else if (line.say === 'end') this.end = line
    else if (line.say === 'step') {
      const {number, title, atMs} = line
      this.#openedMs = performance.now()
      this.#open = {number, title, result: 'unknown', atMs, tookMs: 0, note: '', checks: []}
    } else if (line.say === 'verdict') this.#open?.checks.push(line.verdict)
    else if (line.say === 'stepDone') {
      this.steps.push(line.step)
      this.#open = undefined
    }
  }

  /**
   * Takes and returns the events that a host did not send because it ended early: its pending findings, an unknown
   * verdict for `error`, and the end of its open step.
   */
  close(error?: {code: string}): HostLine[] {
    const findings = [...this.#pending(), ...(error ? [notFinished(error.code)] : [])]
    const lines: HostLine[] = []
    const add = (line: HostLine): void => {
      this.take(line)
      lines.push(line)
    }
    if (!this.#open && findings.length > 0)
      add({say: 'step', number: this.steps.length + 1, title: 'the run ended early'})
    const step = this.#open
    if (!step) return lines
    const taken = [...step.checks, ...findings].map(({number}) => Number(number?.split('.')[1] ?? 0))
    let last = Math.max(0, ...taken)
    for (const {title, judgement, ...shown} of findings) {
      const number = shown.number ?? `${step.number}.${++last}`
      add({
        say: 'verdict',
        step: step.number,
        verdict: {check: 'lab-assertion', title, again: '', ...judgement, number},
      })
    }
    const result = worstOfStep(step.checks, {endedEarly: true})
    const tookMs = Math.round(performance.now() - this.#openedMs)
    add({say: 'stepDone', step: {...step, result, tookMs, loss: worstLoss(step.checks)}})
    return lines
  }

  /** A finding may have become a verdict since the search last listed it. */
  #pending(): Finding[] {
    if (this.end && !this.end.interrupted && !this.end.error) return []
    const verdicts = [...verdictsOf(this), ...(this.#open?.checks ?? [])]
    const isReported = ({title, judgement}: Finding): boolean =>
      verdicts.some(
        v =>
          v.title === title &&
          v.result === judgement.result &&
          v.seen === judgement.seen &&
          isDeepStrictEqual(crashOf(v)?.selector, crashOf(judgement)?.selector),
      )
    return (this.search?.pending ?? []).filter(finding => !isReported(finding))
  }
}

function notFinished(errorCode: string): Finding {
  const title = 'the lab runs to its end'
  const judgement = unknown({
    reason: 'error',
    expected: title,
    seen: 'the test process ended early',
    because: 'its remaining checks did not run',
  })
  return {title, judgement: {...judgement, errorCode}}
}
