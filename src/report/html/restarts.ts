// The section "Before and after": the HardState table, and the logs around each restart.
import {nodeNames} from '../../base/node-names.ts'
import {hardStateWords} from '../../checks/words.ts'
import type {LogCapture} from '../../lab/evidence/log-captures/file.ts'
import type {Report} from '../report.ts'
import {groupOfRow, matchWords} from '../text.ts'
import {text} from './escape.ts'
import type {PageFacts} from './facts.ts'
import {changesOfRestart, hasMarks, type LogChange} from './log-changes.ts'
import {type LogFigure, logFigures} from './log-figure.ts'
import {inSeconds} from './seconds.ts'

/** Empty if no node was restarted. */
export function beforeAndAfter(report: Report, facts: PageFacts): string {
  const restarts = facts.captures.filter(capture => capture.restarts)
  if (report.table.length + restarts.length + (facts.stored?.evidence.starts.length ?? 0) === 0) return ''
  const whyNot = facts.captures.find(capture => capture.whyNot)?.whyNot
  return `<section id="table" aria-labelledby="table-h"><h2 id="table-h">Before and after</h2>
${hardStateTable(report)}
${restarts.map((capture, i) => restart(capture, report, facts, i === restarts.length - 1)).join('\n')}
${whyNot ? `<p class="hint">No ${restarts.length > 0 ? 'further ' : ''}replica logs: ${text(whyNot)}.</p>` : ''}</section>`
}

export function figuresOf({before, after}: LogChange): LogFigure[] {
  const time = ({atMs}: LogCapture): string => (atMs === undefined ? 'as copied' : `at ${inSeconds(atMs)}`)
  const figures: LogFigure[] = []
  if (before) {
    const {restarts} = before.capture
    const what = restarts ? `before the restart of ${nodeNames(restarts)}` : 'earlier'
    figures.push({logs: before.logs, caption: `${what}, ${time(before.capture)}`})
  }
  if (after) {
    const {check} = after.capture
    figures.push({
      logs: after.logs,
      caption: `${check ? `after check ${check}` : 'afterwards'}, ${time(after.capture)}`,
    })
  }
  return figures
}

function restart(capture: LogCapture, {steps}: Report, facts: PageFacts, isOpen: boolean): string {
  const step = steps.findLast(({atMs = Infinity}) => atMs <= Math.round(capture.atMs ?? -1))
  const changes = changesOfRestart(facts.captures, capture)
  const title = `Logs around the restart of ${nodeNames(capture.restarts ?? [])}`
  const notes = [step && `step ${step.number}: ${step.title}`, changes.some(hasMarks) && 'entries differ']
  const figures = changes.flatMap(change => figuresOf(change))
  const body = figures.length > 0 ? logFigures(figures) : '<p class="hint">No log could be read in time.</p>'
  return `<details class="restart"${isOpen ? ' open' : ''}><summary>${text(title)} <small>${text(notes.filter(Boolean).join(' · '))}</small></summary>${body}</details>`
}

function hardStateTable({table}: Report): string {
  if (table.length === 0) return ''
  const rows = table.map(row => {
    const {node, before, after} = row
    const {word, why} = matchWords(row)
    const style = word === 'same' ? 'pass' : word === 'DIFFERS' ? 'fail' : 'unknown'
    return `<tr><th scope="row">n${text(node)}</th><td>${text(groupOfRow(row))}</td><td>${before ? text(hardStateWords(before)) : 'none'}</td><td>${after ? text(hardStateWords(after)) : 'not queried'}</td><td><span class="badge ${style}">${text(word)}</span>${text(why)}</td><td>${before ? `<code>${text(before.file)}@${text(before.at)}</code>` : ''}</td></tr>`
  })
  return `<p class="hint">The HardState on disk while the node was down, and as the node reported it after its recovery.</p>
<div class="scroll"><table><thead><tr><th>node</th><th>group</th><th>before (disk)</th><th>after (node)</th><th></th><th>where</th></tr></thead><tbody>${rows.join('')}</tbody></table></div>`
}
