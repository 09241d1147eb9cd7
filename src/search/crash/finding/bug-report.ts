// A finding as a bug report for the program's maintainers, who need not know chronik.

import type {KnownFinding} from '../../../base/contracts/accepted-findings.ts'
import {withoutLocalPaths} from '../../../base/local-paths.ts'
import {codeBlock, markdownDocument, text} from '../../../base/markdown-text.ts'
import {packageVersion} from '../../../base/package-root.ts'
import {redactText} from '../../../base/secrets.ts'
import {injectedStep} from '../diagnosis/error.ts'
import {faultsOf} from '../diagnosis/same-faults.ts'
import type {Program} from '../subject.ts'
import {firstCrashOf, isCleanStop} from '../trace/timeline.ts'
import {explanationOf} from './advice.ts'
import {codeLines, codeOf, wholeCodeOf} from './code.ts'
import {describeLosses, describeState, headlineOf, traceLines} from './describe.ts'
import {type Finding, shownOf} from './finding.ts'
import {describeHarm} from './harm.ts'
import {requestLines} from './requests.ts'
import type {SameFix} from './same-fix.ts'
import {isBeforeFirstAcknowledgement} from './signature.ts'
import {describeFileSystems, describeOthers, describeRepeats} from './verdict.ts'

const OPERATIONS_AROUND = 6
const TITLE_CHARACTERS = 140
/** As in `etcd 3.7.5, /opt/etcd`. */
const INSTALLED_AT = /(?<=^[\w -]+ \d[\w.+-]*), \/.*$/

export interface Reported {
  program: Program
  known?: KnownFinding
  redact?(text: string): string
  /** The name of the regression test's file, and the command that runs it. */
  test: {file: string; command: string}
}

export function bugReport(findings: SameFix, {program, known, redact = String, test}: Reported): string {
  const {shareable, sentence, block, list} = writerWith(redact)
  const finding = shownOf(findings[0])
  const {state, violation, culprit} = finding
  const first = firstCrashOf(state)
  const losses = describeLosses(state)
  const code = codeLines(codeOf(finding))
  const harm = shareable(describeHarm(finding))
  const explanation = culprit && explanationOf(state, culprit)
  const output = violation.traceback ?? violation.output ?? []
  const requests = requestLines(finding)
  const others = describeOthers(findings)
  const hasCrash = culprit !== undefined || !isCleanStop(state)
  const title = `${faultWords(finding)}: ${harm}`
  return markdownDocument([
    `# ${text(title.length > TITLE_CHARACTERS ? `${title.slice(0, TITLE_CHARACTERS).replace(/\s+\S*$/, '')} …` : title)}`,
    '## Program and version',
    block([
      ...packagesOf(finding),
      ...program.summary.map(line => line.replace(INSTALLED_AT, '')),
      `Linux ${process.arch}`,
    ]),
    '## What happens',
    list([
      first && `First crash: ${describeState(first)}.`,
      `${first ? 'Second crash' : 'Trigger'}: ${headlineOf(finding)}.`,
      losses.length > 0 && `Changes that have not reached the disk: ${losses.join('; ')}.`,
      `Result: ${harm}.`,
      isBeforeFirstAcknowledgement(state) && violation.harm !== 'loss' && 'No write had been acknowledged yet.',
      known && `It matches the known bug \`${known.id}\`: ${known.text}`,
    ]),
    requests.length > 0 && `The requests to the adapter, without reads:\n\n${block(requests)}`,
    output.length > 0 && `The output after the crash:\n\n${block(output)}`,
    hasCrash && '## Cause',
    explanation && sentence(`In short, ${explanation.cause}.`),
    code.length > 0 && block(code),
    hasCrash &&
      `The file operations around the crash:\n\n${block(traceLines(state, culprit?.step, OPERATIONS_AROUND))}`,
    others.length > 0 && `The same mistake also causes:\n\n${list(others)}`,
    explanation && sentence(`Suggested fix: ${explanation.advice}.`),
    '## How to reproduce it',
    sentence(`${methodOf(finding)} The failure was ${describeRepeats(finding)}.`),
    `The files that are named below are in the folder of this report.${code.length > 0 ? ' `stacks.txt` has the whole stacks.' : ''}`,
    program.instructions,
    sentence(`With chronik, the regression test ${test.file} repeats the crash. It passes once the bug is fixed:`),
    block([test.command]),
  ])
}

interface Writer {
  shareable(value: string): string
  sentence(value: string): string
  block(lines: readonly string[]): string
  list(items: ReadonlyArray<string | false | undefined>): string
}

/** Paths and secrets are removed before the text is escaped, because they could not be recognised afterwards. */
function writerWith(redact: (text: string) => string): Writer {
  const shareable = (value: string): string => withoutLocalPaths(redactText(redact(value)).shown, process.cwd())
  const sentence = (value: string): string => text(shareable(value))
  return {
    shareable,
    sentence,
    block: lines => codeBlock(lines.flatMap(line => shareable(line).split('\n'))),
    list: items => items.flatMap(item => (item ? `- ${sentence(item)}` : [])).join('\n'),
  }
}

function faultWords({state, culprit}: Finding): string {
  const {injected, event} = state.timeline
  if (event?.failed) return 'Without a crash'
  if (!culprit && isCleanStop(state)) return 'After a restart'
  const crash = state.losses.size > 0 ? 'a power loss' : 'a kill'
  if (!injected || !injectedStep(state)) return `After ${crash}`
  const needsCrash = state.losses.size > 0 || (culprit !== undefined && !culprit.step.operation.isInjected)
  return `After a failed ${injected.step.operation.kind}${needsCrash ? ` and ${crash}` : ''}`
}

function methodOf(finding: Finding): string {
  const {state} = finding
  const {losses} = state
  const recorded = `The test tool chronik ${packageVersion()} recorded the file operations of the unchanged program.`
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
