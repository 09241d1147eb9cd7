// Presents a bug: its verdict, its files, and a lab that reproduces it.
import {mkdirSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {nodeNames} from '../../base/node-names.ts'
import {formatCount} from '../../base/units.ts'
import {CAUSES, describeCause} from '../../crash/diagnosis/causes.ts'
import type {Step} from '../../crash/model/disk-history.ts'
import {writeImage} from '../../crash/model/image-files.ts'
import {isTorn, type Remainder} from '../../crash/model/power-loss.ts'
import {describeOperation, siteOf} from '../../crash/trace/sites.ts'
import {fail, type Judgement, unknown, type VerdictLine} from '../../judge/verdict.ts'
import {some} from '../../judge/words.ts'
import {CRASH_STATES_DIR, type CrashSelector} from './api.ts'
import type {Finding} from './search.ts'
import {type CrashState, Timeline} from './timeline.ts'

const OPERATIONS_AROUND = 3
const NOT_ISOLATED = 'there was no time to isolate it, and it may lie before this crash; raise --for'

/** `kill after rename of manifest, during writes` */
function describeState(state: CrashState): string {
  const {timeline, step, losses} = state
  const fault = losses.size > 0 ? 'power loss' : 'kill'
  const site = (one: {call?: string; file?: string}): string => `${one.call} of ${one.file}`
  const {injected, origin} = timeline
  const own = injected
    ? injected.fault === 'error'
      ? `error in ${site(injected)}, during ${injected.during}, then a ${fault}`
      : `${fault} of each node at ${site(injected)}, during ${injected.during}`
    : step
      ? `${fault} after ${site(siteOf(step.operation))}, during ${timeline.phaseOf(step)}`
      : `${fault} before the first file operation`
  return origin && !isCleanRestart(origin) ? `${own} from a first crash` : own
}

function isCleanRestart({timeline, atMs, losses}: CrashState): boolean {
  return atMs === timeline.endedAtMs && losses.size === 0 && !timeline.injected
}

/** Selects the tasks that lead to a state. A second crash is reached through the first. */
function selectorOf(state: CrashState, {culprit, selector}: Partial<Finding>): CrashSelector {
  const {timeline, losses} = state
  if (timeline.origin && !isCleanRestart(timeline.origin)) return selectorOf(timeline.origin, {})
  if (timeline.injected) return timeline.injected
  if (selector && losses.size > 0 && !timeline.origin) return selector
  const isEarly = culprit?.cause === 'acknowledged-before-write'
  const step = isEarly ? culprit.step : state.step
  if (!step) return {}
  const {call, file} = siteOf(step.operation)
  return isEarly
    ? {call, file}
    : {call, file, during: timeline.phaseOf(step), fault: losses.size > 0 ? 'power-loss' : 'kill'}
}

export interface SavedFinding {
  title: string
  judgement: Judgement
}

/** Writes the lab and the disks into the run folder. `rerun` gives the command for a lab. */
export function saveFinding(
  finding: Finding,
  number: number,
  runDir: string,
  rerun: (lab: string) => string,
): SavedFinding {
  const {state, harm, culprit, failed, tried, isGuess, isPossibleOnExt4} = finding
  const cause = culprit && (isGuess ? NOT_ISOLATED : describeCause(culprit))
  const name = `${number}-${culprit && !isGuess ? culprit.cause : 'crash'}`
  // A name stays unsynced for ever, so the operation at which the power fails says little.
  const isOfName = culprit?.cause === 'directory-not-synced' && !state.timeline.origin
  const title = describeState(isOfName ? {...state, step: culprit.step} : state)
  const dir = join(runDir, CRASH_STATES_DIR, name)
  for (const [node, disk] of Timeline.after(state).disks) {
    mkdirSync(join(dir, `n${node}`), {recursive: true, mode: 0o700})
    writeImage(disk.current, join(dir, `n${node}`))
  }
  const selector = selectorOf(state, finding)
  writeFileSync(`${dir}.ts`, labSource(name, title, selector, state.timeline.disks.size), {mode: 0o600})
  const {origin} = state.timeline
  const lines = [
    ...labelled('first', origin && !isCleanRestart(origin) ? [describeState(origin)] : []),
    ...labelled('trace', operationsAround(state, culprit?.step)),
    ...labelled('lost', describeLosses(state)),
    ...labelled('log', harm.details.output ?? []),
    ...labelled('cause', cause ? [cause] : []),
    ...labelled('fix', culprit && !isGuess ? [CAUSES[culprit.cause].advice] : []),
    {label: 'where', text: isPossibleOnExt4 ? 'possible on ext4' : 'only where nothing beyond POSIX is guaranteed'},
    {label: 'state', text: `fails ${failed} of ${tried}; its disks are beside this lab:`},
    {label: 'see', text: rerun(`${dir}.ts`)},
  ]
  const parts = {expected: 'the cluster recovers', seen: harm.message, nodes: harm.details.nodes, lines}
  const site = culprit && siteOf(culprit.step.operation)
  const crash = {
    cause: isGuess ? undefined : culprit?.cause,
    call: site?.call,
    file: site?.file,
    isPossibleOnExt4,
    selector,
  }
  if (finding.isUnconfirmed) {
    const because = 'a real kill did no harm, and the trace does not show every change to mapped files'
    return {title, judgement: {...unknown({...parts, because}), crash}}
  }
  const loss = harm.kind === 'loss' ? {loss: {permitted: false, summary: harm.message}} : {}
  return {title, judgement: {...fail({...parts, because: cause}), ...loss, crash}}
}

function labelled(label: string, texts: readonly string[]): VerdictLine[] {
  return texts.map((text, at) => ({label: at === 0 ? label : '', text}))
}

/** The last operations before the crash, and those that would have followed. */
function operationsAround({timeline, node, cuts, step}: CrashState, culprit: Step | undefined): string[] {
  const {steps} = timeline.disk(node)
  const cut = step && !timeline.injected ? step.index + 1 : (cuts.get(node) ?? 0)
  const from = Math.max(0, cut - OPERATIONS_AROUND)
  const earlier = culprit && culprit.index < from && steps[culprit.index] === culprit ? [culprit] : []
  const prefix = timeline.disks.size > 1 ? `n${node} ` : ''
  const describe = (one: Step): string =>
    `${prefix}${describeOperation(one.operation)}${one.index === cut - 1 ? '   <- crash' : ''}`
  const gap = earlier.some(one => one.index < from - 1) ? ['…'] : []
  return [...earlier.map(describe), ...gap, ...steps.slice(from, cut + OPERATIONS_AROUND).map(describe)]
}

function describeLosses({timeline, cuts, losses, node}: CrashState): string[] {
  const disk = timeline.disk(node)
  const failed = disk.steps.filter(step => step.failedAt < (cuts.get(node) ?? 0) && losses.has(node))
  const lost = [...(losses.get(node) ?? [])].map(([step, remainder]) => describeLoss(step, remainder))
  const others = [...losses.keys()].filter(other => other !== node)
  return [
    ...failed.slice(-1).map(step => `the pages of ${describeOperation(step.operation)}`),
    ...(lost.length > 0 ? [some([...new Set(lost)])] : []),
    ...(others.length > 0 ? [`the same on ${nodeNames(others)}`] : []),
    ...(disk.mapped.size > 0 ? ['changes to mapped files since their last sync'] : []),
  ]
}

function describeLoss({operation}: Step, remainder: Remainder): string {
  if (!isTorn(remainder)) return describeOperation(operation, {brief: true})
  const {from, to, keepsSize} = remainder
  const part = `${from > operation.at ? 'the first' : 'the last'} ${formatCount(operation.length - (to - from))} bytes`
  return `${from === to ? 'the data' : part} of ${describeOperation(operation)}${keepsSize ? ', with its length kept' : ''}`
}

function labSource(name: string, title: string, selector: CrashSelector, nodes: number): string {
  const fields = Object.entries(selector).map(([field, value]) => `${field}: ${JSON.stringify(value)}`)
  return `import {lab} from 'chronik/lab'

export default lab(
  {name: '${name}', proves: 'The cluster recovers from this crash.', cluster: {nodes: ${nodes}}, damages: true},
  ({crashStates, step}) =>
    step(${JSON.stringify(title)}, () =>
      crashStates.check({${fields.join(', ')}}),
    ),
)
`
}
