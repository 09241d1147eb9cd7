// Tells the user which files the requests went through. A log that is missing there was bypassed, and so not tested.
import {partitionPoint, some} from '../../../../base/lists.ts'
import {formatCount} from '../../../../base/units.ts'
import {isWrite} from '../../../../disk/power-loss/states/step.ts'
import {siteOf} from '../../../../disk/tracer/sites.ts'
import {NODE} from '../directory/command-timeline.ts'
import type {AdapterTimeline} from './adapter-timeline.ts'

const FILES_MAX = 6

export class WrittenFiles {
  readonly #scripts = new Set<string>()
  /** For each file pattern, the number of acknowledged requests during which it was written. */
  readonly #requests = new Map<string, number>()
  #total = 0

  /** Undefined: no script has been traced. */
  get note(): string | undefined {
    const files = [...this.#requests].sort(([, a], [, b]) => b - a)
    if (files.length === 0) return undefined
    const words = files.map(([file, requests]) => `${file} (${formatCount(requests)})`)
    return `Requests that wrote to each file, out of ${formatCount(this.#total)}: ${some(words, FILES_MAX)}.`
  }

  /** Each script counts once, however many workers trace it. */
  add(run: AdapterTimeline): void {
    if (this.#scripts.has(run.script)) return
    this.#scripts.add(run.script)
    const acknowledgements = run.acknowledgements()
    const lastRequests = new Map<string, number>()
    this.#total += acknowledgements.length
    for (const {operation} of run.ownSteps(NODE).filter(isWrite)) {
      const {file} = siteOf(operation)
      const request = partitionPoint(acknowledgements, ({atMs}) => atMs < operation.endedMs)
      if (request === acknowledgements.length || lastRequests.get(file) === request) continue
      lastRequests.set(file, request)
      this.#requests.set(file, (this.#requests.get(file) ?? 0) + 1)
    }
  }
}
