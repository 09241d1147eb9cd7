// Tells how a broken rule came about, and which write it has lost.
import type {RaftStory, StoryEvent, StoryLogs} from '../../base/contracts/raft-story.ts'
import type {Index} from '../../base/ids.ts'
import {
  earlierVoteFor,
  eventsOfElection,
  eventsOfEntry,
  firstLeaderWithout,
  leaderEvent,
  type RankedEvent,
} from './events.ts'
import type {RaftHistory} from './history.ts'
import type {EntryId} from './recording.ts'
import type {Commit} from './rules/commits.ts'
import {clipped, holds, lastEntryOf} from './stored-log.ts'
import type {Violation} from './violation.ts'

/** The lab adds faults and the nodes' output, up to ten lines. */
const EVENTS_MAX = 7
/** The logs are shown from so many entries before the one in question. */
const ENTRIES_BEFORE = 6
const JUST_BEFORE_MS = 0.001

interface Account {
  /** The violation that the story is about. It is of the rule that was broken first. */
  violation: Violation
  /** The commit that it has undone. Absent: no harm shows in the recording. */
  lost?: Commit
  story: RaftStory
}

/** Many violations do no harm. If one of the first broken rule has lost a committed entry, the story is about that. */
export function accountOf(history: RaftHistory, commits: readonly Commit[], violations: readonly Violation[]): Account {
  const [first] = violations
  const ofRule = violations.filter(({rule}) => rule === first.rule)
  const losses = lostCommits(history, commits)
  // A write to a key says the most to a reader.
  const rank = ({acknowledgement}: Commit): number => (acknowledgement?.call ? 0 : acknowledgement ? 1 : 2)
  for (const lost of losses.toSorted((a, b) => rank(a) - rank(b))) {
    const violation = ofRule.find(one => isCauseOf(history, one, lost.entry))
    if (violation) return {violation, lost, story: storyOf(history, commits, violation, lost.entry)}
  }
  return {violation: first, story: storyOf(history, commits, first, first.entry)}
}

/** Those whose entries a majority has replaced or lacks at the end, although a later term has begun there. */
function lostCommits({majority, replicas}: RaftHistory, commits: readonly Commit[]): Commit[] {
  const isGoneFrom = (entry: EntryId, {states}: RaftHistory['replicas'][number]): boolean => {
    const last = states.findLast(state => holds(state, entry) !== undefined)
    return last !== undefined && !holds(last, entry) && (lastEntryOf(last)?.term ?? 0) > entry.term
  }
  return commits.filter(({entry}) => replicas.filter(replica => isGoneFrom(entry, replica)).length >= majority)
}

function isCauseOf(history: RaftHistory, {change, entry, rule, term}: Violation, lost: EntryId): boolean {
  if (!entry) return term === lost.term || term === firstLeaderWithout(history, lost)
  if (rule === 'truncate-at-conflict' || rule === 'leader-append-only')
    return change !== undefined && holds(change.before, lost) === true && holds(change, lost) === false
  return entry.index === lost.index && entry.term === lost.term
}

function storyOf(history: RaftHistory, commits: readonly Commit[], violation: Violation, entry?: EntryId): RaftStory {
  const {atMs, change, node, rule, source, term, text} = violation
  const related = [
    ...(violation.entry ? [] : eventsOfElection(history, term)),
    ...(entry ? eventsOfEntry(history, entry, commits) : []),
    ...(rule === 'majority-of-votes' ? earlierVoteFor(history, node, term) : []),
    ...(rule === 'commit-in-own-term' ? leaderEvent(history, term) : []),
  ]
  const events = shortened([{atMs, node, source, text, breaks: rule, isEssential: true}, ...related], atMs)
  const index = entry?.index ?? lastEntryOf(history.stateAt(node, atMs))?.index
  const moments = [
    {atMs: change ? atMs - JUST_BEFORE_MS : atMs, caption: change ? 'before that write' : 'at that moment'},
    {atMs: (events.at(-1) as StoryEvent).atMs, caption: 'after the last event'},
  ]
  return {
    group: history.recording.group,
    broken: {rule, node, term, atMs, stack: change?.write.stack},
    entry,
    events,
    logs: index === undefined ? [] : moments.map(moment => logsAt(history, moment, index)),
  }
}

/** One write is one event. Of those that are not essential, the nearest to the violation are kept. */
function shortened(events: readonly RankedEvent[], violationMs: number): StoryEvent[] {
  const distance = ({atMs, isEssential}: RankedEvent): number => (isEssential ? -1 : Math.abs(atMs - violationMs))
  const distinct = events.filter(
    (event, at) => events.findIndex(({atMs, node}) => atMs === event.atMs && node === event.node) === at,
  )
  const kept = distinct.toSorted((a, b) => distance(a) - distance(b)).slice(0, EVENTS_MAX)
  return distinct
    .filter(event => kept.includes(event))
    .sort((a, b) => a.atMs - b.atMs)
    .map(({isEssential: _, ...event}) => event)
}

export function logsAt(history: RaftHistory, moment: Pick<StoryLogs, 'atMs' | 'caption'>, index: Index): StoryLogs {
  const states = history.replicas.map(({node}) => history.stateAt(node, moment.atMs))
  const from = Math.max(1, Math.min(index, ...states.map(({runs}) => runs.at(-1)?.to ?? index)) - ENTRIES_BEFORE)
  const replicas = states.map(({node, runs, snapshot, term}) => {
    const [elected] = leaderEvent(history, term)
    const isLeader = history.leaderOf(term) === node && (elected?.atMs ?? 0) <= moment.atMs
    const isCompacted = snapshot >= from && (runs[0]?.from ?? Infinity) > from
    return {node, term, isLeader, runs: clipped(runs, from, Infinity), ...(isCompacted && {snapshot})}
  })
  return {...moment, from, replicas}
}
