import {isFrequent} from '../findings/expectations.ts'
import type {Finding, Rate} from '../findings/finding.ts'
import {FINDINGS, readRates} from '../findings/index.ts'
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
  const rates = readRates()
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
        requirementOf(one, rates[one.id]),
      ]),
    ),
  ])
}

function commandOf({reproduction, needsAdapter}: Finding): string {
  if (needsAdapter) return '`crash`, with [an adapter](your-program.md#a-storage-library)'
  if (!reproduction) return '`verify crash-points`, with [an engine file](your-program.md)'
  const variables = Object.entries(reproduction.env ?? {}).map(([name, value]) => `${name}=${value} `)
  return code(`${variables.join('')}chronik ${reproduction.command}`)
}

function requirementOf({reproduction}: Finding, rate: Rate | undefined): string {
  if (!reproduction) return 'No test'
  if (!reproduction.isIntermittent) return 'Every run'
  return isFrequent(rate) ? 'Within five runs' : 'Some runs'
}
