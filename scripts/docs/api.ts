// The reference of the package's three entry points, from their types and comments.

import {ACTIONS} from '../../src/cluster/faults/catalogue.ts'
import {type Declaration, type Documented, declarationOf, exportsOf} from './declarations.ts'
import {anchor, code, codeList, generatedPage, prose, table} from './markdown.ts'

const ENTRY_POINTS = {
  chronik: 'src/library/index.ts',
  'chronik/lab': 'src/library/lab.ts',
  'chronik/engine': 'src/engines/api.ts',
}

export function libraryPage(): string {
  const intro = 'The exports of `chronik`. The guide is [Clusters for your tests](test-clusters.md).'
  return apiPage('Library API', intro, ENTRY_POINTS.chronik, ['ClusterOptions', 'Cluster'])
}

export function labPage(): string {
  const intro = 'The exports of `chronik/lab`. The guide is [Write a lab](labs.md).'
  const first = [
    'LabOptions',
    'LabContext',
    'Cluster',
    'NodeHandle',
    'NodeFiles',
    'Load',
    'LoadSpec',
    'Check',
    'Topics',
  ]
  return apiPage('Lab API', intro, ENTRY_POINTS['chronik/lab'], first, [...actions(), ...scheduleSteps()])
}

function actions(): string[] {
  return [
    '## Actions',
    "What `cluster.act({do, …})` accepts. Most fields correspond to the flags of a [command](commands.md), and `who` is a `Selector` such as `{role: 'leader'}`.",
    table(
      ['`do`', 'Fields', 'Needs'],
      ACTIONS.map(({name, fields, needs = []}) => [code(name), codeList(Object.keys(fields)), codeList(needs)]),
    ),
  ]
}

function scheduleSteps(): string[] {
  const of = (name: string): Declaration => declarationOf('src/lab/schedule/model.ts', name)
  return [
    '## Schedule steps',
    'A step is an action whose `who` is a `Target`, or one of these further actions, with `StepOptions`.',
    code(of('StepAction').signature),
    ...objectSection(of('StepOptions'), '###'),
  ]
}

export function enginePage(): string {
  const intro =
    'The exports of `chronik/engine`. The guide is [Test and debug a Raft program](raft-program.md#write-the-engine-file).'
  const first = ['EngineDefinition', 'EngineNode', 'Member', 'Durability', 'BrokerRules', 'RaftState']
  return apiPage('Engine API', intro, ENTRY_POINTS['chronik/engine'], [
    ...first,
    'LogClient',
    'KvClient',
    'QueueClient',
  ])
}

/** `first` names the interfaces that a reader needs most. */
function apiPage(title: string, intro: string, path: string, first: readonly string[], more: string[] = []): string {
  const all = exportsOf(path)
  const objects = withBases([
    ...first.map(name => declarationOf(path, name)),
    ...all.filter(({kind, name}) => kind === 'object' && !first.includes(name)),
  ])
  const types = all.filter(({kind}) => kind === 'type')
  return generatedPage(title, [
    intro,
    objects.map(({name}) => `[${name}](#${anchor(name)})`).join(', '),
    '## Functions and constants',
    table(['Export', 'Description'], all.filter(({kind}) => kind === 'value').map(row)),
    ...objects.flatMap(one => objectSection(one, '##')),
    '## Other types',
    table(['Type', 'Description'], types.map(row)),
    ...more,
  ])
}

/** Adds the interfaces that these extend, so that the page defines every member. */
function withBases(objects: Declaration[]): Declaration[] {
  const byName = new Map(objects.map(one => [one.name, one]))
  // The iteration also reaches the entries that it adds.
  for (const {bases = []} of byName.values())
    for (const base of bases)
      if (!byName.has(base.name) && base.kind === 'object' && base.members.length > 0) byName.set(base.name, base)
  return [...byName.values()]
}

function objectSection({name, signature, comment, members}: Declaration, heading: string): string[] {
  return [
    `${heading} ${name}`,
    [prose(comment), signature && code(signature)].filter(Boolean).join('\n'),
    table(['Member', 'Description'], members.map(row)),
  ]
}

function row({signature, comment}: Documented): string[] {
  return [signature.includes('`') ? `\`\` ${signature} \`\`` : code(signature), prose(comment)]
}
