import {describe, expect, it} from 'vitest'
import {type Lacks, lacksOfSize, NEED_NAMES, unmetNeed} from '../../../src/base/contracts/capabilities.ts'
import type {ClusterSnapshot} from '../../../src/base/contracts/supervisor-protocol.ts'
import {lacksOfAttached} from '../../../src/lab/evidence/lacking.ts'

const unmet = (lacks: Lacks) => NEED_NAMES.filter(need => unmetNeed(lacks, [need]))

describe('an attached cluster', () => {
  const lacked = (parts: Partial<ClusterSnapshot['attached']>, unknownFiles = false) =>
    unmet(lacksOfAttached({runs: 'kafka', verbs: [], files: [1], logs: [1], ...parts}, unknownFiles))

  it('offers its disks and recovered state as soon as one node has files and a log', () => {
    expect(lacked({})).toEqual(['per-node-state', 'damage'])
    expect(lacked({files: []})).toContain('disk-records')
    expect(lacked({logs: []})).toContain('recovered-state')
  })

  it('has no Raft state without DescribeQuorum, or with separate controllers', () => {
    expect(lacked({runs: undefined})).toContain('raft-state')
    expect(lacked({separateControllers: true})).toContain('raft-state')
  })

  it('is excused for undecodable files only if its broker is not recognised', () => {
    expect(lacked({runs: undefined}, true)).toContain('disk-reader')
    expect(lacked({}, true)).not.toContain('disk-reader')
  })
})

it('a failover needs three nodes', () => {
  expect([1, 2, 3].map(nodes => unmet(lacksOfSize(nodes)))).toEqual([
    ['peers', 'broker-failover', 'failover', 'membership'],
    ['broker-failover', 'failover'],
    [],
  ])
})
