import type {CrashFinding} from '../../base/contracts/crash-search.ts'
import type {Cite, Operation} from '../../checks/evidence.ts'
import {crashOf, labelled, labelledGroups, outcomeOf, type WithResult} from '../../checks/verdict.ts'
import type {NumberedVerdict, StepReport} from '../../lab/results.ts'
import {killCaption} from '../kill-traces.ts'
import {nextCommands} from '../next-commands.ts'
import {seeCommandOf, WORD} from '../text.ts'
import {bytesAt, type ShownBytes} from './bytes.ts'
import {changedFilesFigure, sourceFigures} from './crash-details.ts'
import {text} from './escape.ts'
import type {PageFacts} from './facts.ts'
import {fileLanes} from './file-lanes.ts'
import {findingFiles, findingPicture} from './finding.ts'
import {storyCode, storyFigures} from './raft-story.ts'
import {inSeconds} from './seconds.ts'
import type {LogLine} from './timeline.ts'

export const CLASS = {
  pass: 'pass',
  fail: 'fail',
  lost: 'unknown',
  warning: 'unknown',
  accepted: 'unknown',
  partial: 'unknown',
  missed: 'unknown',
  unknown: 'unknown',
  'not applicable': 'na',
} as const

/** The lines of a finding that precede its picture. */
const STORY_LABELS = ['first', 'calls', 'cause', 'fix']
/** A longer list of what was done is folded. */
const DONE_OPEN_MAX = 16
const PLACES_MAX = 4
const OPERATIONS_MAX = 12
const LOG_BEFORE = 4
const LOG_AFTER = 14

export function badge(of: WithResult): string {
  const result = outcomeOf(of)
  return `<span class="badge ${CLASS[result]}">${WORD[result]}</span>`
}

/** One check that did not pass, in full: what was done, what was expected, what happened, why, and the evidence. */
export function verdictArticle(v: NumberedVerdict, step: StepReport, facts: PageFacts, open: boolean): string {
  const nodes =
    v.nodes.length > 0 ? ` <span class="nodes">${[...new Set(v.nodes)].map(n => `n${text(n)}`).join(' ')}</span>` : ''
  const crash = crashOf(v)
  const body = crash ? crashBody(v, crash, facts) : checkBody(v, step, facts)
  return `<details class="verdict ${CLASS[outcomeOf(v)]}" id="check-${text(v.number)}"${open ? ' open' : ''}>
<summary>${badge(v)} <span class="number">${text(v.number)}</span> <strong>${text(v.title)}</strong>${nodes}</summary>
${body}
</details>`
}

/** The summary has the trigger. The picture shows the trace, and the links replace the line about the files. */
function crashBody(v: NumberedVerdict, crash: CrashFinding, facts: PageFacts): string {
  const pictured = crash.operations.length > 0 ? ['trace'] : []
  const rows = (labels: readonly string[]): Array<[string, string]> =>
    textsByLabel(v.lines).flatMap(
      ([label, lines]): Array<[string, string]> =>
        labels.includes(label) ? [[label, lines.map(line => text(line)).join('<br>')]] : [],
    )
  const story = [
    ...(facts.leadsWithHarm && v === facts.headline ? [] : [['harm', text(v.seen)]]),
    ...rows(STORY_LABELS),
    ...(v.result === 'unknown' ? [['doubt', text(v.because)]] : []),
  ]
  const shown = new Set([...STORY_LABELS, ...pictured, ...(v.finding?.dir ? ['files'] : [])])
  const details = textsByLabel(v.lines).flatMap(([label, lines]) => (shown.has(label) ? [] : labelled(label, lines)))
  return `<dl class="story">${story.map(([label, content]) => `<dt>${text(label)}</dt><dd${label === 'calls' ? ' class="calls"' : ''}>${content}</dd>`).join('')}</dl>
${findingPicture(crash, facts.isOfCommand)}
${changedFilesFigure(crash)}
${sourceFigures(crash)}
${linesTable({...v, lines: details})}
${commandsOf(v, facts)}
${findingFiles(v.finding?.dir, crash, v.nodes, facts.dir)}`
}

function textsByLabel(lines: NumberedVerdict['lines']): Array<[label: string, texts: string[]]> {
  return labelledGroups(lines).map(group => [group[0].label, group.map(line => line.text)])
}

function withoutLabel(omitted: string, lines: NumberedVerdict['lines']): NumberedVerdict['lines'] {
  return textsByLabel(lines).flatMap(([label, texts]) => (label === omitted ? [] : labelled(label, texts)))
}

function commandsOf(v: NumberedVerdict, {run}: PageFacts): string {
  const commands = nextCommands(v, run)
  return commands.map(({purpose, command}) => `<p class="see">${purpose}: <code>${text(command)}</code></p>`).join('')
}

