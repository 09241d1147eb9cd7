import {NEEDS} from '../../src/base/contracts/capabilities.ts'
import {SIM_CHECKS} from '../../src/broker/sim/checks.ts'
import {CHECKS} from '../../src/checks/definitions/index.ts'
import {SUITES} from '../../src/run/suites.ts'
import {BUILT_IN_WORKLOADS} from '../../src/workloads/built-in.ts'
import {checkIdOf} from '../../src/workloads/calls/workload-check.ts'
import {declarationOf} from './declarations.ts'
import {code, codeList, generatedPage, prose, table} from './markdown.ts'

const FAMILIES = {D: 'Disks', L: 'Live state', H: 'Client history', P: 'Processes'}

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
    "Reports identify a check by its id. [Labs](labs.md) accept its id or name. The ids E and H mark a lab's own assertions and `check.history`.",
    ...Object.entries(FAMILIES).flatMap(([prefix, heading]) => [`### ${heading}`, checkTable(prefix)]),
    '### Workloads',
    '[Workloads](internals/workloads.md) describes their operations and anomalies.',
    table(
      ['Id', 'Title in reports', 'Passes if'],
      Object.values(BUILT_IN_WORKLOADS).map(one => [checkIdOf(one.name), prose(one.title), one.description]),
    ),
    '### Simulator only',
    'The simulator also runs [efficiency tests](internals/simulator.md#efficiency-tests) (S3).',
    table(
      ['Id', 'Passes if'],
      SIM_CHECKS.filter(({id}) => !CHECKS.has(id)).map(({id, holds}) => [id, prose(holds)]),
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

function checkTable(prefix: string): string {
  return table(
    ['Id', 'Name', 'Title in reports', 'Passes if', 'Needs'],
    [...CHECKS.values()]
      .filter(({id}) => id.startsWith(prefix))
      .map(({id, name, title, description, needs}) => [id, code(name), prose(title), description, codeList(needs)]),
  )
}
