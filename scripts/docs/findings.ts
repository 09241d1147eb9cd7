import {type Finding, PROGRAM_RUNNER, UPSTREAM_CHECKED_ON, type Upstream} from '../../src/engines/findings/finding.ts'
import {FINDINGS} from '../../src/engines/findings/index.ts'
import {code, table} from './markdown.ts'

const SECTIONS: Record<Upstream['state'], {heading: string; introduction: string}> = {
  fixed: {heading: 'Fixed upstream', introduction: 'The project has merged a fix.'},
  'fix proposed': {
    heading: 'A fix is proposed',
    introduction:
      'A pull request or a branch has a fix, which is not merged. The maintainers may not have reviewed it.',
  },
  reported: {heading: 'Reported', introduction: 'Others have described these. No fix was found.'},
  'no report found': {
    heading: 'No report was found',
    introduction: 'A report may exist nevertheless. The column "Upstream" names what resembles a finding.',
  },
  documented: {
    heading: 'Documented behaviour',
    introduction: 'These follow from a design or a default, and are not bugs.',
  },
}

const METHOD = [
  `The upstream states are those of ${UPSTREAM_CHECKED_ON}.`,
  "They come from stored copies of the projects' Git histories, including the branches of pull requests, and from a search of stored GitHub issues.",
  'Such copies lag behind, and lack other trackers and mailing lists. A fix was tested only where the row has a control.',
  'This page does not say who found a bug first. Many were known when the suites were written, so they do not show how likely chronik is to find an unknown one.',
].join(' ')

export function findingsReference(): string[] {
  const sections = Object.entries(SECTIONS).flatMap(([state, {heading, introduction}]) => [
    `## ${heading}`,
    introduction,
    table(
      ['Program and id', 'Finding', 'Upstream', 'Command', 'Control', 'Tested'],
      FINDINGS.filter(one => one.upstream.state === state).map(one => [
        `${one.program}, ${code(one.id)}`,
        one.text,
        upstreamOf(one),
        commandOf(one),
        one.control?.text ?? '',
        requirementOf(one),
      ]),
    ),
  ])
  return [METHOD, ...sections]
}

/** The state in a few words, as the README gives it. */
export function stateInWords(upstream: Upstream): string {
  if (upstream.state === 'fixed') return upstream.release ? `Fixed in ${upstream.release}` : 'Fixed, not yet released'
  return upstream.state.replace(/^./, first => first.toUpperCase())
}

/** The heading gives the state, but not the release of a fix. */
function upstreamOf({upstream}: Finding): string {
  return upstream.state === 'fixed' ? `${stateInWords(upstream)}: ${upstream.sources}` : (upstream.sources ?? '')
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
