// Puts the losses of a step into words.
import {distinct} from '../../base/lists.ts'
import type {Loss} from '../api.ts'

const PLURALS = {record: 'records', message: 'messages', entry: 'entries'}
const POSITIONS = {record: 'offset', message: 'sequence', entry: 'index'}

/** The condition of a remedy after which a replica has less than it has acknowledged, until it has caught up. */
export const SECOND_FAILURE = 'another replica loses its data or fails before this one has caught up'
export const LOST_FSYNC = 'the disk has lost data that was fsynced'

/** The fields of a `NextStep` that state these losses. */
export function stated(all: readonly Loss[]): {loses: string; losses: Loss[]} {
  const losses = [...new Map(all.map(loss => [JSON.stringify(loss), loss])).values()]
  return {loses: sentenceOf(losses), losses}
}

function isUnbounded({kind}: Loss): boolean {
  return kind === 'tail' || kind === 'since-backup' || kind === 'unbounded'
}

/** Completes "This loses …". */
function sentenceOf(losses: readonly Loss[]): string {
  const ofRecords = losses.filter(({kind}) => kind !== 'none' && kind !== 'state')
  const ofState = losses.filter(({kind}) => kind === 'state').map(loss => wordsOf(loss))
  const kept = losses.filter(({kind}) => kind === 'none')
  const conditional = kept.filter(({unless}) => unless !== undefined)
  if (ofRecords.length === 0) {
    // "No record" is true of its own remedy only, so it is left out beside a condition.
    const promises = (conditional.length > 0 ? conditional : kept).map(loss => wordsOf(loss))
    return [listOf(promises), listOf(ofState)].filter(Boolean).join('; but it loses ') || 'nothing'
  }
  const sentence = listOf([
    ...ofRecords.map(loss => wordsOf(loss)),
    ...ofState,
    ...conditional.map(loss => wordsOf(loss, 'no other')),
  ])
  return ofRecords.some(isUnbounded) ? `${sentence}. The loss is unbounded: the files do not show its size` : sentence
}

function listOf(phrases: readonly string[]): string {
  return distinct(phrases).join('; and ')
}

function wordsOf(loss: Loss, negation = 'no'): string {
  const condition = loss.unless === undefined ? '' : `, unless ${loss.unless}`
  switch (loss.kind) {
    case 'none':
      return `${negation} ${loss.what}${condition}`
    case 'bounded':
      return `at most ${loss.atMost} ${loss.atMost === 1 ? loss.unit : PLURALS[loss.unit]} of ${loss.log}${condition}`
    case 'tail': {
      const known = loss.known ? ` (${loss.known} that the files show, and any later ones)` : ''
      return `the ${PLURALS[loss.unit]} of ${loss.log} from ${POSITIONS[loss.unit]} ${loss.from} on${known}${condition}`
    }
    case 'since-backup':
      return `${loss.what} since the backup${condition}`
    case 'state':
    case 'unbounded':
      return `${loss.what}${condition}`
  }
}
