// Writes what a maintainer needs of a finding: its disks, its evidence, a bug report, and a lab.

import {mkdirSync, rmSync, writeFileSync} from 'node:fs'
import {basename, dirname, join} from 'node:path'
import {codeBlock, text} from '../../base/markdown-text.ts'
import type {KnownFinding, OriginalProgram} from '../../contracts/crash-search.ts'
import {CAUSES, describeCause} from '../diagnosis/causes.ts'
import {writeImage} from '../model/image-files.ts'
import type {Program} from '../subject.ts'
import {disksAfter, firstCrashOf} from '../trace/timeline.ts'
import {describeLosses, describeState, headlineOf, traceLines} from './describe.ts'
import type {Finding} from './findings.ts'
import {selectorOf} from './selector.ts'
import {describeFileSystems, describeRepeats} from './verdict.ts'

const OPERATIONS_AROUND = 8

export function writeFinding(finding: Finding, dir: string, rerun: string, known: KnownFinding | undefined): void {
  const files = {...finding.evidence(), ...programOf(finding).files, 'report.md': bugReport(finding, rerun, known)}
  for (const [name, contents] of Object.entries(files)) {
    mkdirSync(dirname(join(dir, name)), {recursive: true, mode: 0o700})
    writeFileSync(join(dir, name), contents, {mode: name.endsWith('.sh') ? 0o700 : 0o600})
  }
  for (const [node, disk] of disksAfter(finding.state)) {
    mkdirSync(join(dir, `n${node}`), {recursive: true, mode: 0o700})
    writeImage(disk.current, join(dir, `n${node}`))
  }
}

/** It is written beside the folder, as `DIR.ts`. */
export function writeLab(finding: Finding, dir: string, original: OriginalProgram | undefined): void {
  writeFileSync(`${dir}.ts`, labSource(basename(dir), finding, original), {mode: 0o600})
}

export function removeFinding(dir: string): void {
  for (const path of [dir, `${dir}.ts`]) rmSync(path, {recursive: true, force: true})
}

function programOf({subject, state}: Finding): Program {
  return subject.programFor?.(state.timeline.script) ?? subject.program
}

function bugReport(finding: Finding, rerun: string, known: KnownFinding | undefined): string {
  const {state, violation, culprit} = finding
  const [first, losses] = [firstCrashOf(state), describeLosses(state)]
  const paragraphs = [
    `# ${text(`${headlineOf(finding)}: ${violation.message}`)}`,
    '## What happens',
    text(
      `This crash state ${describeRepeats(finding)}. It is ${describeFileSystems(finding).replace(/^only/, 'possible only')}.`,
    ),
    known && text(`It matches a known bug: ${known.title}.`),
    first && text(`The program was recovering from a first crash: ${describeState(first)}.`),
    'The file operations around the crash:',
    codeBlock(traceLines(state, culprit?.step, OPERATIONS_AROUND)),
    losses.length > 0 && `The disk lacks:\n\n${losses.map(loss => `- ${text(loss)}`).join('\n')}`,
    violation.output?.length && `The program then prints:\n\n${codeBlock(violation.output)}`,
    culprit && `## Cause\n\n${text(describeCause(culprit))}.`,
    culprit && text(`Suggested fix: ${CAUSES[culprit.cause].advice}.`),
    '## Program and settings',
    codeBlock(programOf(finding).summary),
    '## How to reproduce it',
    programOf(finding).instructions,
    'With chronik, this test traces the program again and repeats the crash. It passes once the bug is fixed.',
    codeBlock([rerun]),
  ]
  return `${paragraphs.filter(Boolean).join('\n\n')}\n`
}

function labSource(name: string, finding: Finding, original: OriginalProgram | undefined): string {
  const {command, nodes} = programOf(finding)
  const subject = command ? {command} : {cluster: {nodes}, damages: true}
  return `import {lab} from 'chronik/lab'

export default lab(
  ${literal({name, proves: 'The program recovers from this crash.', ...subject}, '  ')},
  ({crashStates, step}) =>
    step(${JSON.stringify(headlineOf(finding))}, () =>
      crashStates.check(${literal(selectorOf(finding, original), '      ')}),
    ),
)
`
}

/** An object as source code, with one field on each line. */
function literal(value: unknown, indent: string): string {
  if (Array.isArray(value) && value.length <= 2) return `[${value.map(item => literal(item, indent)).join(', ')}]`
  if (Array.isArray(value))
    return `[\n${value.map(item => `${indent}  ${literal(item, indent)},\n`).join('')}${indent}]`
  if (typeof value !== 'object' || value === null) return JSON.stringify(value)
  const fields = Object.entries(value).filter(([, field]) => field !== undefined)
  const lines = fields.map(([name, field]) => `${indent}  ${name}: ${literal(field, `${indent}  `)},\n`)
  return lines.length === 0 ? '{}' : `{\n${lines.join('')}${indent}}`
}
