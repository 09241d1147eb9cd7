import {existsSync, readdirSync} from 'node:fs'
import {join} from 'node:path'
import {reportedIndexes} from '../../base/contracts/reported-indexes.ts'
import type {Call, EvidenceSet, Operation} from '../../checks/evidence.ts'
import type {Verdict} from '../../checks/verdict.ts'
import {crashOf} from '../../checks/verdict.ts'
import {isMetadata} from '../../checks/words.ts'
import {keptLines} from '../../cluster/output/kept-logs.ts'
import type {StoredEvidence} from '../../lab/evidence/stored-evidence.ts'
import type {StepReport} from '../../lab/results.ts'
import type {Report} from '../report.ts'
import {cut} from '../text.ts'
import {appLanes} from './app-lanes.ts'
import type {CitedCall, TimelineData} from './data.ts'

const LOG_LINES_MAX = 1_500
const LOG_BYTES_MAX = 4 << 20
const SENDS_MAX = 4_000
const EVENTS_MAX = 3_000
const BINS = 240

export interface LogLine {
  /** Undefined if neither chronik nor the program has recorded a time. */
  at: number | undefined
  text: string
}

/** Builds the timeline from the report and the run folder. Parts whose evidence is missing stay empty. */
export function timelineOf(report: Report, dir: string, stored: StoredEvidence | undefined): TimelineData {
  const timeOf = axisOf(report, stored)
  const evidence = stored?.evidence
  const logs = logsOf(dir, timeOf)
  const nodes = nodesOf(report, evidence)
  const spans = report.steps.map(step => spanOf(report, step))
  // A cluster's clock may have run ahead of the command's.
  const ends = [Date.parse(report.startedAt) + report.tookMs, evidence?.events.at(-1)?.wallMs ?? 0].map(timeOf)
  const toMs = Math.ceil(Math.max(1, ...ends, ...spans.map(span => span?.to ?? 0)))
  const metadataGroup = stored?.judged[0]?.about.engine.metadataGroup
  const app = appLanes(dir, toMs)
  return {
    nodes,
    fromMs: 0,
    toMs,
    steps: report.steps.flatMap(({number, title, result}, at) => {
      const span = spans[at]
      return span ? {number, title: cut(title), result, ...span} : []
    }),
    roles: evidence ? nodes.flatMap(n => rolesOf(n, evidence, {timeOf, toMs, metadataGroup})) : [],
    faults: [...(evidence ? faultsOf(evidence, toMs) : []), ...(app?.faults ?? [])],
    hardStates: hardStatesOf(nodes, logs, evidence, timeOf),
    events: (evidence?.events ?? []).slice(0, EVENTS_MAX).map(e => ({
      at: tenth(timeOf(e.wallMs)),
      ...(e.node === undefined ? {} : {node: e.node}),
      kind: cut(e.kind),
      text: cut(e.text),
      number: e.number,
    })),
    logs: [...logs].map(([node, lines]) => ({
      node,
      lines: lines.slice(0, LOG_LINES_MAX).map(l => [Math.round(l.at ?? 0), l.text]),
      left: Math.max(0, lines.length - LOG_LINES_MAX),
    })),
    ...(app
      ? {instances: app.instances, sends: app.sends, acknowledged: app.acknowledged}
      : operationsOf(evidence?.history ?? [], toMs)),
    marks: marksOf(report, stored),
  }
}

type TimeOf = StoredEvidence['timeOf']

/** Puts wall-clock times on the run's time axis. Without evidence, that begins with the command. */
export function axisOf(report: Report, stored: StoredEvidence | undefined): TimeOf {
  const startWallMs = Date.parse(report.startedAt)
  return stored?.timeOf ?? (wallMs => wallMs - startWallMs)
}

/** When a step began and ended. It ends when the next one begins, at the latest. */
export function spanOf({steps}: Report, step: StepReport): {from: number; to: number} | undefined {
  const {atMs: from, tookMs} = step
  if (from === undefined) return undefined
  const nextMs = steps[steps.indexOf(step) + 1]?.atMs ?? Infinity
  return {from, to: Math.min(from + tookMs, nextMs > from ? nextMs : Infinity)}
}

function nodesOf(report: Report, evidence: EvidenceSet | undefined): number[] {
  const known = new Set<number>()
  for (let n = 1; n <= Math.min(report.cluster?.nodes ?? 0, 64); n++) known.add(n)
  for (const c of evidence?.changes ?? []) known.add(c.node)
  return [...known].sort((a, b) => a - b)
}

