import {fromUtf8} from '../../base/bytes.ts'
import type {GroupReading} from '../../base/contracts/disk-reading.ts'
import {type GroupName, METADATA_GROUP, type NodeId} from '../../base/ids.ts'
import type {Random} from '../../base/random.ts'
import {oneOf} from '../../base/random.ts'
import type {DurableImage} from '../../disk/power-loss/lossy/durable-image.ts'
import {decodeBatchMark} from '../../protocol/wal/batch-mark.ts'
import {scanWalRecord, WalKind} from '../../protocol/wal/wal-record.ts'
import type {Machine} from './machine.ts'
import {between, chance, type Streams} from './streams.ts'

const SEGMENT = /^wal\/(?:__meta\/)?([^/]+)\/(\d+)\/wal_\d+_\d+\.log$/
/** How often, in thousandths, damage affects groups.log and not a log. */
const LISTING_PERMILLE = 100
/** How often, in thousandths, the log of the metadata may be damaged while others can be. */
const METADATA_PERMILLE = 200

/** What is wrong with the copies on one machine. */
interface Bad {
  machine: Machine
  /** It came back with an empty disk, so the others reject it permanently. */
  wiped: boolean
  /** Its groups.log is damaged, so the node refuses to start. */
  listing: boolean
  groups: Set<GroupName>
  /** Logs that are being rebuilt from the others: they have no damage any more, but are not complete yet. */
  rebuilding: Set<GroupName>
}

interface Batch {
  file: DurableImage
  group: GroupName
  from: number
  to: number
}

/**
 * Limits corruption and disk loss to one machine, because data can only survive if intact copies remain. A node must
 * refuse a corrupt log, and everything else must keep working.
 */
export class BadCopies {
  readonly #streams: Streams
  readonly #allowed: boolean
  #bad: Bad | undefined

  constructor(streams: Streams, nodes: number) {
    this.#streams = streams
    this.#allowed = nodes >= 3
  }

  /** The machine that gets the damage intended for `machine`: always the same one after the first time. */
  #strikes(machine: Machine): Bad | undefined {
    if (!this.#allowed) return undefined
    this.#bad ??= {machine, wiped: false, listing: false, groups: new Set(), rebuilding: new Set()}
    return this.#bad
  }

  /**
   * Flips a bit of a synced batch that is followed by valid ones, because at the end of a log it would be
   * indistinguishable from a torn write. Returns the location.
   */
  flip(machine: Machine): string | undefined {
    const bad = this.#strikes(machine)
    if (!bad || bad.wiped) return undefined
    const {disk, id} = bad.machine
    const random = this.#streams.of('flip', id)
    const listing = disk.file('groups.log')
    if (listing && chance(random, LISTING_PERMILLE)) {
      const at = listedLines(listing)
      if (at > 0) {
        listing.flip(random.below(at), random.below(8))
        bad.listing = true
        return 'groups.log'
      }
    }
    const place = this.#draw(random, bad)
    if (!place) return undefined
    const {file, group, from, to} = place
    file.flip(between(random, from, to - 1), random.below(8))
    bad.groups.add(group)
    return describe(group)
  }

  /** Makes a sector of a log unreadable; valid batches follow it. Returns the location. */
  spoil(machine: Machine): string | undefined {
    const bad = this.#strikes(machine)
    if (!bad || bad.wiped) return undefined
    const random = this.#streams.of('spoil', bad.machine.id)
    const place = this.#draw(random, bad)
    if (!place) return undefined
    place.file.makeUnreadable(between(random, place.from, place.to - 1))
    bad.groups.add(place.group)
    return describe(place.group)
  }

  /**
   * Simulates a misdirected write: a batch overwrites other bytes, and its own position looks unwritten. Valid batches
   * follow both positions. Returns the overwritten location.
   */
  misdirect(machine: Machine): string | undefined {
    const bad = this.#strikes(machine)
    if (!bad || bad.wiped) return undefined
    const {disk, id} = bad.machine
    const random = this.#streams.of('misdirect', id)
    const written = this.#draw(random, bad)
    if (!written) return undefined
    const {file, group, from, to} = written
    const bytes = file.content().slice(from, to)
    const listing = disk.file('groups.log')
    if (listing && chance(random, LISTING_PERMILLE) && listedLines(listing) > 0) {
      listing.overwrite(0, bytes.subarray(0, listedLines(listing)))
      bad.listing = true
      this.#lose(bad, written)
      return 'groups.log'
    }
    const others = this.#places(bad).filter(p => p.group !== METADATA_GROUP && (p.file !== file || p.from !== from))
    const target = oneOf(random, chance(random, 500) ? others.filter(p => p.file === file) : others)
    if (!target) return undefined
    // Stops short of the following valid batches.
    target.file.overwrite(target.from, bytes.subarray(0, target.to - target.from))
    bad.groups.add(target.group)
    this.#lose(bad, written)
    return target.group === group ? 'its own log' : 'another log'
  }

