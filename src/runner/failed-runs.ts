import type {PromiseName} from '../judge/promise/names.ts'
import type {Report} from '../report/report.ts'
import {listRuns} from './runs.ts'

/** A run that has to be done again as it was. */
export interface Again {
  /** The suite or file, as it was typed. */
  typed: string
  seed: string
  plant?: string
  powerLoss?: true
  promise?: PromiseName
  nodes?: number
  controllers?: number
  suiteFlags?: {acks?: '1'; incidents?: string; to?: string}
  /** The flags that chose and configured its engine. */
  engineFlags?: {engine?: string; binary?: string; 'kafka-home'?: string; set?: string[]; config?: string}
}

/**
 * Of every suite and engine its newest stored run, where that did not pass. Runs on clusters of somebody's own, and of
 * programs on trial, are left out.
 */
export function failedRuns(root?: string): Again[] {
  const seen = new Set<string>()
  const found: Again[] = []
  for (const {report} of listRuns(root)) {
    const after = (words: string): string | undefined => report && wordsAfter(words, report.again)[0]
    const [typed, engine] = [after('^chronik verify'), after(' --engine')]
    const key = `${typed} ${engine}`
    if (!report || typed === undefined || seen.has(key) || report.cluster?.program) continue
    seen.add(key)
    if ((report.result === 'pass' && !report.interrupted) || report.cluster?.scratch === false) continue
    found.push({typed, ...setupOf(report)})
  }
  return found
}

/** The seed, cluster and engine of a stored run. */
export function setupOf(report: Report): Omit<Again, 'typed'> {
  const after = (words: string): string | undefined => wordsAfter(words, report.again)[0]
  const set = wordsAfter(' --set', report.again)
  const engineFlags = {
    engine: after(' --engine'),
    binary: after(' --binary'),
    'kafka-home': after(' --kafka-home'),
    set,
    config: after(' --config'),
  }
  const suiteFlags = {
    acks: after(' --acks') === '1' ? ('1' as const) : undefined,
    incidents: after(' --incidents'),
    to: after(' --to'),
  }
  return {
    seed: report.seed,
    ...(Object.values(suiteFlags).some(Boolean) ? {suiteFlags} : {}),
    ...(engineFlags.engine || set.length > 0 ? {engineFlags} : {}),
    ...(report.plant ? {plant: report.plant} : {}),
    ...(report.powerLoss ? {powerLoss: true} : {}),
    ...(report.promise ? {promise: report.promise} : {}),
    ...(report.cluster
      ? {nodes: report.cluster.nodes - (report.cluster.controllers ?? 0), controllers: report.cluster.controllers}
      : {}),
  }
}

/** The words that follow `pattern` in a command, without their quotes. */
function wordsAfter(pattern: string, command: string): string[] {
  const matches = command.matchAll(new RegExp(String.raw`${pattern} ('(?:[^']|'\\'')*'|\S+)`, 'g'))
  return [...matches].map(([, word]) => (word.startsWith("'") ? word.slice(1, -1).replaceAll("'\\''", "'") : word))
}
