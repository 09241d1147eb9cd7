import type {Judgement} from '../../src/checks/verdict.ts'

/** All the words of a verdict, for a snapshot. */
export function textOf({title, expected, seen, because, lines}: Judgement & {title?: string}): string {
  const parts = Object.entries({title, expected, seen, because}).map(([label, text]) => ({label, text}))
  return [...parts.filter(({text}) => text), ...lines].map(({label, text}) => `${label.padEnd(8)} ${text}`).join('\n')
}

/** The data of a failure, for a snapshot: what decides about it, without any sentence. */
export function anomaliesOf({anomalies = []}: Judgement): string[] {
  return anomalies.map(({kind, harm, nodes, facts}) => `${kind} (${harm}) of [${nodes}]: ${JSON.stringify(facts)}`)
}
