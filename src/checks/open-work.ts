// Says which required work is open, and why.

import type {OpenItem, WorkKind} from '../base/contracts/work.ts'
import {distinct, groupedBy, some} from '../base/lists.ts'
import {count} from '../base/plural.ts'
import {totalOf} from './conclusion.ts'

const NOUNS: Record<WorkKind, string> = {
  check: 'check',
  claim: 'claim',
  suite: 'suite',
  run: 'run',
  trace: 'trace',
  state: 'crash',
  error: 'injected error',
  event: 'event',
  fault: 'fault',
  comparison: 'comparison',
  difference: 'difference',
}
const PLURALS: Partial<Record<WorkKind, string>> = {state: 'crashes'}

/** For a last line: `212 crashes and 5 events (out of time); 1 event (not reached)`. */
export function openWords(open: readonly OpenItem[]): string {
  return [...groupedBy(open, item => item.reason).values()]
    .map(ofReason => {
      const kinds = [...groupedBy(ofReason, item => item.kind).values()].flatMap(namesOrCount)
      const listed = kinds.length > 1 ? `${kinds.slice(0, -1).join(', ')} and ${kinds.at(-1)}` : kinds[0]
      return `${listed} (${ofReason[0].reason})`
    })
    .join('; ')
}

/** A run has few claims, so each is named. */
function namesOrCount(ofKind: readonly OpenItem[]): string[] {
  const [{kind}] = ofKind
  if (kind === 'claim') return distinct(ofKind.map(({name}) => name))
  return [count(totalOf(ofKind), NOUNS[kind], PLURALS[kind])]
}

/** One line for each kind and reason, with the names and the first detail. */
export function openLines(open: readonly OpenItem[]): string[] {
  return [...groupedBy(open, item => `${item.kind} ${item.reason}`).values()].map(all => {
    const detail = all.find(item => item.detail !== undefined)?.detail
    return [openWords(all), some([...new Set(all.map(item => item.name))]), detail].filter(Boolean).join(': ')
  })
}