  #lose({groups}: Bad, {file, group, from, to}: Batch): void {
    file.overwrite(from, new Uint8Array(to - from))
    groups.add(group)
  }

  #draw(random: Random, bad: Bad): Batch | undefined {
    const places = this.#places(bad)
    if (places.length === 0) return undefined
    // A node with damaged metadata does not start, so other damage would not show.
    const mostly = chance(random, METADATA_PERMILLE) ? places : places.filter(p => p.group !== METADATA_GROUP)
    return oneOf(random, mostly.length > 0 ? mostly : places)
  }

  /** The batches where damage cannot look like a torn write, in logs without damage. */
  #places({machine, groups}: Bad): Batch[] {
    const places: Batch[] = []
    for (const {file, group} of logFiles(machine))
      if (!groups.has(group)) for (const batch of batchesBeforeValid(file)) places.push({file, group, ...batch})
    return places
  }

  /** The machine that comes back with an empty disk, if one may. */
  wipe(machine: Machine): Machine | undefined {
    const bad = this.#strikes(machine)
    if (!bad || bad.wiped) return undefined
    bad.wiped = true
    return bad.machine
  }

  /** The machine that can be repaired, if there is one. */
  get repairable(): Machine | undefined {
    return this.#bad?.wiped ? undefined : this.#bad?.machine
  }

  /** Its damaged logs that are not being rebuilt yet. Without groups.log, none of its logs can be used. */
  damaged(): ReadonlySet<GroupName> {
    const bad = this.#bad
    if (!bad) return new Set()
    const {machine, listing, groups, rebuilding} = bad
    if (listing) return new Set([...groups, ...[...logFiles(machine)].map(({group}) => group)])
    return new Set([...groups].filter(group => !rebuilding.has(group)))
  }

  /** These logs were moved aside. */
  aside(groups: ReadonlySet<GroupName>): void {
    const bad = this.#bad
    if (!bad) return
    if (bad.listing) bad.machine.disk.drop('groups.log')
    bad.listing = false
    for (const group of groups) {
      bad.groups.add(group)
      bad.rebuilding.add(group)
    }
  }

  /** This log has everything again that it had promised to have. */
  rebuilt(machine: Machine, group: GroupName): void {
    if (this.#bad?.machine !== machine) return
    this.#bad.rebuilding.delete(group)
    this.#bad.groups.delete(group)
  }

  isRebuilding(machine: Machine, group: GroupName): boolean {
    return this.#bad?.machine === machine && this.#bad.rebuilding.has(group)
  }

  isWiped(machine: Machine): boolean {
    return this.#bad?.machine === machine && this.#bad.wiped
  }

  /** Is this node permanently out of service? */
  isOut(machine: Machine): boolean {
    const bad = this.#bad
    return bad?.machine === machine && (bad.wiped || bad.listing || bad.groups.has(METADATA_GROUP))
  }

  /** Is any copy damaged, lost, or being rebuilt? */
  get any(): boolean {
    const bad = this.#bad
    return bad !== undefined && (bad.wiped || bad.listing || bad.groups.size > 0)
  }

  /** Is this copy damaged, lost, or being rebuilt? Then the invariants do not apply to it. */
  isDamaged(node: NodeId, group: GroupName): boolean {
    const bad = this.#bad
    return bad?.machine.id === node && (bad.wiped || bad.listing || bad.groups.has(group))
  }

  /** May the process end by itself with this message? */
  mayEnd(machine: Machine, why: string): boolean {
    return this.#bad?.machine === machine && (/refuses groups\.log@/.test(why) || why.startsWith('exit 74'))
  }

  /** A damaged log may be valid again if its corrupt segment was deleted. */
  seen(machine: Machine, groups: readonly GroupReading[]): void {
    const bad = this.#bad
    if (bad?.machine !== machine) return
    const shown = new Set([
      ...this.unreadable(machine),
      ...bad.rebuilding,
      ...groups.filter(g => g.damage.length > 0 || g.holes.length > 0).map(g => g.group),
    ])
    for (const group of bad.groups) if (!shown.has(group)) bad.groups.delete(group)
  }

  /** The groups with unreadable sectors, which a reading does not show. */
  unreadable(machine: Machine): GroupName[] {
    if (this.#bad?.machine !== machine) return []
    return [...logFiles(machine)].filter(({file}) => file.hasUnreadable).map(({group}) => group)
  }
}

/** All segments of a machine. */
function* logFiles({disk}: Machine): Generator<{file: DurableImage; group: GroupName}> {
  for (const [path, file] of disk.files()) {
    const found = SEGMENT.exec(path)
    if (found && !found[1].includes('.deleted-')) yield {file, group: `${found[1]}/${found[2]}`}
  }
}

function describe(group: GroupName): string {
  return group === METADATA_GROUP ? 'the metadata log' : 'a log'
}

/** The synced batches of a segment that are followed by two more synced ones. */
function batchesBeforeValid(file: DurableImage): Array<{from: number; to: number}> {
  const bytes = file.content()
  const batches: Array<{from: number; to: number}> = []
  for (let from = 0; from < bytes.length; ) {
    const scanned = scanWalRecord(bytes, from)
    if (scanned.found !== 'record' || scanned.record.kind !== WalKind.BatchMark) break
    const to = from + decodeBatchMark(scanned.record.data).batchBytes
    if (to > file.syncedLength) break
    batches.push({from, to})
    from = to
  }
  return batches.slice(0, -2)
}

/** Where the third line from the end ends. */
function listedLines(file: DurableImage): number {
  const ends: number[] = []
  const text = fromUtf8(file.content().subarray(0, file.syncedLength))
  for (let at = text.indexOf('\n'); at >= 0; at = text.indexOf('\n', at + 1)) ends.push(at)
  return ends.length < 4 ? 0 : ends[ends.length - 4]
}
