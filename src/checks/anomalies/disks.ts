// The anomalies of the nodes' files, and of what the nodes have recovered from them.
import type {GroupName, Index, NodeId, Offset, Term} from '../../base/ids.ts'
import {count} from '../../base/plural.ts'
import type {Place} from '../evidence.ts'
import {hardStateWords, nodeWords, placeWords} from '../words.ts'
import {both, inGroup, kind} from './kind.ts'

type InLog = {
  group: GroupName
  place?: Place
}

/** `why` is what the reader of the files says. */
type Invalid = InLog & {
  why: string
}

type HardState = {
  term: Term
  vote?: NodeId
  voteId?: string | number
  commit?: Index
}

/** A node's id, or the engine's own name for it. */
type Voted = NodeId | string

type Range = {
  from: number
  to: number
}

/** Entries must survive if they were committed, or else if a quorum had stored them in the latest term. */
type Kept = InLog & {
  wasCommitted: boolean
}

/** The fields of a log that differ between its disk and its node, by their names. */
export type LogFields = Record<string, number>

/** `the log of n1 in orders/0`, and the place of the evidence. */
function inLog(what: string, {group, place}: InLog, [node]: readonly NodeId[]): string {
  return `the log of n${node}${inGroup(group)} ${what}${place ? `, at ${placeWords(place)}` : ''}`
}

const keptWords = ({wasCommitted}: Kept): string =>
  wasCommitted ? 'were committed' : 'were stored on a quorum in its latest term'

const stateWords = (state: HardState | undefined): string => (state ? hardStateWords(state) : 'no HardState')

export function fieldWords(fields: LogFields): string {
  return Object.entries(fields)
    .map(pair => pair.join(' '))
    .join(', ')
}

