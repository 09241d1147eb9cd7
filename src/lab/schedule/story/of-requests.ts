// The story of a failure that no broken rule explains: the requests that show it, and what the nodes believed then.
import type {DescribedAnomaly} from '../../../base/contracts/anomaly.ts'
import type {RaftStory, StoryEvent} from '../../../base/contracts/raft-story.ts'
import {reportedIndexes} from '../../../base/contracts/reported-indexes.ts'
import type {GroupName, NodeId} from '../../../base/ids.ts'
import {groupedBy} from '../../../base/lists.ts'
import type {Evidence, Operation, PushedChange} from '../../../checks/evidence.ts'
import {RaftHistory} from '../../../checks/raft/history.ts'
import type {EntryId} from '../../../checks/raft/recording.ts'
import type {Replica} from '../../../checks/raft/replica-states.ts'
import {entryAt, holds} from '../../../checks/raft/stored-log.ts'
import {logsAt} from '../../../checks/raft/story.ts'
import {entryWords} from '../../../checks/raft/violation.ts'
import type {Verdict} from '../../../checks/verdict.ts'
import {nodeWords, valueWords} from '../../../checks/words.ts'
import type {Leadership} from '../leader-watch.ts'

const REQUESTS_MAX = 3
/** A write is decided by the next few leaders, even if its loss is seen much later. */
const LEADERS_MAX = 4

interface Request extends StoryEvent {
  sentAtMs: number
  call?: number
  operation?: number
}

export interface Sources {
  group: GroupName
  evidence: Evidence
  /** They are used if the nodes do not report their roles. */
  leaderships?: readonly Leadership[]
  /** The time of an anomaly whose evidence has none. */
  nowMs: number
}

export interface RequestStory {
  story: RaftStory
  /** The moment that the story leads to. */
  decisiveMs: number
  /** Present if the disks show that the write in question was never lost. */
  logsAreRight?: string
}

/** Without a cited request, it tells of the leaders at the time of the first anomaly. */
export function storyOfRequests(
  verdict: Pick<Verdict, 'anomalies' | 'calls' | 'cites'>,
  sources: Sources,
): RequestStory {
  const {evidence, leaderships = [], nowMs} = sources
  const [anomaly] = verdict.anomalies ?? []
  const hasReports = evidence.changes.some(change => change.group === anomaly?.facts.group)
  const group = hasReports ? String(anomaly.facts.group) : sources.group
  const reports = evidence.changes.filter(change => change.group === group)
  const requests = citedRequests(verdict, evidence)
  const last = requests.at(-1)
  const decisiveMs = last?.atMs ?? anomaly?.atMs ?? nowMs
  const seen = leaderships.length > 0 ? leaderships : claimedLeaders(evidence, anomaly?.facts.group)
  const all = reports.length > 0 ? reportedLeaders(reports) : seen.map(leaderEvent)
  const leaders = last ? leadersAround(all, requests) : leadersAt(all, decisiveMs)
  const told = requests.map(({atMs, node, source, text}) => ({atMs, node, source, text}))
  const events = [...leaders, ...told, ...(last ? beliefAt(last, reports) : momentOf(anomaly))].sort(
    (a, b) => a.atMs - b.atMs,
  )
  const {logsAreRight, ...stored} = (last && storedWrite(requests, last, evidence)) ?? {logs: []}
  return {story: {group, events, ...stored}, decisiveMs, logsAreRight}
}

/** The time of a timeout is that of the beginning of its wait. */
function momentOf(anomaly: DescribedAnomaly | undefined): StoryEvent[] {
  if (anomaly?.atMs === undefined) return []
  const {atMs, harm, nodes} = anomaly
  return [
    {atMs, node: nodes.at(-1), source: 'state', text: harm === 'timeout' ? 'the wait begins' : 'the failure happens'},
  ]
}

/** For nodes that report no terms: each change of the leader that they claim, or that they name for the partition. */
function claimedLeaders({readings}: Evidence, group: unknown): Leadership[] {
  const claims = readings.flatMap(({live, monotonicMs: atMs, node}) => {
    const partition = live?.partitions.find(one => `${one.topic}/${one.partition}` === group)
    const leader = partition?.leader || (live?.isLeader ? node : 0)
    return leader ? {atMs, node: leader} : []
  })
  return claims.filter(({node}, at) => node !== claims[at - 1]?.node)
}

/** The two before this moment, and the next one. */
function leadersAt(all: readonly StoryEvent[], atMs: number): StoryEvent[] {
  const next = all.findLastIndex(leader => leader.atMs <= atMs) + 1
  return all.slice(Math.max(0, next - 2), next + 1)
}

/** The first, and those that end last. */
function citedRequests({calls = [], cites}: Pick<Verdict, 'calls' | 'cites'>, evidence: Evidence): Request[] {
  const texts = new Map(calls.map(({number, text}) => [number, text]))
  const ofCalls = evidence.calls.flatMap(({endedAtMs, invokedAtMs, node, number}): Request[] => {
    const text = texts.get(number)
    return text ? [{atMs: endedAtMs, sentAtMs: invokedAtMs, node, source: 'client', call: number, text}] : []
  })
  const ofOperations = cites
    .flatMap(cite => (cite.kind === 'operation' ? (evidence.history[cite.operation - 1] ?? []) : []))
    .map(requestOf)
  const all = [...ofCalls, ...ofOperations].sort((a, b) => a.atMs - b.atMs)
  return all.toSpliced(1, all.length - REQUESTS_MAX)
}

