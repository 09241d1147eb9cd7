import {expect, test} from 'vitest'
import type {CrashSelector} from '../../../../../src/base/contracts/crash-search.ts'
import {contractFor} from '../../../../../src/engines/defined/contract.ts'
import type {Definition} from '../../../../../src/engines/defined/definition.ts'
import {natsDefinition} from '../../../../../src/engines/nats/index.ts'
import {crashSelector} from '../../../../../src/lab/crash-selector-schema.ts'
import {scriptsFor} from '../../../../../src/search/crash/plan/regression.ts'
import {OWN_TIMING_SCRIPT, scriptsOf} from '../../../../../src/search/crash/subjects/cluster/scripts.ts'

const unsupported = {administration: 'no', removal: 'no', retries: 'no', kv: 'no', watch: 'no'}

test.each([
  {hasOwnClient: true, oneReplica: undefined, repeated: []},
  {hasOwnClient: true, oneReplica: 'single node', repeated: ['main', 'mine', 'queue', 'varied writes']},
  {hasOwnClient: false, oneReplica: 'topics', repeated: ['main', 'mine', 'varied writes']},
] as const)('each workload has a script, and $repeated also run with one replica', ({repeated, ...features}) => {
  const scripts = scriptsOf({unsupported, ...features}, ['mine'])
  const required = scripts.filter(one => !one.oneReplicaOf && !one.isOptional)
  expect(required.map(one => one.name)).toEqual(['mine', 'membership', 'queue'])
  expect(scripts.flatMap(one => one.oneReplicaOf ?? [])).toEqual(repeated)
})

test('NATS must also be traced with its own sync timing', () => {
  const {maintenanceAddsFsyncs} = contractFor(natsDefinition as Definition)
  const scripts = scriptsOf({unsupported, hasOwnClient: true, oneReplica: 'topics', maintenanceAddsFsyncs})
  expect(scripts.filter(one => one.name.startsWith(OWN_TIMING_SCRIPT))).toEqual([{name: OWN_TIMING_SCRIPT}])
})

const finding = {harm: 'loss'} as const

test.each<[CrashSelector, string[] | undefined]>([
  [{script: 'kv', during: 'writes', finding}, ['kv']],
  [{during: 'writes', finding}, ['main']],
  [{during: 'recovery', finding: {...finding, after: {during: 'writes'}}}, ['main']],
  [{during: 'recovery', finding: {...finding, after: {}}}, undefined],
  [{during: 'other workloads', finding}, undefined],
  [{during: 'clean stop', finding}, undefined],
  [{during: 'writes'}, undefined],
  [{finding}, undefined],
])('%j selects the scripts %j', (selector, scripts) => {
  expect(scriptsFor(crashSelector.parse(selector))).toEqual(scripts)
})
