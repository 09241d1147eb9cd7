import {expect, test} from 'vitest'
import {contractFor} from '../../../../../src/engines/defined/contract.ts'
import type {Definition} from '../../../../../src/engines/defined/definition.ts'
import {natsDefinition} from '../../../../../src/engines/nats/index.ts'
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
