// Presents a finding as a verdict.

import {isDeepStrictEqual} from 'node:util'
import type {CrashSignature, KnownFinding} from '../../../base/contracts/accepted-findings.ts'
import type {CrashFinding, FailedCell, FileAtCrash, OriginalProgram} from '../../../base/contracts/crash-search.ts'
import {fileSystemWords} from '../../../base/contracts/power-loss.ts'
import {count} from '../../../base/plural.ts'
import {slug} from '../../../base/slug.ts'
import {fail, type Judgement, labelled, unknown} from '../../../checks/verdict.ts'
import {siteOf} from '../../../disk/tracer/sites.ts'
import type {FindingReporter, SavedFiles} from '../../../lab/finding-reporter.ts'
import {firstCrashOf, isCleanStop} from '../trace/timeline.ts'
import {anomaliesOf} from './anomalies.ts'
import {codeLines, codeOf} from './code.ts'
import {describeLosses, describeState, headlineOf, operationsAround, traceLines} from './describe.ts'
import {type Finding, shownOf} from './finding.ts'
import {describeHarm} from './harm.ts'
import {requestCount, requestLines} from './requests.ts'
import type {SameFix} from './same-fix.ts'
import {selectorOf} from './selector.ts'
import type {WarningReason} from './severity.ts'
import {isBeforeFirstAcknowledgement, signaturesOf, widestSignatureOf} from './signature.ts'

/** How many operations are shown on each side of the crash. */
const DISTANCE = {terminal: 3, report: 10}
const OTHERS_MAX = 4

const UNDECIDED = {
  intermittent: 'no cause is given, because it does not fail every time',
  'not isolated': 'no single file operation was shown to cause it',
  'no time': 'the search ended before its diagnosis',
  'no crash': 'it happened in the traced run itself',
  'clean stop': 'it needs no crash and no error, so no file operation is to blame',
} as const

const NO_CAUSE = 'no cause is given, because the checks have confirmed none'

export interface TitledJudgement {
  title: string
  judgement: Judgement
  /** The number under which the verdict has been printed, if it has been. */
  number?: string
}

export interface Presentation {
  known?: KnownFinding
  original?: OriginalProgram
  whyWarning?: WarningReason
  saved?: SavedFiles
  files?: FileAtCrash[]
  cells?: FailedCell[]
}

export function verdictOf(findings: SameFix, presentation: Presentation, reporter: FindingReporter): TitledJudgement {
  const finding = shownOf(findings[0])
  const {known, original, saved, files, cells = []} = presentation
  const whyWarning = presentation.whyWarning === 'accepted' ? undefined : presentation.whyWarning
  const {state, violation, culprit, cause, repeats, fileSystems} = finding
  const first = firstCrashOf(state)
  // A loss concerns the writes that were acknowledged after the crash.
  const isEarly = isBeforeFirstAcknowledgement(state) && violation.harm !== 'loss'
  const hasCrash = culprit !== undefined || !isCleanStop(state)
  const harm = describeHarm(finding)
  const code = codeOf(finding)
  const lines = [
    ...labelled('first', first && [describeState(first)]),
    ...labelled('calls', requestLines(finding)),
    ...labelled('trace', hasCrash ? traceLines(state, culprit?.step, DISTANCE.terminal) : []),
    ...labelled('lost', hasCrash ? describeLosses(state) : []),
    ...labelled('log', violation.output),
    ...labelled('cause', cause && [cause.text]),
    ...labelled('code', codeLines(code)),
    ...labelled('also', describeOthers(findings)),
    ...labelled('fix', cause && [cause.advice]),
    ...labelled('where', finding.undecided === 'no crash' || !hasCrash ? [] : [describeFileSystems(finding)]),
    ...labelled('when', isEarly ? ['nothing had been acknowledged yet'] : []),
    ...labelled('known', known && [`docs/findings.md lists this bug as ${known.id}`]),
    ...labelled('note', whyWarning && [describeWarning(whyWarning, finding)]),
    ...labelled('proof', [describeRepeats(finding)]),
  ]
  const site = culprit && siteOf(culprit.step.operation)
  const crash: CrashFinding = {
    cause: cause?.name,
    call: site?.call,
    file: site?.file,
    isPossibleOnExt4: fileSystems.includes('ext4'),
    selector: selectorOf(findings[0], original),
    harm: violation.harm,
    fileSystems,
    repeats,
    isRepaired: finding.isRepaired,
    isBeforeFirstAcknowledgement: isEarly || undefined,
    known: known?.id,
    node: state.node,
    operations: hasCrash ? operationsAround(state, cause && culprit?.step, DISTANCE.report) : [],
    code: code.length > 0 ? code : undefined,
    files: hasCrash && files?.length ? files : undefined,
    cells,
    requests: requestCount(state),
  }
  const title = headlineOf(finding)
  const parts = {expected: 'the program recovers', seen: harm, nodes: violation.nodes, lines}
  const failed = fail({...parts, anomalies: anomaliesOf(violation, harm), because: cause?.text})
  const name = slug(`${crash.cause ?? crash.harm} ${crash.file ?? ''}`)
  const reported = (judgement: Judgement, signature?: CrashSignature): TitledJudgement => ({
    title,
    judgement: reporter.report(judgement, {of: 'crash', details: crash, name, saved, signature}),
  })
  if (whyWarning) return reported({...failed, result: 'not applicable', warning: true})
  if (findings[0].isUnconfirmed) {
    const because = 'a real kill did not repeat it, and the trace does not show every change to mapped files'
    return reported(unknown({...parts, reason: 'undecided', because}))
  }
  const lost = findings.map(shownOf).find(one => one.violation.harm === 'loss')
  const loss = lost && {loss: {permitted: false, summary: lost.violation.message}}
  const [signature] = signaturesOf(findings)
  const widest = signaturesOf(findings, widestSignatureOf)
  const entries = signature && !isDeepStrictEqual(widest, [signature]) ? widest : undefined
  return reported({...failed, ...loss, acceptedBy: entries}, signature)
}

/** The other failures that the same fix cures, each with its trigger. */
export function describeOthers([first, ...others]: SameFix): string[] {
  const describe = (one: Finding): string => `${headlineOf(shownOf(one))}: ${describeHarm(shownOf(one))}`
  const all = [...new Set(others.map(describe))].filter(text => text !== describe(first))
  return all.length > OTHERS_MAX + 1 ? [...all.slice(0, OTHERS_MAX), `and ${all.length - OTHERS_MAX} more`] : all
}

export function describeFileSystems({fileSystems}: Finding): string {
  const real = fileSystems.filter(model => model !== 'posix')
  return real.length > 0
    ? `possible on ${fileSystemWords(real)}`
    : 'possible on a file system that guarantees only POSIX'
}

function describeWarning(why: WarningReason, {fileSystems}: Finding): string {
  if (why === 'repaired') return 'the cluster recovers from this crash, so replication repairs or hides the damage'
  return `it fails the run with --file-system ${fileSystems.at(-1)}`
}

export function describeRepeats({repeats: {failed, tried}, undecided, cause}: Finding): string {
  const conclusion = undecided ? UNDECIDED[undecided] : (cause?.prediction ?? NO_CAUSE)
  return `reproduced ${failed} of ${count(tried, 'time')}; ${conclusion}`
}