/** The roles that a node reported, cut off at the end of each incarnation. */
function rolesOf(
  node: number,
  e: EvidenceSet,
  o: {timeOf: TimeOf; toMs: number; metadataGroup?: string},
): TimelineData['roles'] {
  const isShown = (group: string): boolean => group === o.metadataGroup || isMetadata(group)
  const points: Array<{at: number; role: string; term?: number}> = []
  for (const c of e.changes)
    if (c.node === node && isShown(c.group)) points.push({at: tenth(o.timeOf(c.wallMs)), role: c.role, term: c.term})
  // The initial role of each incarnation, from its first response.
  for (const r of e.readings) {
    const group = r.live?.groups.find(g => isShown(g.group))
    if (r.node === node && group) points.push({at: tenth(r.monotonicMs), role: group.role, term: group.term})
  }
  for (const f of e.faults) {
    if (!f.nodes.includes(node) || !f.landed) continue
    const at = tenth(f.landedAtMs ?? f.atMs)
    if (f.what === 'pause') points.push({at, role: 'paused'})
    else if (f.what !== 'restart' && f.ended) points.push({at, role: 'down'})
  }
  for (const x of e.exits)
    if (x.node === node && !x.asked) {
      const event = e.events.find(v => v.number === x.event)
      if (event) points.push({at: tenth(o.timeOf(event.wallMs)), role: 'down'})
    }
  for (const s of e.starts) if (s.node === node) points.push({at: tenth(s.orderedAtMs), role: 'starting'})
  points.sort((a, b) => a.at - b.at)
  const found: TimelineData['roles'] = []
  let dead = false
  for (const p of points) {
    const last = found[found.length - 1]
    // Ignore reports that arrived after the node's exit.
    if (dead && p.role !== 'starting') continue
    dead = p.role === 'down'
    if (last && last.role === p.role && last.term === p.term) continue
    if (last) last.to = p.at
    found.push({node, from: p.at, to: o.toMs, role: p.role, ...(p.term === undefined ? {} : {term: p.term})})
  }
  return found
}

function faultsOf(e: EvidenceSet, toMs: number): TimelineData['faults'] {
  return e.faults.map(f => {
    const back = f.nodes.map(node => {
      const start = e.starts.find(s => s.node === node && s.orderedAtMs >= f.atMs)
      return start?.readyAtMs ?? start?.orderedAtMs
    })
    const ends = back.filter(at => at !== undefined)
    const to = ends.length === f.nodes.length && ends.length > 0 ? tenth(Math.max(...ends)) : toMs
    return {
      from: tenth(f.atMs),
      to:
        f.healedAtMs !== undefined ? tenth(f.healedAtMs) : f.what === 'pause' ? resumed(e, f.nodes, f.atMs, toMs) : to,
      text: cut(`${f.what} ${f.nodes.map(n => `n${n}`).join(' ')}${f.landed ? '' : ' (did not take effect)'}`),
      nodes: f.nodes,
      landed: f.landed,
    }
  })
}

function resumed(e: EvidenceSet, nodes: readonly number[], atMs: number, toMs: number): number {
  for (const c of e.changes) if (nodes.includes(c.node) && c.atMs > atMs + 50) return tenth(c.atMs)
  return toMs
}

const PERSISTED = /Persisted HardState: term=(\d+), vote=(\d+), commit=(\d+)/

/** From the nodes' logs. If no log was kept, from their reports: each new term or vote is a write. */
function hardStatesOf(
  nodes: readonly number[],
  logs: ReadonlyMap<number, LogLine[]>,
  e: EvidenceSet | undefined,
  timeOf: TimeOf,
): TimelineData['hardStates'] {
  const found: TimelineData['hardStates'] = []
  for (const node of nodes) {
    const places = placesOf(node, e)
    const lines = logs.get(node)
    if (lines) {
      for (const {at = 0, text} of lines) {
        const match = PERSISTED.exec(text)
        if (!match) continue
        const [term, vote, commit] = match.slice(1).map(Number)
        found.push({node, at, term, vote, commit, ...where(places, term, vote)})
      }
      continue
    }
    let before = ''
    for (const c of e?.changes ?? []) {
      const {term, vote} = c
      const {commit} = reportedIndexes(c)
      if (c.node !== node || !isMetadata(c.group) || vote === undefined || before === `${term} ${vote}`) continue
      before = `${term} ${vote}`
      found.push({node, at: tenth(timeOf(c.wallMs)), term, vote, commit, ...where(places, term, vote)})
    }
  }
  return found
}