export const OF_DISKS = {
  'invalid-record': kind('wrong result', (facts: Invalid, nodes) => inLog(`is invalid: ${facts.why}`, facts, nodes)),
  'invalid-snapshot': kind('wrong result', (facts: Invalid, nodes) =>
    inLog(`has an invalid snapshot: ${facts.why}`, facts, nodes),
  ),
  'entry-without-term': kind('wrong result', (facts: InLog & {index: Index}, nodes) =>
    inLog(`has entry ${facts.index} with term 0`, facts, nodes),
  ),
  'gap-in-log': kind('loss', (facts: InLog & Range, nodes) =>
    inLog(`has a gap from index ${facts.from} to ${facts.to}`, facts, nodes),
  ),
  'broken-chain': kind('loss', (facts: Invalid, nodes) => inLog(`has a gap: ${facts.why}`, facts, nodes)),
  'entry-terms-decrease': kind('wrong result', (facts: InLog & Range & {index: Index}, nodes) =>
    inLog(`goes back from term ${facts.from} to term ${facts.to} at index ${facts.index}`, facts, nodes),
  ),
  'wrong-entry-count': kind('wrong result', (facts: InLog & Range & {entries: number}, nodes) =>
    inLog(`has ${facts.entries} entries from index ${facts.from} to ${facts.to}`, facts, nodes),
  ),
  'no-hard-state': kind('loss', (facts: InLog & {entries: number}, nodes) =>
    inLog(`has ${facts.entries} entries and no HardState`, facts, nodes),
  ),
  'hard-state-conflict': kind('wrong result', (facts: InLog & {hardState: HardState; log: LogFields}, nodes) =>
    inLog(`has ${hardStateWords(facts.hardState)}, which conflicts with ${fieldWords(facts.log)}`, facts, nodes),
  ),
  'stored-two-votes': kind('wrong result', (facts: InLog & {term: Term; votes: [Voted, Voted]}, nodes) =>
    inLog(`has votes for ${facts.votes[0]} and for ${facts.votes[1]} in term ${facts.term}`, facts, nodes),
  ),
  'stored-vote-lost': kind('loss', (facts: InLog & {term: Term; vote: Voted}, nodes) =>
    inLog(`has lost the vote for ${facts.vote} in term ${facts.term}`, facts, nodes),
  ),
  'stored-term-decreased': kind('loss', (facts: InLog & Range, nodes) =>
    inLog(`stores term ${facts.to} after term ${facts.from}`, facts, nodes),
  ),
  'vote-not-stored': kind(
    'loss',
    ({group, term, vote}: InLog & {term: Term; vote: NodeId}, [node]) =>
      `n${node} has voted for n${vote} in term ${term}${inGroup(group)}, and has not stored that vote`,
  ),
  'logs-differ': kind(
    'divergence',
    ({group, index, terms}: InLog & {index: Index; terms: Array<Term | undefined>}, nodes) =>
      `the logs of ${both(nodes)}${inGroup(group)} differ at index ${index}, which has ${terms[0] === terms[1] ? `term ${terms[0]} and different contents` : `the terms ${terms.join(' and ')}`}`,
  ),
  'snapshots-differ': kind(
    'divergence',
    ({group, index, hashes}: InLog & {index: Index; hashes: string[]}, nodes) =>
      `the snapshots of ${both(nodes)}${inGroup(group)} differ at index ${index}: ${hashes.map(hash => `${hash.slice(0, 12)}…`).join(', ')}`,
  ),
  'commit-without-quorum': kind(
    'loss',
    (facts: InLog & {index: Index; term: Term; entryTerm?: Term; holders: NodeId[]; voters: NodeId[]}, [node]) => {
      const {group, index, term, entryTerm, holders, voters} = facts
      const has =
        holders.length === 0 ? 'none has' : `only ${nodeWords(holders)} ${holders.length > 1 ? 'have' : 'has'}`
      const entry = `entry ${index}${entryTerm === undefined ? '' : ` of term ${entryTerm}`}`
      return `n${node} has reported commit ${index} in term ${term}${inGroup(group)}, but of ${nodeWords(voters)} ${has} ${entry}`
    },
  ),
  'write-without-quorum': kind(
    'loss',
    ({group, value, offset, holders}: InLog & {value?: string; offset?: Offset; holders: NodeId[]}) =>
      `${value} was acknowledged at ${group} offset ${offset}, and is ${holders.length === 0 ? 'on no disk' : `only on the disk of ${nodeWords(holders)}`}`,
  ),

  // Between two copies of one disk.
  'log-deleted': kind('loss', (facts: InLog & {records: number}, nodes) =>
    inLog(`is missing, with its ${count(facts.records, 'record')}`, facts, nodes),
  ),
  'hard-state-rolled-back': kind('loss', (facts: InLog & {before: HardState; after?: HardState}, nodes) =>
    inLog(`had ${hardStateWords(facts.before)}, and now has ${stateWords(facts.after)}`, facts, nodes),
  ),
  'entries-missing': kind('loss', (facts: Kept & Range, nodes) =>
    inLog(`has lost the entries ${facts.from} to ${facts.to}, which ${keptWords(facts)}`, facts, nodes),
  ),
  'entry-replaced': kind('loss', (facts: Kept & {index: Index; from?: Term; to?: Term}, nodes) => {
    const entry = `${facts.wasCommitted ? 'committed entry' : 'entry'} ${facts.index}`
    return inLog(`has changed ${entry} from term ${facts.from} to term ${facts.to}`, facts, nodes)
  }),
  'offsets-missing': kind('loss', (facts: InLog & Range, nodes) =>
    inLog(`has lost the offsets ${facts.from} to ${facts.to}, which were committed`, facts, nodes),
  ),
  'offset-replaced': kind('loss', (facts: InLog & {offset: Offset; epochs?: Array<Term | undefined>}, nodes) => {
    const how = facts.epochs ? `from leader epoch ${facts.epochs.join(' to ')}` : 'in its contents'
    return inLog(`has changed committed offset ${facts.offset} ${how}`, facts, nodes)
  }),

  // Between a disk and what its node has recovered.
  'wrong-hard-state-recovered': kind(
    'loss',
    ({group, disk, node: recovered}: InLog & {disk?: HardState; node: HardState}, [node]) =>
      `n${node} restarts with ${hardStateWords(recovered)}${inGroup(group)}, although its disk has ${stateWords(disk)}`,
  ),
  'wrong-entries-recovered': kind(
    'loss',
    ({group, disk, node: recovered}: InLog & {disk: LogFields; node: LogFields}, [node]) =>
      `n${node} restarts with another log${inGroup(group)} than its disk has (node: ${fieldWords(recovered)}; disk: ${fieldWords(disk)})`,
  ),
  'log-not-recovered': kind(
    'loss',
    ({group, disk, isRecreated}: InLog & {disk?: HardState; isRecreated: boolean}, [node]) =>
      `n${node} ${isRecreated ? 'restarts with an empty log' : 'does not open its log'}${inGroup(group)}, although its disk has one with ${stateWords(disk)}`,
  ),
  'valid-log-refused': kind(
    'loss',
    ({group, refusedAt, why}: Invalid & {refusedAt: string}, [node]) =>
      `n${node} refuses its valid log${inGroup(group)} at ${refusedAt}: ${why}`,
  ),
  'corrupt-log-opened': kind(
    'loss',
    ({group, place, entries, isRecreated}: Required<InLog> & {entries?: number; isRecreated?: boolean}, [node]) =>
      `n${node} opens its log${inGroup(group)}, which is corrupt at ${placeWords(place)}, with ${entries ?? 'its'} entries${isRecreated ? ', as a new log' : ''}`,
  ),
  'refused-at-wrong-place': kind(
    'wrong result',
    ({group, place, refusedAt}: Required<InLog> & {refusedAt: string}, [node]) =>
      `n${node} refuses its log${inGroup(group)} at ${refusedAt}, although it is corrupt at ${placeWords(place)}`,
  ),
}
