// Presents a finding as a verdict.
import type {AcceptedList} from '../../contracts/accepted-findings.ts'
import type {CrashFinding, KnownFinding, OriginalProgram} from '../../contracts/crash-search.ts'
import {withAcceptance} from '../../judge/accepted-findings.ts'
import {fail, type Judgement, unknown, type VerdictLine} from '../../judge/verdict.ts'
import {CAUSES, describeCause} from '../diagnosis/causes.ts'
import {siteOf} from '../trace/sites.ts'
import {firstCrashOf, isCleanStop} from '../trace/timeline.ts'
import {describeLosses, describeState, headlineOf, operationsAround, traceLines} from './describe.ts'
import type {Finding, Findings} from './findings.ts'
import {selectorOf} from './selector.ts'
import {isBeforeFirstAcknowledgement, signatureOf} from './signature.ts'

/** How many operations are shown on each side of the crash. */
const DISTANCE = {terminal: 3, report: 10}

const UNDECIDED = {
  intermittent: 'no cause is given, because it does not fail every time',
  'not isolated': 'no single file operation was shown to cause it',
  'no time': 'the search ended before its diagnosis',
  'no crash': 'it happened in the traced run itself',
} as const

export interface TitledJudgement {
  title: string
  judgement: Judgement
}

export interface Presentation {
  known?: KnownFinding
  original?: OriginalProgram
  whyWarning?: ReturnType<Findings['whyWarning']>
  accepted?: AcceptedList
  /** Its folder, relative to that of the run, and the command for its lab. */
  saved?: {dir: string; rerun: string}
}

export function verdictOf(finding: Finding, presentation: Presentation): TitledJudgement {
  const {known, original, accepted, saved} = presentation
  const whyWarning = presentation.whyWarning === 'accepted' ? undefined : presentation.whyWarning
  const {state, violation, culprit, repeats, fileSystems} = finding
  const [first, isEarly] = [firstCrashOf(state), isBeforeFirstAcknowledgement(state)]
  const hasCrash = culprit !== undefined || !isCleanStop(state)
  const lines = [
    ...labelled('first', first && [describeState(first)]),
    ...labelled('trace', hasCrash ? traceLines(state, culprit?.step, DISTANCE.terminal) : []),
    ...labelled('lost', hasCrash ? describeLosses(state) : []),
    ...labelled('log', violation.output),
    ...labelled('cause', culprit && [describeCause(culprit)]),
    ...labelled('fix', culprit && [CAUSES[culprit.cause].advice]),
    ...labelled('where', finding.undecided === 'no crash' ? [] : [describeFileSystems(finding)]),
    ...labelled('when', isEarly ? ['nothing had been acknowledged yet'] : []),
    ...labelled('known', known && [`${known.title}; see docs/findings.md`]),
    ...labelled('note', whyWarning && [describeWarning(whyWarning, finding)]),
    ...labelled('state', [describeRepeats(finding)]),
    ...labelled('files', saved && [`its disks, output and bug report are in ${saved.dir}, beside this lab:`]),
    ...labelled('see', saved && [saved.rerun]),
  ]
  const site = culprit && siteOf(culprit.step.operation)
  const crash: CrashFinding = {
    cause: culprit?.cause,
    call: site?.call,
    file: site?.file,
    isPossibleOnExt4: fileSystems.includes('ext4'),
    selector: selectorOf(finding, original),
    harm: violation.harm,
    fileSystems,
    repeats,
    isRepaired: finding.isRepaired,
    isBeforeFirstAcknowledgement: isEarly || undefined,
    known: known?.id,
    dir: saved?.dir,
    node: state.node,
    operations: hasCrash ? operationsAround(state, culprit?.step, DISTANCE.report) : [],
  }
  const title = headlineOf(finding)
  const parts = {expected: 'the program recovers', seen: violation.message, nodes: violation.nodes, lines}
  const failed = {...fail({...parts, because: culprit && describeCause(culprit)}), crash}
  if (whyWarning) return {title, judgement: {...failed, result: 'not applicable', warning: true}}
  if (finding.isUnconfirmed) {
    const because = 'a real kill did not repeat it, and the trace does not show every change to mapped files'
    return {title, judgement: {...unknown({...parts, because}), crash}}
  }
  const loss = violation.harm === 'loss' ? {loss: {permitted: false, summary: violation.message}} : {}
  return {title, judgement: withAcceptance({...failed, ...loss}, signatureOf(finding), accepted)}
}

function labelled(label: string, texts: readonly string[] = []): VerdictLine[] {
  return texts.map((text, at) => ({label: at === 0 ? label : '', text}))
}

export function describeFileSystems({fileSystems}: Finding): string {
  const real = fileSystems.filter(model => model !== 'posix').map(model => (model === 'xfs' ? 'XFS' : model))
  return real.length > 0 ? `possible on ${real.join(' and ')}` : 'only where nothing beyond POSIX is guaranteed'
}

function describeWarning(why: NonNullable<Presentation['whyWarning']>, {fileSystems}: Finding): string {
  if (why === 'repaired') return 'the cluster recovers from this state, so replication repairs or hides the damage'
  return why === 'other bug'
    ? 'this is another bug, at an operation that the original program had too; it fails verify crash-points'
    : `it fails the run with --file-system ${fileSystems.at(-1)}`
}

export function describeRepeats({repeats: {failed, tried}, undecided}: Finding): string {
  return `fails ${failed} of ${tried}${undecided ? `; ${UNDECIDED[undecided]}` : ', and passes without the cause'}`
}