function placesOf(node: number, e: EvidenceSet | undefined): Map<string, string> {
  const places = new Map<string, string>()
  for (const d of e?.disks ?? [])
    if (d.node === node)
      for (const v of d.groups.find(g => isMetadata(g.group))?.votes ?? [])
        places.set(`${v.term} ${v.vote}`, `${d.dir}/${v.file}@${v.at}`)
  return places
}

function where(places: ReadonlyMap<string, string>, term: number, vote: number): {where?: string} {
  const place = places.get(`${term} ${vote}`)
  return place === undefined ? {} : {where: cut(place)}
}

function operationsOf(history: readonly Operation[], toMs: number): Pick<TimelineData, 'sends' | 'acknowledged'> {
  const everyMs = Math.max(20, Math.ceil(toMs / BINS / 10) * 10)
  const counts = new Array<number>(Math.ceil(toMs / everyMs)).fill(0)
  const sends = history.filter(o => o.do === 'send')
  const telling = sends.filter(o => o.result !== 'ok')
  const ok = sends.filter(o => o.result === 'ok')
  for (const o of ok) {
    const bin = Math.floor(tenth(o.endedAtMs ?? o.invokedAtMs) / everyMs)
    if (bin >= 0 && bin < counts.length) counts[bin]++
  }
  const keep = [...telling.slice(0, SENDS_MAX / 2), ...slowest(ok, SENDS_MAX / 2)].sort(
    (a, b) => a.invokedAtMs - b.invokedAtMs,
  )
  return {
    acknowledged: {everyMs, counts},
    sends: {
      at: keep.map(o => tenth(o.invokedAtMs)),
      took: keep.map(o => (o.endedAtMs === undefined ? -1 : tenth(tenth(o.endedAtMs) - tenth(o.invokedAtMs)))),
      end: keep.map(o => (o.result === 'ok' ? 0 : o.result === 'fail' ? 1 : 2)),
      total: sends.length,
    },
  }
}

/** A sample of the sends: the slowest of each interval, and others at even distances. */
function slowest(ok: readonly Operation[], most: number): Operation[] {
  if (ok.length <= most) return [...ok]
  const stretch = Math.ceil((2 * ok.length) / most)
  const kept: Operation[] = []
  const took = (o: Operation): number => (o.endedAtMs ?? o.invokedAtMs) - o.invokedAtMs
  for (let from = 0; from < ok.length; from += stretch) {
    const some = ok.slice(from, from + stretch)
    const worst = some.reduce((a, b) => (took(b) > took(a) ? b : a))
    kept.push(worst)
    if (some[0] !== worst) kept.push(some[0])
  }
  return kept
}

function marksOf(report: Report, stored: StoredEvidence | undefined): TimelineData['marks'] {
  return report.steps.flatMap(s =>
    s.checks
      .filter(c => !crashOf(c) && (c.result === 'fail' || c.result === 'unknown'))
      .flatMap(c => {
        const judgedAt = stored?.judged.find(j => j.number === c.number)?.atMs
        const from = s.atMs === undefined ? undefined : tenth(s.atMs)
        const at = judgedAt === undefined ? from && from + s.tookMs : tenth(judgedAt)
        if (at === undefined) return []
        const calls = citedCalls(c, stored?.evidence.calls ?? [])
        return [{number: cut(c.number), title: cut(c.title), result: c.result, at, from: from ?? at, calls}]
      }),
  )
}

function citedCalls({calls: cited = []}: Verdict, calls: readonly Call[]): CitedCall[] {
  return cited.flatMap(({number, text}) => {
    const call = calls.find(one => one.number === number)
    if (!call) return []
    return {from: tenth(call.invokedAtMs), to: tenth(call.endedAtMs), node: call.node, text: cut(text)}
  })
}

/** The lines of `nodes/nN.log`. A line that has neither a stamp nor a time continues the previous line. */
export function logsOf(dir: string, timeOf: TimeOf): Map<number, LogLine[]> {
  const logs = new Map<number, LogLine[]>()
  const folder = join(dir, 'nodes')
  if (!existsSync(folder)) return logs
  for (const name of readdirSync(folder)) {
    const node = /^n(\d{1,3})\.log$/.exec(name)?.[1]
    if (node === undefined) continue
    const lines: LogLine[] = []
    let at: number | undefined
    for (const {text, wallMs} of keptLines(join(folder, name), LOG_BYTES_MAX)) {
      if (wallMs !== undefined) at = tenth(timeOf(wallMs))
      if (text !== '') lines.push({at, text: cut(text)})
    }
    logs.set(Number(node), lines)
  }
  return logs
}

function tenth(ms: number): number {
  return Math.round(ms * 10) / 10
}
