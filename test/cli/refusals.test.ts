import {expect, it} from 'vitest'
import type {ClusterSnapshot} from '../../src/base/contracts/supervisor-protocol.ts'
import {failedStarts} from '../../src/cli/refusals.ts'

it('a start has failed if one of the started nodes has crashed', () => {
  const snapshot = {nodes: ['CRASHED', 'up'].map((state, at) => ({id: at + 1, state}))} as ClusterSnapshot
  expect(failedStarts(snapshot, [1, 2])).toMatchObject([{next: 'chronik logs 1'}])
  expect(failedStarts(snapshot, [2])).toEqual([])
})
