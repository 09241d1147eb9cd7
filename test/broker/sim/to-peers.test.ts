import {describe, expect, it} from 'vitest'
import {concat} from '../../../src/base/bytes.ts'
import {METADATA_GROUP, type Term} from '../../../src/base/ids.ts'
import {emptyMessage} from '../../../src/broker/raft/messages.ts'
import {MessageType} from '../../../src/broker/raft/types.ts'
import {RaftFrame} from '../../../src/broker/server/peers/frame.ts'
import {type InvariantsHost, Known} from '../../../src/broker/sim/invariants/known.ts'
import {ToPeers} from '../../../src/broker/sim/invariants/to-peers.ts'
import type {WalMirror} from '../../../src/broker/sim/invariants/wal-mirror.ts'
import type {Incarnation} from '../../../src/broker/sim/machine.ts'

/** What is found when n1 acknowledges entry 4 in term 2. It has synced this term, and entries of these terms. */
function foundWith({entries, term}: {term: Term; entries: Term[]}): string[] {
  const found: string[] = []
  const known = new Known({
    machines: [],
    bad: {isWiped: () => false, isDamaged: () => false},
    event: () => 0,
    now: () => 0,
    violated: ({text}: {text: string}) => found.push(text),
  } as unknown as InvariantsHost)
  const log = {hardState: {term}, synced: {last: entries.length, term: (index: number) => entries[index - 1]}}
  const disk = {groups: new Map([[METADATA_GROUP, log]]), listed: new Set([METADATA_GROUP])}
  known.mirrors.set(1, disk as unknown as WalMirror)
  const frame = new RaftFrame()
  frame.add(METADATA_GROUP, {...emptyMessage(MessageType.MsgAppResp), from: 1, to: 2, term: 2, index: 4})
  new ToPeers(known).sent({machine: {id: 1, disks: 1}} as Incarnation, concat(frame.take()))
  return found
}

describe('an acknowledgement of entries', () => {
  const TOO_SHORT = [expect.stringMatching(`n1 .* 4 .*${METADATA_GROUP}.* 3`)]

  it('needs them synced', () => {
    expect(foundWith({term: 2, entries: [1, 2, 2, 2]})).toEqual([])
    expect(foundWith({term: 2, entries: [1, 2, 2]})).toEqual(TOO_SHORT)
  })

  it('may leave late, when the leader of a later term has replaced them by fewer', () => {
    expect(foundWith({term: 3, entries: [1, 3]})).toEqual([])
  })

  it('is not excused by a later term that has replaced nothing', () => {
    expect(foundWith({term: 3, entries: [1, 2, 2]})).toEqual(TOO_SHORT)
  })
})
