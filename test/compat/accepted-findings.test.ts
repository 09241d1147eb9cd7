import {join} from 'node:path'
import {expect, it} from 'vitest'
import type {CrashSignature} from '../../src/base/contracts/accepted-findings.ts'
import {reasonFor} from '../../src/checks/accepted-findings.ts'
import {acceptedList} from '../../src/run/accepted-file.ts'
import {released} from '../helpers/released.ts'

const FOUND: CrashSignature = {
  cause: 'rewritten-in-place',
  call: 'open(O_TRUNC)',
  file: 'config',
  fault: 'kill',
  harm: 'wrong-data',
  anomalies: ['exit 1'],
}

it.each<[Partial<CrashSignature>, boolean]>([
  [{}, true],
  [{callPaths: ['save < main']}, true],
  [{file: 'other'}, false],
  [{fault: 'power-loss'}, false],
  [{harm: 'loss'}, false],
  [{anomalies: ['exit 2']}, false],
])('the list of 0.5.0 accepts its finding with %j: %s', (change, isAccepted) => {
  const list = acceptedList(join(released, '723a57a1', 'user-accepted.json'), {}, false)
  expect(Boolean(reasonFor({...FOUND, ...change}, list))).toBe(isAccepted)
})
