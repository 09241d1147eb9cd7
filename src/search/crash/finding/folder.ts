// Writes what a maintainer needs of a finding: its disks, its evidence, a bug report, and a lab.

import {basename, join} from 'node:path'
import type {OriginalProgram} from '../../../base/contracts/crash-search.ts'
import {BUG_REPORT, makeFindingFolder, regressionTestOf, writeFindingFile} from '../../../base/io/node/finding-files.ts'
import {writeImage} from '../../../disk/power-loss/states/image-files.ts'
import type {Program} from '../subject.ts'
import {disksAfter} from '../trace/timeline.ts'
import {bugReport, type Reported} from './bug-report.ts'
import {codeLines, wholeCodeOf} from './code.ts'
import {headlineOf} from './describe.ts'
import {type Finding, shownOf} from './finding.ts'
import type {SameFix} from './same-fix.ts'
import {selectorOf} from './selector.ts'

interface FolderOptions extends Pick<Reported, 'known' | 'redact'> {
  /** The command that runs a lab. */
  rerun(lab: string): string
}

export function writeFinding(all: SameFix, dir: string, {known, redact, rerun}: FolderOptions): void {
  const finding = shownOf(all[0])
  const file = basename(regressionTestOf(dir))
  const program = programOf(finding)
  const stacks = codeLines(wholeCodeOf(finding))
  const files = {
    ...finding.evidence(),
    ...program.files,
    ...(stacks.length > 0 && {'stacks.txt': `${stacks.join('\n')}\n`}),
    [BUG_REPORT]: bugReport(all, {program, known, redact, test: {file, command: rerun(`./${file}`)}}),
  }
  for (const [name, contents] of Object.entries(files)) writeFindingFile(join(dir, name), contents)
  for (const [node, disk] of disksAfter(finding.state)) {
    makeFindingFolder(join(dir, `n${node}`))
    writeImage(disk.current, join(dir, `n${node}`))
  }
}

export function writeLab(finding: Finding, dir: string, original: OriginalProgram | undefined): void {
  writeFindingFile(regressionTestOf(dir), labSource(basename(dir), finding, original))
}

function programOf({subject, state}: Finding): Program {
  return subject.programFor?.(state.timeline.script) ?? subject.program
}

function labSource(name: string, finding: Finding, original: OriginalProgram | undefined): string {
  const {command, nodes} = programOf(finding)
  const subject = command ? {command} : {cluster: {nodes}, damages: true}
  return `import {lab} from 'chronik/lab'

export default lab(
  ${literal({name, proves: 'The program recovers from this crash.', ...subject}, '  ')},
  ({crashStates, step}) =>
    step(${JSON.stringify(headlineOf(shownOf(finding)))}, () =>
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
