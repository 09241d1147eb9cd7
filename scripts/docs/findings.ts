import {type Finding, PROGRAM_RUNNER} from '../../src/engines/findings/finding.ts'
import {FINDINGS} from '../../src/engines/findings/index.ts'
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

/** The labs in examples/findings, by their paths. Each has its command in a comment. */
export function findingLabs(read: (path: string) => string): Record<string, () => string> {
  const labs = FINDINGS.flatMap(({id, reproduction}) => {
    const path = `examples/findings/${id}.ts`
    if (!reproduction?.command.includes(path)) return []
    return [[path, () => read(path).replace(/^\/\/ chronik .*$/m, () => `// chronik ${reproduction.command}`)]]
  })
  return Object.fromEntries(labs)
}

function commandOf(finding: Finding): string {
  const {id, reproduction, programLab, search} = finding
  if (programLab) return code(`node ${PROGRAM_RUNNER} ${id}`)
  if (search) return code(`chronik ${search}`)
  if (!reproduction) throw new Error(`The finding ${id} has no command. Give it one, or remove it.`)
  const variables = Object.entries(reproduction.env ?? {}).map(([name, value]) => `${name}=${value} `)
  return code(`${variables.join('')}chronik ${reproduction.command}`)
}

function requirementOf({reproduction, programLab, recognition}: Finding): string {
  if (recognition) return 'Every run; recognised'
  return reproduction || programLab ? 'Every run' : 'No test: only some runs'
}
