import {EMPTY} from '../../base/bytes.ts'
import {ProtobufReader} from '../../protocol/protobuf.ts'
import {type Entry, EntryType} from '../../protocol/wal/eraftpb.ts'
import {WalKind, type WalRecord} from '../../protocol/wal/wal-record.ts'
import type {Plant} from './plant.ts'

/**
 * Seen in a real server, which tried to decode an Entry first. A HardState with a commit index can be read as an Entry
 * with that index: it becomes a phantom entry, and the HardState itself is lost.
 */
export const w01: Plant = {
  id: 'W01',
  name: 'guess-payload-kind',
  change: 'recovery guesses payload types, so a HardState with a commit index decodes as an Entry',
  caughtBy: 'hard-state-recovered',
  caughtInSim: ['payloads-decode', 'hard-state-recovered', 'entries-recovered'],
  scenarios: ['restarts', 'storage'],
  parts: {
    wal: {
      reading: {payloadKind: guessed, decodeEntry: lenient, refusesBrokenFold: () => false},
    },
  },
}

function guessed(record: WalRecord): number {
  if (record.kind !== WalKind.HardState) return record.kind
  return lenient(record.data).index > 0 ? WalKind.Entry : WalKind.HardState
}

/** Accepts any entry type, and stops at the first field that does not fit. */
function lenient(bytes: Uint8Array): Entry {
  const entry: Entry = {type: EntryType.Normal, term: 0, index: 0, data: EMPTY, context: EMPTY}
  const r = new ProtobufReader(bytes)
  while (r.next()) {
    if (r.field === 1) r.number()
    else if (r.field === 2) entry.term = r.number()
    else if (r.field === 3) entry.index = r.number()
    else if (r.field === 4) entry.data = r.view()
    else if (r.field === 6) entry.context = r.view()
    else r.skip()
  }
  return entry
}
