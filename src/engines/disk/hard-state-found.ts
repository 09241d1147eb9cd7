import {type HardStateFound, UNNAMED_VOTE} from '../../base/contracts/disk-reading.ts'
import type {DecodedHardState} from './reader.ts'

/** A reader's HardState as evidence. An id of 0 that is no node's stands for no vote, as in most Raft libraries. */
export function hardStateFound({term, vote, voteId, commit, file, at, bytes}: DecodedHardState): HardStateFound {
  const found = {term, vote, commit, file, at, bytes}
  return voteId ? {...found, vote: UNNAMED_VOTE, voteId: String(voteId)} : found
}
