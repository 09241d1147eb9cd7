import type {WalRecord, WalSnapshot, WalState} from './records.ts'
import {addedMember, clusterVersionIn} from './requests.ts'
import {type Scanned, type SegmentDamage, scanSegments} from './segments.ts'
import {Truncations} from './truncations.ts'

type Position = Omit<Scanned, 'content'>

/** What etcd recovers from its WAL, which it reads up to the first damage. It keeps no entries in memory. */
export class Replay {
  state: Scanned<WalState> | undefined
  lastIndex = 0
  /** The last valid record. */
  last: Position | undefined
  /** From the metadata record. */
  memberId: string | undefined
  clusterId: string | undefined
  /** From the last entry that sets it. */
  clusterVersion: string | undefined
  readonly snapshots: WalSnapshot[] = []
  /** The entries that skip indexes. */
  readonly gaps: Array<Position & {from: number; to: number}> = []
  readonly names = new Map<string, string>()
  damage: Scanned<SegmentDamage> | undefined
  /** Later records show that the damaged bytes had been fsynced. */
  wasDamageSynced = false
  readonly truncations = new Truncations()

  constructor(segments: readonly string[]) {
    let previous: WalRecord | SegmentDamage | undefined
    let hasSynced = false
    for (const scanned of scanSegments(segments)) {
      const {content, file, at, bytes} = scanned
      this.truncations.observe(scanned, previous)
      if (content.kind === 'damage') this.damage ??= {file, at, bytes, content}
      else if (!this.damage) this.#recover(content, {file, at, bytes})
      else {
        // etcd writes entries, then the HardState, and fsyncs before it writes more (`Save` in wal.go).
        this.wasDamageSynced ||= hasSynced
        hasSynced = content.kind === 'state' && previous?.kind === 'entry'
      }
      previous = content
    }
  }

  #recover(record: WalRecord, position: Position): void {
    this.last = position
    if (record.kind === 'metadata') [this.memberId, this.clusterId] = [record.member, record.cluster]
    if (record.kind === 'state') this.state = {content: record, ...position}
    if (record.kind === 'snapshot') this.snapshots.push(record)
    if (record.kind !== 'entry') return
    if (record.index > this.lastIndex + 1) this.gaps.push({...position, from: this.lastIndex + 1, to: record.index - 1})
    this.lastIndex = record.index
    this.clusterVersion = clusterVersionIn(record) ?? this.clusterVersion
    const member = addedMember(record)
    if (member) this.names.set(...member)
  }
}
