import {describe, expect, it} from 'vitest'
import type {BadCopies} from '../../../src/broker/sim/bad-copies.ts'
import {type FullPassHost, fullPass} from '../../../src/broker/sim/invariants/full-pass.ts'
import {newTruth} from '../../../src/broker/sim/invariants/truth.ts'
import {type LogMirror, WalMirror} from '../../../src/broker/sim/invariants/wal-mirror.ts'
import type {Machine} from '../../../src/broker/sim/machine.ts'
import {NO_CONF_STATE} from '../../../src/protocol/wal/eraftpb.ts'

const GROUP = 'orders/0'
const none = {isWiped: () => false, isDamaged: () => false} as unknown as BadCopies

/** Nodes with logs of these terms, of which so many entries are synced. */
function host(
  nodes: Array<{terms?: number[]; synced?: number; hash?: string}>,
  committed: number[] = [],
): FullPassHost & {found: string[]} {
  const found: string[] = []
  const truth = newTruth()
  truth.configurations.born({...NO_CONF_STATE, voters: nodes.map((_, i) => i + 1)})
  truth.committed = [0, ...committed]
  truth.states.set(1, {hash: 'a', by: 'n1.1'})
  const mirrors = new Map<number, WalMirror>()
  const machines = nodes.map(({terms = [], synced = terms.length, hash = 'a'}, i) => {
    const mirror = new WalMirror({written: () => {}, rotated: () => {}, overwritten: () => {}, synced: () => {}})
    mirror.rebuild(
      [
        {
          group: GROUP,
          firstIndex: 1,
          lastIndex: terms.length,
          snapshot: {index: 0, term: 0},
          terms: terms.map((term, at) => ({from: at + 1, term})),
        },
      ] as never,
      () => false,
    )
    const log = mirror.groups.get(GROUP) as LogMirror
    log.synced.restart({index: 0, term: 0})
    for (let at = 1; at <= synced; at++) log.synced.set(at, terms[at - 1])
    mirrors.set(i + 1, mirror)
    const groups = [{name: GROUP, applied: 1, raft: {term: 9}, machine: {stateHash: () => hash}}]
    return {
      id: i + 1,
      name: `n${i + 1}`,
      incarnation: {name: `n${i + 1}.1`, view: {groups: () => groups}},
    } as unknown as Machine
  })
  return {
    machines,
    mirrors,
    truths: new Map([[GROUP, truth]]),
    bad: none,
    isDeleted: () => false,
    found,
    fail: (check, text) => found.push(`${check} ${text}`),
  }
}

const findings = (h: FullPassHost & {found: string[]}): string[] => {
  fullPass(h)
  return h.found
}

describe('a full pass', () => {
  it('finds nothing where all is well, a minority that lags included', () => {
    const nodes = [{terms: [1, 1, 2]}, {terms: [1, 1, 2]}, {terms: [1]}]
    expect(findings(host(nodes, [1, 1, 2]))).toEqual([])
  })

  it('acknowledged-on-quorum: what was committed is synced on a majority no more', () => {
    const nodes = [{terms: [1, 1]}, {terms: [1, 1], synced: 1}, {terms: [1]}]
    expect(findings(host(nodes, [1, 1]))).toEqual([
      expect.stringMatching(/^acknowledged-on-quorum .* 2 .*orders\/0.* 1 .* 3/),
    ])
  })

  it('acknowledged-on-quorum: of a topic that is deleted nothing has to be kept', () => {
    const h = {...host([{terms: [1, 1]}, {terms: [1]}, {terms: []}], [1, 1]), isDeleted: () => true}
    expect(findings(h)).toEqual([])
  })

  it('logs-match: the same entry behind others', () => {
    expect(findings(host([{terms: [1, 1, 3]}, {terms: [1, 2, 3]}]))).toEqual([
      expect.stringMatching(/^logs-match .*n1.*n2/),
    ])
  })

  it('same-state: another state at the same applied index', () => {
    expect(findings(host([{hash: 'b'}]))).toEqual([expect.stringMatching(/^same-state .*n1\.1/)])
  })
})