function requestOf({do: action, endedAtMs, error, invokedAtMs, node, number, result, value}: Operation): Request {
  const what = value === undefined ? action : `write of ${valueWords(value)}`
  const text = `${what}${node === undefined ? '' : ` on n${node}`} -> ${result}${error === undefined ? '' : `: ${error}`}`
  return {atMs: endedAtMs ?? invokedAtMs, sentAtMs: invokedAtMs, node, source: 'client', operation: number, text}
}

/** Begins with the predecessor of the leader at the first request, because that may still believe that it leads. */
function leadersAround(all: readonly StoryEvent[], requests: readonly Request[]): StoryEvent[] {
  const from = Math.max(0, all.findLastIndex(({atMs}) => atMs <= requests[0].atMs) - 1)
  // A single request is a write that is missing, so what followed it matters.
  const toMs = requests.length === 1 ? Infinity : (requests.at(-1) as Request).atMs
  const leaders = all.slice(from, from + LEADERS_MAX)
  const seen = leaders.filter(({atMs}) => atMs <= toMs)
  // A leader is seen only some time after its election. If none was seen since the first request, it is the next one.
  return seen.some(({atMs}) => atMs > requests[0].atMs) ? seen : leaders.slice(0, seen.length + 1)
}

function reportedLeaders(reports: readonly PushedChange[]): StoryEvent[] {
  const leading = reports.filter(({role}) => role === 'leader')
  return [...groupedBy(leading, ({node, term}) => `${node} ${term}`).values()].map(([first]) => {
    const event = leaderEvent(first)
    return {...event, text: event.text + indexWords(first)}
  })
}

function leaderEvent({atMs, node, term}: Leadership): StoryEvent {
  return {atMs, node, source: 'state', text: `n${node} leads${term === undefined ? '' : ` term ${term}`}`}
}

/** The node's last report before it responded. */
function beliefAt({atMs, node}: Request, reports: readonly PushedChange[]): StoryEvent[] {
  const report = reports.findLast(one => one.node === node && one.atMs <= atMs)
  if (!report) return []
  const belief = report.role === 'leader' ? 'believes that it leads' : `is a ${report.role} in`
  return [{atMs, node, source: 'state', text: `n${node} ${belief} term ${report.term}${indexWords(report)}`}]
}

function indexWords(report: PushedChange): string {
  const {commit, lastIndex} = reportedIndexes(report)
  const known = [commit !== undefined && `commit ${commit}`, lastIndex !== undefined && `last index ${lastIndex}`]
  return known.some(Boolean) ? `, with ${known.filter(Boolean).join(' and ')}` : ''
}

/** What the disks show of the newest cited write, if one recording has both that and the last request. */
function storedWrite(
  requests: readonly Request[],
  last: Request,
  {changes, recordings}: Evidence,
): (Pick<RaftStory, 'entry' | 'logs'> & Pick<RequestStory, 'logsAreRight'>) | undefined {
  const recording = recordings.find(({fromMs, toMs}) => fromMs <= last.sentAtMs && last.atMs <= toMs)
  const isCited = ({call, operation}: Pick<Request, 'call' | 'operation'>): boolean =>
    requests.some(request => request.call === call && request.operation === operation)
  const [entry, ...others] = recording?.acknowledgements.findLast(isCited)?.entries ?? []
  if (!recording || !entry || others.length > 0) return undefined
  const history = new RaftHistory(recording, changes)
  const logs = [logsAt(history, {atMs: last.atMs, caption: 'at the last request'}, entry.index)]
  return {entry, logs, logsAreRight: whyLogsAreRight(history, entry, last)}
}

function whyLogsAreRight(history: RaftHistory, entry: EntryId, {atMs, node}: Request): string | undefined {
  const nodes = history.replicas.map(replica => replica.node)
  const hasEntry = (one: NodeId): boolean | undefined => {
    const state = history.stateAt(one, atMs)
    return entry.index <= state.snapshot || holds(state, entry)
  }
  const holders = nodes.filter(hasEntry)
  if (holders.length < history.majority) return undefined
  const stored = `the logs are right: the write is ${entryWords(entry)}, on ${nodeWords(holders)}`
  if (node === undefined) return `${stored}. The response was wrong`
  if (!holders.includes(node)) return `${stored}. n${node} responded before it had that entry`
  return `${stored}. n${node} ${whyWithout(history.replica(node), entry)}`
}

/** What may keep a write out of the state of a node that has its entry. */
function whyWithout({changes, states}: Replica, entry: EntryId): string {
  const replaced = states.map(state => entryAt(state, entry.index)).find(other => other && other.term !== entry.term)
  if (replaced) return `has had ${entryWords(replaced)} before, and may have applied that one without a commit`
  const loaded = changes.find(
    ({before, snapshot, write}) => snapshot >= entry.index && (write.isAfterStart || holds(before, entry) === false),
  )
  if (loaded) return `has loaded a snapshot up to index ${loaded.snapshot} since, which may lack the write`
  return 'had it in its log, and responded without it'
}
