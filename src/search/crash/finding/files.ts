// What the crash search supplies for the folder of a finding: its bug report, its evidence, its disks and its lab.

import {join} from 'node:path'
import type {KnownFinding} from '../../../base/contracts/accepted-findings.ts'
import type {OriginalProgram} from '../../../base/contracts/crash-search.ts'
import type {BugReport} from '../../../base/finding/bug-report.ts'
import {type FindingFiles, labTest, makeFindingFolder} from '../../../base/finding/folder.ts'
import {indented, labFile, literal} from '../../../base/finding/lab-file.ts'
import {writeImage} from '../../../disk/power-loss/states/image-files.ts'
import {injectedStep} from '../diagnosis/error.ts'
import {faultsOf} from '../diagnosis/same-faults.ts'
import type {Program} from '../subject.ts'
import {disksAfter, firstCrashOf, isCleanStop} from '../trace/timeline.ts'
import {codeLines, codeOf, wholeCodeOf} from './code.ts'
import {describeLosses, describeState, headlineOf, traceLines} from './describe.ts'
import {type Finding, shownOf} from './finding.ts'
import {describeHarm} from './harm.ts'
import {requestLines} from './requests.ts'
import type {SameFix} from './same-fix.ts'
import {selectorOf} from './selector.ts'
import {isBeforeFirstAcknowledgement} from './signature.ts'
import {describeFileSystems, describeOthers, describeRepeats} from './verdict.ts'

const OPERATIONS_AROUND = 6
/** As in `etcd 3.7.5, /opt/etcd`. */
const INSTALLED_AT = /(?<=^[\w -]+ \d[\w.+-]*), \/.*$/

export function filesOf(findings: SameFix, test: string, known: KnownFinding | undefined): FindingFiles {
  const finding = shownOf(findings[0])
  const stacks = codeLines(wholeCodeOf(finding))
  const evidence = {
    ...finding.evidence(),
    ...programOf(finding).files,
    ...(stacks.length > 0 && {'stacks.txt': `${stacks.join('\n')}\n`}),
  }
  return {report: bugReportOf(findings, known), test: labTest(test), evidence}
}

export function writeDisks(finding: Finding, dir: string): void {
  for (const [node, disk] of disksAfter(shownOf(finding).state)) {
    makeFindingFolder(join(dir, `n${node}`))
    writeImage(disk.current, join(dir, `n${node}`))
  }
}

export function testOf(name: string, finding: Finding, original: OriginalProgram | undefined): string {
  const {command, nodes} = programOf(finding)
  const subject = command ? {command} : {cluster: {nodes}, damages: true, skipsIdleTime: true}
  const check = `crashStates.check(${literal(selectorOf(finding, original))}),`
  const step = `step(${literal(headlineOf(shownOf(finding)))}, () =>\n${indented(check)}\n)`
  return labFile({
    options: {name, proves: 'The program recovers from this crash.', ...subject},
    run: `({crashStates, step}) =>\n${indented(step)}`,
  })
}

function programOf({subject, state}: Finding): Program {
  return subject.programFor?.(state.timeline.script) ?? subject.program
}

function bugReportOf(findings: SameFix, known: KnownFinding | undefined): BugReport {
  const finding = shownOf(findings[0])
  const {state, violation, culprit, cause} = finding
  const program = programOf(finding)
  const first = firstCrashOf(state)
  const losses = describeLosses(state)
  const code = codeLines(codeOf(finding))
  const harm = describeHarm(finding)
  const others = describeOthers(findings)
  const hasCrash = culprit !== undefined || !isCleanStop(state)
  const facts = [
    first && `First crash: ${describeState(first)}.`,
    `${first ? 'Second crash' : 'Trigger'}: ${headlineOf(finding)}.`,
    losses.length > 0 && `Changes that have not reached the disk: ${losses.join('; ')}.`,
    `Result: ${harm}.`,
    isBeforeFirstAcknowledgement(state) && violation.harm !== 'loss' && 'No write had been acknowledged yet.',
    known && `It matches the known bug ${known.id}: ${known.text}`,
  ]
  return {
    title: `${faultWords(finding)}: ${harm}`,
    program: [...packagesOf(finding), ...program.summary.map(line => line.replace(INSTALLED_AT, ''))],
    happens: [
      {list: facts},
      {caption: 'The requests to the adapter, without reads:', block: requestLines(finding)},
      {caption: 'The output after the crash:', block: violation.traceback ?? violation.output ?? []},
    ],
    cause: [
      cause && `In short, ${cause.text}.`,
      {block: code},
      hasCrash && {
        caption: 'The file operations around the crash:',
        block: traceLines(state, culprit?.step, OPERATIONS_AROUND),
      },
      others.length > 0 && 'The same mistake also causes:',
      {list: others},
      cause && `Suggested fix: ${cause.advice}.`,
    ],
    reproduce: [
      `${methodOf(finding)} The failure was ${describeRepeats(finding)}.`,
      {
        markdown: `The files that are named below are in the folder of this report.${code.length > 0 ? ' `stacks.txt` has the whole stacks.' : ''}`,
      },
      {markdown: program.instructions},
    ],
  }
}

function faultWords({state, culprit}: Finding): string {
  const {injected, event} = state.timeline
  if (event?.failed || state.timeline.failure) return 'Without a crash'
  if (!culprit && isCleanStop(state)) return 'After a restart'
  const crash = state.losses.size > 0 ? 'a power loss' : 'a kill'
  if (!injected || !injectedStep(state)) return `After ${crash}`
  const needsCrash = state.losses.size > 0 || (culprit !== undefined && !culprit.step.operation.isInjected)
  return `After a failed ${injected.step.operation.kind}${needsCrash ? ` and ${crash}` : ''}`
}

function methodOf(finding: Finding): string {
  const {state} = finding
  const {losses} = state
  if (state.timeline.failure) return 'The test tool chronik sent these requests to the program, and injected no fault.'
  const recorded = 'The test tool chronik recorded the file operations of the unchanged program.'
  if (isCleanStop(state)) return `${recorded} It then started the program again on the files that it had left.`
  return [
    recorded,
    faultsOf(state).some(fault => 'error' in fault) && 'It made one system call fail, as on a full or faulty disk.',
    losses.size > 0
      ? `It then started the program on files that lack unsynced changes, as after a power loss. That is ${describeFileSystems(finding)}.`
      : 'It then started the program on the files as they were at that moment, as after SIGKILL.',
  ]
    .filter(Boolean)
    .join(' ')
}

/** The libraries on the stacks. The outermost library is the one under test, and comes first. */
function packagesOf(finding: Finding): string[] {
  const packages = wholeCodeOf(finding).flatMap(({frames}) => frames.toReversed().flatMap(frame => frame.package ?? []))
  return [...new Set(packages.flatMap(({name, version}) => (version ? `${name} ${version}` : [])))]
}
