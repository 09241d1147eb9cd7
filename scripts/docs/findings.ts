import {type Finding, PROGRAM_RUNNER} from '../findings/finding.ts'
import {FINDINGS} from '../findings/index.ts'
import {code, table} from './markdown.ts'

const SECTIONS: ReadonlyArray<[Finding['kind'], string, string]> = [
  ['new', 'Bugs without an upstream report', 'A search of public issues found no report of these, or only of a part.'],
  [
    'known',
    'Known bugs',
    'Others have reported these. Many were known when the suites were written, so they do not show how often chronik finds a new bug.',
  ],
  ['documented', 'Documented behaviour', 'These follow from a design or a default, and are not bugs.'],
]

export function findingsReference(): string[] {
  return SECTIONS.flatMap(([kind, heading, introduction]) => [
    `## ${heading}`,
    introduction,
    table(
      ['Program and id', 'Finding', 'Upstream', 'Command', 'Control', 'Tested'],
      FINDINGS.filter(one => one.kind === kind).map(one => [
        `${one.program}, ${code(one.id)}`,
        one.text,
        one.upstream ?? '',
        commandOf(one),
        one.control?.text ?? '',
        requirementOf(one),
      ]),
    ),
  ])
}

function commandOf(finding: Finding): string {
  const {id, reproduction, programLab, search} = finding
  if (programLab) return code(`node ${PROGRAM_RUNNER} ${id}`)
  if (search) return code(`chronik ${search}`)
  if (!reproduction) throw new Error(`The finding ${id} has no command. Give it one, or remove it.`)
  const variables = Object.entries(reproduction.env ?? {}).map(([name, value]) => `${name}=${value} `)
  return code(`${variables.join('')}chronik ${reproduction.command}`)
}

function requirementOf({reproduction, programLab}: Finding): string {
  return reproduction || programLab ? 'Every run' : 'No test: only some runs'
}
