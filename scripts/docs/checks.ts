import {ANOMALY_HARMS} from '../../src/base/contracts/anomaly.ts'
import {NEEDS} from '../../src/base/contracts/capabilities.ts'
import {SIM_CHECKS} from '../../src/broker/sim/checks.ts'
import {ANOMALY_KINDS} from '../../src/checks/anomalies/index.ts'
import type {EvidenceSource} from '../../src/checks/check.ts'
import {CHECKS} from '../../src/checks/definitions/index.ts'
import {SUITES} from '../../src/run/suites.ts'
import {BUILT_IN_WORKLOADS} from '../../src/workloads/built-in.ts'
import {checkNameOf} from '../../src/workloads/calls/workload-check.ts'
import {declarationOf} from './declarations.ts'
import {code, codeList, generatedPage, prose, table} from './markdown.ts'

const HEADINGS: Record<EvidenceSource, string> = {
  'disk contents': 'Disks',
  'Raft state': 'Live state',
  'client history': 'Client history',
  processes: 'Processes',
}

export function checksPage(): string {
  return generatedPage('Suites and checks', [
    'A suite or check is [n/a](verdicts.md) on a cluster that lacks a [capability](#capabilities) it needs.',
    '## Suites',
    '`chronik verify ls --engine NAME` shows which of these apply to an engine. [How the suites work](internals/suites.md) has their methods.',
    table(
      ['Suite', 'Phase', 'Verifies', 'Needs'],
      SUITES.map(suite => [
        code(suite.name),
        String(suite.phase ?? ''),
        prose(suite.proves),
        codeList(suite.requires ?? []),
      ]),
    ),
    '## Checks',
    "[Labs](labs.md) and reports call a check by its name. In a report, `lab-assertion` marks a lab's own assertion, and `history` marks `check.history`.",
    ...Object.entries(HEADINGS).flatMap(([source, heading]) => [`### ${heading}`, checkTable(source)]),
    '### Workloads',
    '[Workloads](internals/workloads.md) describes their operations and anomalies.',
    table(
      ['Name', 'Title in reports', 'Passes if'],
      Object.values(BUILT_IN_WORKLOADS).map(one => [code(checkNameOf(one.name)), prose(one.title), one.description]),
    ),
    '### Simulator only',
    'The simulator also runs [efficiency tests](internals/contributing.md#the-simulator) (`within-budgets`).',
    table(
      ['Name', 'Passes if'],
      SIM_CHECKS.filter(({id}) => !CHECKS.has(id)).map(({id, holds}) => [code(id), prose(holds)]),
    ),
    '## Anomalies',
    "A failure has `anomalies`, each with a `kind`, a `harm`, its `nodes` and its `facts`. Only a `timeout` can be [put down to a busy machine](internals/required-work.md#evidence). The workloads, the searches and `verify app` add kinds of their own. `broken-rule` is a broken rule of Raft, and `assertion` a lab's own assertion.",
    table(
      ['Harm', 'Kinds'],
      ANOMALY_HARMS.map(harm => [
        code(harm),
        codeList(Object.entries(ANOMALY_KINDS).flatMap(([name, kind]) => (kind.harm === harm ? name : []))),
      ]),
    ),
    '## Capabilities',
    'A lab or step lists these in its `needs`. They include faults and workloads.',
    capabilityTable(),
  ])
}

function capabilityTable(): string {
  const {members} = declarationOf('src/base/contracts/capabilities.ts', 'Capability')
  return table(
    ['Name', 'Meaning', 'Shown if absent', 'Needs'],
    Object.entries(NEEDS).map(([name, {absent, requires = [], anyOf}]) => [
      code(name),
      prose(members.find(member => member.name === name)?.comment ?? ''),
      prose(absent),
      anyOf?.map(code).join(' or ') ?? codeList(requires),
    ]),
  )
}

function checkTable(source: string): string {
  return table(
    ['Name', 'Title in reports', 'Passes if', 'Needs'],
    [...CHECKS.values()]
      .filter(check => check.source === source)
      .map(check => [code(check.name), prose(check.title), check.description, codeList(check.needs)]),
  )
}
