// The term and the vote, which both stores keep in a bucket of a bolt file.
import type {Pair} from '../disk/bolt.ts'
import {readBucket} from './bolt-file.ts'
import {CANNOT_TELL, type StableState} from './store.ts'

export function readStableState(file: string, bucket: string, byteOrder: 'BE' | 'LE'): StableState {
  const {pairs, damage} = readBucket(file, bucket)
  const [current, voteTerm, candidate] = ['CurrentTerm', 'LastVoteTerm', 'LastVoteCand'].map(key => pairs.get(key))
  const placeOf = ({at, value}: Pair): {file: string; at: number; bytes: number} => ({file, at, bytes: value.length})
  const corrupt = (pair: Pair, why: string): StableState => ({
    damage: damage ?? {...placeOf(pair), problem: 'corrupt', why, nextStart: CANNOT_TELL},
  })
  const malformed = [current, voteTerm].find(pair => pair && pair.value.length !== 8)
  if (malformed) return corrupt(malformed, `${malformed.key} is not a number`)
  // The library stores the current term, the term of its vote and the candidate in this order.
  if (candidate && !voteTerm) return corrupt(candidate, 'there is a LastVoteCand, but no LastVoteTerm')
  const [term, votedIn] = [current, voteTerm].map(pair => Number(pair?.value[`readBigUInt64${byteOrder}`]() ?? 0))
  const vote = votedIn === term && candidate?.value.length ? `${candidate.value}` : null
  const hardState = current && {...placeOf(current), term, vote}
  if (!voteTerm || votedIn <= term) return {hardState, damage}
  return {hardState, ...corrupt(voteTerm, `the last vote is of term ${votedIn}, but the current term is ${term}`)}
}
