import {beforeEach, describe, expect, it} from 'vitest'
import {utf8} from '../../../src/base/bytes.ts'
import {ConfChangeTransition, ConfChangeType} from '../../../src/protocol/wal/eraftpb.ts'
import {RaftNetwork} from '../../helpers/raft-network.ts'

describe('a leader with piggybackCommit', () => {
  let net: RaftNetwork
  const commits = (): number[] => net.members.map(m => m.node.commit)
  const replicate = (): void => {
    net.member(1).drain()
    net.settle()
  }
  const write = (): void => {
    net.member(1).node.propose(utf8('a'))
    replicate()
  }

  beforeEach(() => {
    net = new RaftNetwork(3, 1, {piggybackCommit: true})
    net.elect(1)
  })

  it('announces the first commit of its term at once, also to the follower that answers after it', () => {
    expect(commits()).toEqual([1, 1, 1])
  })

  it('tells later ones with the next append or heartbeat', () => {
    write()
    expect(commits()).toEqual([2, 1, 1])
    write()
    expect(commits()).toEqual([3, 2, 2])
    net.tick(4)
    net.settle()
    expect(commits()).toEqual([3, 3, 3])
  })

  it('announces a change of the members at once: a removed member gets no further heartbeat', () => {
    write()
    const changes = [{type: ConfChangeType.RemoveNode, nodeId: 3}]
    net.member(1).node.proposeConfChange({transition: ConfChangeTransition.Auto, changes, context: utf8('')})
    replicate()
    expect(commits()).toEqual([3, 3, 3])
  })
})
