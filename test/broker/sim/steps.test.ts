import {describe, expect, it} from 'vitest'
import {EMPTY} from '../../../src/base/bytes.ts'
import {r10} from '../../../src/broker/plants/r10-truncates-on-every-append.ts'
import {emptyMessage} from '../../../src/broker/raft/messages.ts'
import {defaultRaftParts} from '../../../src/broker/raft/parts.ts'
import {type Message, MessageType, type RaftOptions} from '../../../src/broker/raft/types.ts'
import type {Group} from '../../../src/broker/server/group/group.ts'
import {CheckedMember} from '../../../src/broker/sim/invariants/checked-member.ts'
import {Probes} from '../../../src/broker/sim/invariants/probes.ts'
import {Requests} from '../../../src/broker/sim/invariants/responses.ts'
import {leftUndone} from '../../../src/broker/sim/invariants/sleep.ts'
import {
  type ProgressView,
  wrongAfterSnapshot,
  wrongAppend,
  wrongCampaign,
  wrongProbe,
  wrongProgress,
  wrongTerm,
} from '../../../src/broker/sim/invariants/steps.ts'
import {type Entry, EntryType, NO_CONF_STATE} from '../../../src/protocol/wal/eraftpb.ts'
import {described} from '../../helpers/described.ts'
import {CoreNode} from '../../helpers/raft-cores.ts'

const {MsgApp, MsgAppResp, MsgHeartbeat, MsgHeartbeatResp, MsgPreVote, MsgPreVoteResp, MsgVote, MsgVoteResp} =
  MessageType
const VOTERS = {voters: [1, 2, 3]}

const message = (type: MessageType, m: Partial<Message> = {}): Message => ({
  ...emptyMessage(type),
  from: 2,
  to: 1,
  term: 1,
  ...m,
})
const entry = (index: number): Entry => ({type: EntryType.Normal, term: 1, index, data: EMPTY, context: EMPTY})
const place = (state: ProgressView['state'], match: number, next: number): ProgressView => ({
  state,
  match,
  next,
  paused: false,
})

