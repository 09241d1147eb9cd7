// Completes the story of a failure, and turns it into the lines of its verdict.

import type {RaftStory, StoryEvent} from '../../../base/contracts/raft-story.ts'
import type {CallStack} from '../../../base/contracts/source-lines.ts'
import type {NodeId} from '../../../base/ids.ts'
import {labelled, type Verdict, type VerdictLine} from '../../../checks/verdict.ts'
import {excerptOf} from '../../../disk/source-lines/excerpt.ts'
import {frameText} from '../../../disk/source-lines/frame-text.ts'
import {linesOf} from '../../../disk/source-lines/lookup.ts'
import type {Timeline} from '../timeline.ts'
import {leaderAt} from './leader-at.ts'
import {type RequestStory, type Sources, storyOfRequests} from './of-requests.ts'
import {outputFor} from './output.ts'

const LINES_MAX = 10
const FAULTS_MAX = 2
const OUTPUT_LINES_MAX = 3
/** The decision is often made some calls above the function that writes. */
const FRAMES_MAX = 5

export interface StorySources extends Sources {
  timeline: Pick<Timeline, 'faultsFor'>
  /** Absent: the story has no output of the nodes. */
  output?: {logFiles: ReadonlyMap<NodeId, string>; timeOf(wallMs: number): number}
  stackOf?(id: string): CallStack | undefined
  /** What the user can add to get more evidence. */
  hint?: string
}

export type Explanation = Pick<Verdict, 'lines' | 'story'>

export function explanationOf(verdict: Verdict, sources: StorySources): Explanation {
  const {
    decisiveMs,
    logsAreRight,
    story: told,
  }: RequestStory = verdict.story
    ? {story: verdict.story, decisiveMs: verdict.story.broken?.atMs ?? sources.nowMs}
    : storyOfRequests(verdict, sources)
  const stack = told.broken?.stack === undefined ? undefined : sources.stackOf?.(told.broken.stack)
  const story = {...told, events: withContext(told.events, decisiveMs, sources), code: stack && codeOf(stack)}
  // Many requests are refused under rapid faults, so the commonest error explains only a cluster that has stalled.
  const isOfSafety = story.broken !== undefined || story.events.some(({source}) => source === 'client')
  const own = verdict.lines.filter(({context, label}) => !(isOfSafety && context && label === 'error'))
  const lines = [
    ...labelled('story', story.events.map(eventLine)),
    ...labelled('code', codeLines(story)),
    ...labelled('hint', story.broken || sources.hint === undefined ? [] : [sources.hint]),
  ]
  const cause = labelled('cause', logsAreRight === undefined ? [] : [logsAreRight])
  return {
    story,
    lines: [
      ...cause,
      ...leaderLines(verdict, sources),
      ...own,
      ...lines.map((line): VerdictLine => ({...line, context: true})),
    ],
  }
}

/** What clients see rarely shows a node, so the leader at that time is where to begin. */
function leaderLines({anomalies: [first] = [], nodes}: Verdict, {evidence}: StorySources): VerdictLine[] {
  if (nodes.length > 0 || first?.atMs === undefined || first.harm === 'timeout') return []
  const leader = leaderAt(evidence, first.facts.group, first.atMs)
  if (!leader) return []
  const term = leader.term === undefined ? '' : `, in term ${leader.term}`
  return [{label: 'leader', text: `n${leader.node} was the newest leader at that time${term}`, context: true}]
}

/** Fills the lines that are left with faults, and then with the nodes' output. */
function withContext(
  events: readonly StoryEvent[],
  decisiveMs: number,
  {output, timeline}: StorySources,
): StoryEvent[] {
  const faults = timeline.faultsFor(events, decisiveMs).slice(0, FAULTS_MAX)
  const printed = output ? outputFor(events, decisiveMs, output.logFiles, output.timeOf) : []
  const all = [...events, ...faults, ...printed.slice(0, OUTPUT_LINES_MAX)]
  return all.slice(0, LINES_MAX).sort((a, b) => a.atMs - b.atMs)
}

function codeOf(stack: CallStack): RaftStory['code'] {
  const {advice, frames: all} = linesOf(stack)
  const frames = all.slice(0, FRAMES_MAX)
  return {frames, advice, excerpts: frames.flatMap(frame => excerptOf(frame) ?? [])}
}

function eventLine({atMs, breaks, source, text}: StoryEvent): string {
  return `${(atMs / 1_000).toFixed(3)} s  ${source === 'fault' ? 'fault: ' : ''}${text}${breaks ? '   <- breaks the rule' : ''}`
}

function codeLines({code}: RaftStory): string[] {
  const frames = code?.frames.map((frame, at) => `${at === 0 ? 'written at' : 'from'} ${frameText(frame)}`) ?? []
  return code?.advice === undefined ? frames : [...frames, code.advice]
}
