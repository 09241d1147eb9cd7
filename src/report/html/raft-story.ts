// The story of a failure under rapid faults. It comes from report.json, which may be foreign.
import type {RaftStory, StoryEvent, StoryLogs} from '../../base/contracts/raft-story.ts'
import {distinct} from '../../base/lists.ts'
import {termAt} from '../../base/term-runs.ts'
import type {Mark, ReplicaLog} from '../../cluster/replica-logs/model.ts'
import {excerptFigure} from './crash-details.ts'
import {text} from './escape.ts'
import {logFigures} from './log-figure.ts'
import {inSeconds} from './seconds.ts'

const SOURCES: Partial<Record<StoryEvent['source'], string>> = {
  disk: 'on its disk',
  state: 'by its state',
  client: 'to a client',
}

/** The events with a column for each node, and the logs at the entry in question. */
export function storyFigures(story: RaftStory): string {
  const figures = story.logs.map(({atMs, caption, from, replicas}) => ({
    caption: `${caption}, at ${inSeconds(atMs)}`,
    logs: {
      group: story.group,
      kind: 'raft' as const,
      from,
      replicas: replicas.map(replica => replicaOf(replica, story)),
    },
  }))
  return `${eventTable(story)}${figures.length > 0 ? logFigures(figures) : ''}`
}

/** A few lines around each call that led to the write. */
export function storyCode({code}: RaftStory): string {
  return (code?.excerpts ?? []).map((excerpt, at) => excerptFigure(at === 0 ? 'written at' : 'from', excerpt)).join('')
}

function eventTable({events, logs}: RaftStory): string {
  const named = [...events, ...logs.flatMap(({replicas}) => replicas)].flatMap(({node}) => node ?? [])
  const nodes = distinct(named).sort((a, b) => a - b)
  const head = nodes.map(node => `<th scope="col">n${text(node)}</th>`).join('')
  const rows = events.map(event => `<tr><th scope="row">${inSeconds(event.atMs)}</th>${cellsOf(event, nodes)}</tr>`)
  return `<div class="scroll" tabindex="0"><table class="raft-story"><thead><tr><td></td>${head}</tr></thead><tbody>${rows.join('')}</tbody></table></div>`
}

function cellsOf({breaks, node, source, text: words}: StoryEvent, nodes: readonly number[]): string {
  if (node === undefined)
    return `<td colspan="${Math.max(1, nodes.length)}" class="${source === 'fault' ? 'fault' : 'event'}">${text(words)}</td>`
  const note = breaks ? '<strong>breaks the rule</strong>' : SOURCES[source]
  const style = breaks ? 'event breaks' : source === 'output' ? 'event output' : 'event'
  const cell = `<td class="${style}">${text(words)}${note ? `<small>${note}</small>` : ''}</td>`
  return nodes.map(one => (one === node ? cell : '<td></td>')).join('')
}

function replicaOf(
  {isLeader, node, runs, snapshot, term}: StoryLogs['replicas'][number],
  {entry}: RaftStory,
): ReplicaLog {
  const hasEntry = entry !== undefined && termAt(runs, entry.index) === entry.term
  const marks: Mark[] = hasEntry
    ? [{from: entry.index, to: entry.index, note: `has entry ${entry.index} of term ${entry.term}`}]
    : []
  const status = `${isLeader ? 'leads ' : ''}term ${term}`
  return {name: `n${node}`, status, leaderTerm: isLeader ? term : undefined, runs, snapshot, marks}
}