describe('the steps of a replica (follows-protocol)', () => {
  it('a later term is joined, unless a candidate names it', () => {
    expect(wrongTerm(message(MsgApp, {term: 3}), 2, 3)).toBeUndefined()
    expect(described(wrongTerm(message(MsgApp, {term: 3}), 2, 2))).toMatchInlineSnapshot(
      `"stays in term 2 after a message of term 3"`,
    )
    for (const type of [MsgVote, MsgPreVote, MsgPreVoteResp])
      expect(wrongTerm(message(type, {term: 3}), 2, 2)).toBeUndefined()
    expect(described(wrongTerm(message(MsgPreVoteResp, {term: 3, reject: true}), 2, 2))).toMatchInlineSnapshot(
      `"stays in term 2 after a message of term 3"`,
    )
  })

  it('a leader gets one answer to each message; a candidate may get none', () => {
    const requests = new Requests()
    for (const type of [MsgApp, MsgHeartbeat, MsgPreVote]) requests.got(message(type), 1)
    expect(requests.sends(message(MsgAppResp, {to: 2}))).toBeUndefined()
    expect(described(requests.sends(message(MsgAppResp, {to: 2})))).toMatchInlineSnapshot(
      `"sends n2 an unsolicited MsgAppResp"`,
    )
    expect(described(requests.sends(message(MsgVoteResp, {to: 2})))).toMatchInlineSnapshot(
      `"sends n2 an unsolicited MsgVoteResp"`,
    )
    expect(described(requests.sends(message(MsgHeartbeatResp, {to: 3})))).toMatchInlineSnapshot(
      `"sends n3 an unsolicited MsgHeartbeatResp"`,
    )
    expect(described(requests.end())).toMatchInlineSnapshot(`"has not sent n2 the required MsgHeartbeatResp"`)
    requests.got(message(MsgVote), 1)
    expect(requests.end()).toBeUndefined()
  })

  it('a snapshot of an old term is ignored, and the next answer is not taken for its own', () => {
    const requests = new Requests()
    for (const type of [MessageType.MsgSnap, MsgHeartbeat]) requests.got(message(type), 2)
    expect(requests.sends(message(MsgAppResp, {to: 2})) ?? requests.end()).toBeUndefined()
  })

  it('a leader ignores outdated answers, and goes on from new ones', () => {
    const options = {storage: {firstIndex: () => 5, snapshot: () => ({})}} as unknown as RaftOptions
    const concluded = (index: number, before: ProgressView, now: ProgressView): string | undefined =>
      wrongProgress(message(MsgAppResp, {index}), before, now, options)
    expect(concluded(6, place('replicate', 7, 9), place('replicate', 7, 9))).toBeUndefined()
    expect(described(concluded(6, place('replicate', 7, 9), place('replicate', 6, 9)))).toMatchInlineSnapshot(
      `"goes from replicate, match 7, next 9 to replicate, match 6, next 9 on a stale response from n2 about entry 6"`,
    )
    expect(concluded(6, place('probe', 0, 7), place('replicate', 6, 7))).toBeUndefined()
    expect(described(concluded(6, place('probe', 0, 7), place('probe', 6, 7)))).toMatchInlineSnapshot(
      `"knows that n2 has entry 6, but does not continue from there: probe, match 6, next 7"`,
    )
    expect(described(concluded(2, place('probe', 0, 3), place('replicate', 2, 3)))).toMatchInlineSnapshot(
      `"no longer has entry 3 for n2, and sends no snapshot"`,
    )
  })

  it('a leader probes with one append at a time', () => {
    const probes = new Probes()
    const waiting = {...place('probe', 0, 7), paused: true, learner: false, recentActive: true, pendingSnapshot: 0}
    const send = (term: number): string | undefined =>
      probes.sends([message(MsgApp, {to: 2, term})], {progress: new Map([[2, waiting]])})
    expect([1, 1, 2].map(send)).toEqual([undefined, expect.stringContaining('n2'), undefined])
    probes.end(2)
    expect(send(2)).toBeUndefined()
  })

  it('a new process is asked for the last entry that the old one had', () => {
    expect(wrongProbe(2, place('replicate', 7, 9), place('probe', 0, 8))).toBeUndefined()
    expect(described(wrongProbe(2, place('replicate', 7, 9), place('probe', 0, 1)))).toMatchInlineSnapshot(
      `"asks the new process of n2 for entry 0, after replicate, match 7, next 9"`,
    )
  })

  it('late news of a snapshot changes nothing', () => {
    expect(wrongAfterSnapshot(2, place('snapshot', 0, 8), place('probe', 0, 8))).toBeUndefined()
    expect(described(wrongAfterSnapshot(2, place('replicate', 7, 8), place('probe', 7, 8)))).toMatchInlineSnapshot(
      `"goes from replicate, match 7, next 8 to probe, match 7, next 8 for a snapshot that n2 no longer needs"`,
    )
  })

  it('only a single entry may be larger than an append', () => {
    const {raft} = new CoreNode(1, VOTERS)
    const wrongWith = (...entries: Entry[]): string | undefined =>
      wrongAppend(message(MsgApp, {entries}), raft, {maxSizePerMessage: 1} as RaftOptions)
    expect(wrongWith(entry(2))).toBeUndefined()
    expect(described(wrongWith(entry(2), entry(3)))).toMatchInlineSnapshot(
      `"sends n1 an append of 8 bytes; the limit is 1"`,
    )
  })

  it('a candidate asks both halves of a joint configuration', () => {
    const node = new CoreNode(1, {voters: [1, 2], votersOutgoing: [1, 3]})
    node.raft.campaign()
    const sent = node.turn()
    expect(wrongCampaign(sent, node.raft)).toBeUndefined()
    expect(
      described(
        wrongCampaign(
          sent.filter(({to}) => to === 2),
          node.raft,
        ),
      ),
    ).toMatchInlineSnapshot(`"campaigns, and does not ask n3 for its vote"`)
  })

  it.each([
    ['a sound follower', {}, []],
    ['one that cuts its log after every append', r10.parts.raft, [expect.stringContaining('entry 2')]],
  ])('an append comes twice to %s', (_who, changed, expected) => {
    const found: string[] = []
    const checked = (options: RaftOptions): CheckedMember => new CheckedMember(options, text => found.push(text))
    const node = new CoreNode(1, VOTERS, {parts: {...defaultRaftParts, ...changed}}, [entry(2)], checked)
    node.raft.step(message(MsgApp, {index: 1, logTerm: 1, entries: [entry(2)]}))
    node.turn()
    expect(found).toEqual(expected)
  })
})

it('a group may not sleep with entries that are not committed, or with a learner', () => {
  const left = (commit: number, learners: number[]): string | undefined =>
    leftUndone({raft: {commit, lastIndex: 4}, configuration: {...NO_CONF_STATE, learners}} as unknown as Group)
  expect(left(4, [])).toBeUndefined()
  expect(described(left(3, []))).toMatchInlineSnapshot(`"with entries up to 4 but commit index 3"`)
  expect(described(left(4, [5]))).toMatchInlineSnapshot(`"during a membership change"`)
})
