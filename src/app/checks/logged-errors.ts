import type {Judgement} from '../../checks/verdict.ts'
import {SHOWN_MAX} from './input-history.ts'

/** Adds the service's own error lines to the first failure of a step, unless it quotes them already. */
export function withLoggedErrors(
  judgements: readonly Judgement[],
  errors: ReadonlyArray<{instance: number; text: string}>,
): Judgement[] {
  const failure = judgements.find(({result}) => result === 'fail')
  const lines = failure?.lines ?? []
  const logged = errors
    .filter(({text}) => !lines.some(line => line.text === text))
    .slice(0, SHOWN_MAX)
    .map(({instance, text}) => ({label: 'log', text: `instance ${instance}: ${text}`}))
  return judgements.map(one => (one === failure ? {...one, lines: [...lines, ...logged]} : one))
}
