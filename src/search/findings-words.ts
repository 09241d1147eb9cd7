import {count} from '../base/plural.ts'

/** For the progress of a search: `1 finding, 2 suspected`. A suspected failure is not confirmed or diagnosed yet. */
export function findingsWords(findings: number, suspects: number): string {
  return `${count(findings, 'finding')}${suspects > 0 ? `, ${suspects} suspected` : ''}`
}