function checkBody(v: NumberedVerdict, step: StepReport, facts: PageFacts): string {
  // The overview has drawn the story of the first failure.
  const story = v.story && v !== facts.firstFailure ? storyFigures(v.story) : ''
  return `<dl class="story">
<dt>What was done</dt><dd>${doneIn(step, facts)}</dd>
<dt>Expected</dt><dd>${text(v.expected)}</dd>
<dt>${v.result !== 'unknown' ? 'What happened' : 'What was seen'}</dt><dd>${text(v.seen)}</dd>
${causeOf(v)}
</dl>
${story}
${linesTable(v.story ? {...v, lines: withoutLabel('story', v.lines)} : v)}
${v.story ? storyCode(v.story) : ''}
${commandsOf(v, facts)}
${kills(v)}
${places(v, facts)}
${operations(v, facts)}
${summaryOf(v)}
${logLines(v, step, facts)}
<p class="again">${facts.isSearchOnly ? '' : `<button type="button" data-check="${text(v.number)}">Show it in the timeline</button> `}Run it again: <code>${text(v.again)}</code></p>`
}

function causeOf(v: NumberedVerdict): string {
  const cause = v.lines.filter(l => l.label === 'cause').map(l => l.text)
  const why = [...new Set([...cause, ...(v.because ? [v.because] : [])])]
  return why.length === 0
    ? ''
    : `<dt>${v.result !== 'unknown' ? 'Why' : 'Why not'}</dt><dd>${why.map(w => text(w)).join('<br>')}</dd>`
}

function doneIn(step: StepReport, facts: PageFacts): string {
  const done = facts.done(step).filter(d => d.kind === 'fault' || d.kind === 'node' || d.kind === 'proven')
  const list = done
    .map(d => `<li><span class="at">${inSeconds(d.at)}</span> <span>${text(d.text)}</span></li>`)
    .join('')
  const title = `Step ${text(step.number)}: ${text(step.title)}`
  if (done.length <= DONE_OPEN_MAX) return `${title}${list ? `<ul class="done">${list}</ul>` : ''}`
  return `<details><summary>${title}, with ${done.length} events</summary><ul class="done">${list}</ul></details>`
}

function linesTable(v: NumberedVerdict): string {
  const rows = v.lines.filter(l => l.label !== 'cause' && l.label !== 'see')
  const see = v.lines.filter(l => l.label === 'see')
  const table =
    rows.length === 0
      ? ''
      : `<table class="sides"><tbody>${rows.map(l => `<tr><th scope="row">${text(l.label)}</th><td><code class="side">${text(l.text)}</code></td></tr>`).join('')}</tbody></table>`
  const commands = see
    .map(
      l =>
        `<p class="see">${v.finding?.test && l.text.includes(v.finding.test) ? 'Regression test' : v.restartCounts ? 'See' : 'See the bytes'}: <code>${text(seeCommandOf(l.text))}</code></p>`,
    )
    .join('')
  return table + commands
}

function kills({kills = []}: NumberedVerdict): string {
  const [first = '', ...others] = kills.map(kill => fileLanes(kill.operations, killCaption(kill)))
  return others.length === 0
    ? first
    : `${first}<details><summary>Other kills (${others.length})</summary>${others.join('')}</details>`
}

function places(v: NumberedVerdict, facts: PageFacts): string {
  const cites = v.cites.filter(c => c.kind === 'place')
  const [first, ...others] = cites.slice(0, PLACES_MAX).map(c => placeFigure(c, bytesAt(facts.dir, c.file, c.at)))
  if (first === undefined) return ''
  const left = cites.length - 1 - others.length
  const more = `${others.length} more ${others.length === 1 ? 'place' : 'places'}${left > 0 ? `, and ${left} more in report.json` : ''}`
  return others.length === 0 ? first : `${first}<details><summary>${more}</summary>${others.join('')}</details>`
}

function placeFigure(c: Extract<Cite, {kind: 'place'}>, bytes: ShownBytes | undefined): string {
  const caption = `<figcaption>On the disk${c.node === undefined ? '' : ` of n${text(c.node)}`}, copied while the node was down: <code>${text(c.file)}@${text(c.at)}</code>${c.note ? ` ${text(c.note)}` : ''}</figcaption>`
  if (!bytes) return `<figure class="bytes">${caption}<p>The copy is not in the run folder.</p></figure>`
  const fields = bytes.fields
    .map(([name, value]) => `<div><dt>${text(name)}</dt><dd>${text(value)}</dd></div>`)
    .join('')
  const hex = bytes.hex.map(line => text(line)).join('\n')
  const left = bytes.left > 0 ? `\n… ${bytes.left} more bytes` : ''
  return `<figure class="bytes">${caption}<dl class="fields">${fields}</dl><pre tabindex="0">${hex}${left}</pre></figure>`
}

