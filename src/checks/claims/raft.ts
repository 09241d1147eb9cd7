// The claim that Raft's rules hold: on the disks if chronik can read each write, and otherwise in the nodes' reports.
import {unmetNeed} from '../../base/contracts/capabilities.ts'
import {countWithCommas} from '../../base/plural.ts'
import {formatCount} from '../../base/units.ts'
import {examinedIn, occasionsOf} from '../raft/examined.ts'
import type {RunEvidence, Showing} from './evidence.ts'

const NO_ENTRIES =
  'no traced write has added an entry; the `disk` function may return none, or the program may write its log through a mapping'
const UNREAD = "no write during a fault could be read; the traced operations may not explain the nodes' files"

export function followsRaftRules(run: RunEvidence): Showing {
  const {about, evidence} = run
  const unmet = unmetNeed(about.lacks, ['raft-state', 'peers'])
  if (unmet) return {lacked: unmet.reason}
  if (unmetNeed(about.lacks, ['disk-entries'])) return inReports(run)
  const hasFault = (fromMs: number, toMs: number): boolean =>
    evidence.faults.some(({atMs, landed}) => landed && fromMs <= atMs && atMs <= toMs)
  // The rules do not apply to a period with faults such as a power loss, whose recording is discarded.
  const recordings = evidence.recordings.filter(({isDiscarded}) => !isDiscarded)
  if (recordings.some(({fromMs, toMs}) => hasFault(fromMs, toMs))) return onDisks(run)
  const isUnread = recordings.some(({toMs, unreadMs}) => unreadMs > 0 && hasFault(toMs, toMs + unreadMs))
  return isUnread ? {obstacle: UNREAD} : inReports(run)
}

function onDisks({evidence, leaderChanges}: RunEvidence): Showing {
  const examined = examinedIn(evidence)
  const {acknowledgements, appends, commits, elections, truncations, votes} = examined
  if (appends === 0) return {obstacle: NO_ENTRIES}
  const counts = `${countWithCommas(votes, 'vote')}, ${countWithCommas(commits, 'commit')} and ${countWithCommas(truncations, 'truncation')}`
  const changes = leaderChanges
    ? `${formatCount(leaderChanges.read)} of ${countWithCommas(leaderChanges.seen, 'leader change')}`
    : countWithCommas(elections, 'leader change')
  const gaps = [
    elections > 0 && votes === 0 && 'no stored vote names a node, so votes were not checked',
    acknowledgements === 0 && 'no written value was found in an entry, so acknowledgements were not checked',
  ]
  return {occasions: occasionsOf(examined), text: [`${counts}, in ${changes}`, ...gaps].filter(Boolean).join('; ')}
}

function inReports({evidence: {changes}}: RunEvidence): Showing {
  const leaders = changes.filter(({role}) => role === 'leader')
  const elections = new Set(leaders.map(({group, term}) => `${group} ${term}`)).size
  if (elections === 0) return {missing: 'no node has reported that it leads'}
  const states = countWithCommas(changes.length, 'reported state')
  return {
    occasions: changes.length,
    text: `${countWithCommas(elections, 'election')} in ${states}; writes were not read`,
  }
}
