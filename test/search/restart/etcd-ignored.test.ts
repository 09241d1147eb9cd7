// The rule of etcd: what it ignores, and a loss right next to that.
import {expect, it} from 'vitest'
import type {Json} from '../../../src/base/contracts/generated-calls.ts'
import {IGNORED} from '../../../src/engines/etcd/calls/ignored.ts'
import {compare, flatten} from '../../../src/workloads/generated/differences.ts'

const LEASE = {TTL: '3000', grantedTTL: '3600', keys: ['q1z/a']}

it.each<[string, Json | undefined, string[]]>([
  ['is renewed', {...LEASE, TTL: '3600'}, []],
  ['is granted for another time', {...LEASE, TTL: '60', grantedTTL: '60'}, ['leases/7/grantedTTL']],
  ['loses its key', {...LEASE, TTL: '3600', keys: []}, ['leases/7/keys']],
  ['vanishes', undefined, ['leases']],
])('compares a lease that %s', (_, lease, paths) => {
  const {differences} = compare(flatten({leases: {7: LEASE}}), flatten({leases: {7: lease}}), IGNORED, 'kill')
  expect(differences.map(({path}) => path)).toEqual(paths)
})