function operations(v: NumberedVerdict, facts: PageFacts): string {
  const numbers = [...new Set(v.cites.flatMap(c => (c.kind === 'operation' ? [c.operation] : [])))]
  if (numbers.length === 0) return ''
  const rows = numbers.slice(0, OPERATIONS_MAX).map(n => operationRow(n, facts.operation(n), facts))
  const more =
    numbers.length > rows.length ? `<p class="more">and ${numbers.length - rows.length} more operations</p>` : ''
  return `<div class="scroll"><table><caption>Client operations (history.jsonl)</caption><thead><tr><th>op</th><th>started</th><th>client</th><th>request</th><th>result</th></tr></thead><tbody>${rows.join('')}</tbody></table></div>${more}`
}

function operationRow(n: number, o: Operation | undefined, facts: PageFacts): string {
  if (!o) return `<tr><td>${text(n)}</td><td colspan="4">not in the run folder</td></tr>`
  const [what, ok] = facts.hasOffsets ? onLog(o) : onValues(o)
  const took = o.endedAtMs === undefined ? '' : ` after ${(o.endedAtMs - o.invokedAtMs).toFixed(1)} ms`
  const result = o.result === 'ok' ? ok : o.result === 'open' ? 'indeterminate' : `${o.result}: ${o.error ?? ''}`
  return `<tr><td>${text(n)}</td><td>${inSeconds(o.invokedAtMs)}</td><td>${text(o.process)}</td><td>${text(what)}</td><td>${text(result)}${text(took)}</td></tr>`
}

type OperationWords = [request: string, success: string]

function onLog(o: Operation): OperationWords {
  const where = `${o.topic}/${o.partition}`
  if (o.do === 'read')
    return [
      `read ${where} from ${o.from ?? '?'}${o.final ? ' (final)' : ''}`,
      `ok, ${o.records?.length ?? 0} records, end offset ${o.highWatermark ?? '?'}`,
    ]
  return [
    o.do === 'send' ? `send ${o.value ?? ''} to ${where}` : `${o.do} ${where}`,
    `ok${o.offset === undefined ? '' : `, offset ${o.offset}`}`,
  ]
}

function onValues(o: Operation): OperationWords {
  if (o.do === 'read') return [`read${o.final ? ' (final)' : ''}`, `ok, ${o.records?.length ?? 0} values`]
  return [o.do === 'send' ? `write ${o.value ?? ''}` : o.do, 'ok']
}

function summaryOf(v: NumberedVerdict): string {
  const notes = [
    ...new Set(
      v.cites.flatMap(c =>
        c.kind === 'reading'
          ? [`${c.note ?? 'a status'} (from the process ${c.incarnation} of n${c.node})`]
          : c.kind === 'event'
            ? [`event ${c.event}${c.note ? `: ${c.note}` : ''}`]
            : [],
      ),
    ),
  ]
  if (notes.length === 0) return ''
  return `<p class="told">Also seen: ${notes
    .slice(0, 8)
    .map(n => text(n))
    .join(' · ')}</p>`
}

/** The output of the verdict's nodes during its story, at their restart in this step, or else before the check. */
function logLines(v: NumberedVerdict, step: StepReport, facts: PageFacts): string {
  const until = facts.judgedAt(v, step)
  return [...new Set(v.nodes)]
    .slice(0, 3)
    .map(node => {
      const lines = facts.logs.get(node)?.filter(({at = 0}) => at <= until) ?? []
      const some = aroundStart(lines, v.story?.events[0]?.atMs ?? facts.startOf(node, step))
      if (some.length === 0) return ''
      const shown = some.map(timedLine).join('\n')
      return `<figure class="log"><figcaption>Log of n${text(node)} <code>nodes/n${text(node)}.log</code></figcaption><pre tabindex="0">${shown}</pre></figure>`
    })
    .join('')
}

function timedLine(line: LogLine): string {
  return line.at === undefined ? text(line.text) : `<span class="at">${inSeconds(line.at)}</span> ${text(line.text)}`
}

function aroundStart(lines: readonly LogLine[], startAt: number | undefined): LogLine[] {
  if (startAt === undefined) return lines.slice(-LOG_AFTER)
  const first = lines.findIndex(({at = 0}) => at >= startAt)
  return first < 0 ? lines.slice(-LOG_AFTER) : lines.slice(Math.max(0, first - LOG_BEFORE), first + LOG_AFTER)
}
