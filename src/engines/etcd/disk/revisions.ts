// The bucket `key`. Its keys are | revision 8 | "_" | number in the revision 8 | "t" for a deletion |, big-endian.
import {createHash} from 'node:crypto'
import {Message, unlessMalformed} from '../../../protocol/protobuf-message.ts'
import type {Flaw} from '../../disk/bolt.ts'

const REVISION_BYTES = 17
// The fields of `mvccpb.KeyValue`.
const KEY = 1
const CREATED = 2
const MODIFIED = 3
const VERSION = 4
const VALUE = 5
const LEASE = 6

export function isRevision(key: Buffer): boolean {
  const hasLength = key.length === REVISION_BYTES || key.length === REVISION_BYTES + 1
  return hasLength && key[8] === 0x5f && key[0] < 0x80 && key[9] < 0x80
}

/** 53 bits that identify what a put has stored. */
export function digestOf(key: Buffer, value: Buffer, lease: string): number {
  const hash = createHash('sha1').update(`${lease} ${key.length} `).update(key).update(value).digest()
  return hash.readUIntBE(0, 6) * 32 + (hash[6] >> 3)
}

/** Checks the records in their order. It keeps 16 bytes for each value. */
export class Revisions {
  /** The revision and the digest of each value, oldest first. */
  readonly numbers: number[] = []
  readonly digests: number[] = []
  #compacted = 1
  #previous = {main: 0, sub: 0}

  get newest(): number {
    return Math.max(this.#compacted, this.#previous.main)
  }

  compactTo(revision: Buffer): void {
    this.#compacted = Math.max(this.#compacted, Number(revision.readBigUInt64BE()))
  }

  add(key: Buffer, value: Buffer): Flaw | undefined {
    if (!isRevision(key)) return {why: 'a key is not a revision', effect: 'fatal'}
    const [main, sub] = [0, 9].map(at => Number(key.readBigUInt64BE(at)))
    const previous = this.#previous
    const expected = this.newest + 1
    this.#previous = {main, sub}
    const record = unlessMalformed(() => new Message(value))
    if (!record) return {why: `revision ${main} cannot be decoded`, effect: 'fatal'}
    // `etcdutl snapshot restore --bump-revision` writes such a record, and marks it as compacted.
    if (value.length === 0 && main <= this.#compacted) return undefined
    const isDeletion = key.length > REVISION_BYTES
    if (!isDeletion) {
      this.numbers.push(main)
      this.digests.push(digestOf(record.bytes(KEY), record.bytes(VALUE), record.id(LEASE)))
    }
    if (main > expected) return {why: `revision ${expected} is missing`, effect: 'unnoticed'}
    const isNext = main <= this.#compacted || sub === (main === previous.main ? previous.sub + 1 : 0)
    const isValid = isDeletion ? key.at(-1) === 0x74 && record.number(MODIFIED) === 0 : isPut(record, main)
    if (isNext && isValid && record.bytes(KEY).length > 0) return undefined
    return {why: `the record of revision ${main} is inconsistent`, effect: 'unnoticed'}
  }
}

function isPut(record: Message, revision: number): boolean {
  const created = record.number(CREATED)
  const version = record.number(VERSION)
  const isKnown = record.fields.every(field => field <= LEASE)
  return isKnown && record.number(MODIFIED) === revision && created > 0 && created <= revision && version > 0
}
