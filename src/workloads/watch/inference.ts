// Adds the changes that no event has shown, but that must have been committed if the store is correct.
import type {Changes} from './changes.ts'
import {deletionOf, type Read, revisionOf, type WatchCall, type Write} from './keys.ts'
import {type Change, committedBy, type Place} from './versions.ts'

export function inferChanges(changes: Changes, calls: readonly WatchCall[], reads: readonly Read[]): void {
  const inOrder = reads.toSorted((a, b) => a.value.revision - b.value.revision)
  for (const read of inOrder) fromEntries(changes, read)
  fromRepeatedRevocations(changes, calls)
  for (const [write, place] of [...changes.commits].sort(([, a], [, b]) => a.last - b.last))
    addDeletions(changes, write, place)
  for (const read of inOrder) fromAbsentKeys(changes, read)
}

/** A value in a read shows that its whole write was committed. */
function fromEntries(changes: Changes, read: Read): void {
  const {entries, revision} = read.value
  for (const entry of entries) {
    const write = changes.isIgnored(entry) ? undefined : changes.writeOf(entry, revision, read)
    if (write && !changes.commits.has(write)) commitBy(changes, write, {first: 1, last: revision, proof: read})
  }
}

/** A revocation that finds no lease shows that an earlier attempt was committed before the next put. */
function fromRepeatedRevocations(changes: Changes, calls: readonly WatchCall[]): void {
  const revocations = calls.filter(call => call.f === 'revokeLease')
  for (const proof of revocations.filter(call => call.result === 'ok' && !revisionOf(call))) {
    const attempts = revocations.filter(
      ({request, result, number}) =>
        request.lease === proof.request.lease && result !== 'fail' && number < proof.number,
    )
    if (attempts.length === 0 || attempts.some(call => changes.commits.has(call))) continue
    const next = calls.find(
      (call): call is Write =>
        call.f === 'write' &&
        call.result === 'ok' &&
        call.request.change.value !== null &&
        call.invokedAtMs > proof.endedAtMs,
    )
    if (next) changes.commit(attempts[0], {first: 1, last: revisionOf(next) - 1, proof})
  }
}

/** A key that a read lacks was deleted, if a call can have done that. If only one can, all of it was committed. */
function fromAbsentKeys(changes: Changes, read: Read): void {
  const {deletions, versions} = changes
  const {entries, revision: last} = read.value
  const present = new Set(entries.map(({key}) => key))
  for (const key of deletions.keysUnder(read.request.prefix)) {
    const put = present.has(key) ? undefined : standingPut(changes, key, last, read)
    const writes = put ? deletions.candidates(key, put.first + 1, last, read.endedAtMs) : []
    if (!put || writes.length === 0) continue
    const place = {first: put.first + 1, last, proof: read, premises: [put], isPresumed: true}
    versions.add({...deletionOf(key), ...place, writes})
    if (writes.length > 1 || changes.commits.has(writes[0])) continue
    // Its other changes may have lower revisions.
    const whole = {...place, first: Math.max(1, place.first - deletions.sizeOf(writes[0]) + 1)}
    commitBy(changes, writes[0], whole)
    addDeletions(changes, writes[0], whole)
  }
}

/** Commits a write with an unknown outcome. Each put follows what its key had when the write was sent. */
function commitBy(changes: Changes, write: Write, place: Place): void {
  for (const put of changes.commit(write, place)) {
    const earlier = changes.versions.latest(put.key, place.last - 1, one => isKnownBefore(one, write))
    if (earlier && earlier.last >= put.first)
      Object.assign(put, {first: earlier.last + 1, premises: [...(place.premises ?? []), earlier]})
  }
}

/** A committed write has deleted those of its keys that existed, unless another call came first. */
function addDeletions(changes: Changes, write: Write, place: Place): void {
  const {deletions, keysInDoubt, versions} = changes
  const {first, last, proof, premises = []} = place
  for (const key of deletions.keysOf(write)) {
    const put = standingPut(changes, key, last, proof)
    if (!put || put.last === last || !canRemove(write, put)) continue
    if (write.result !== 'ok' && put.last >= first && !isKnownBefore(put, write)) continue
    const others = deletions.candidates(key, put.first + 1, last, proof.endedAtMs).filter(one => one !== write)
    // A put that nobody has seen may have taken the key from its lease.
    const isAlone = others.length === 0 && (write.f !== 'revokeLease' || !keysInDoubt.has(key))
    versions.add({
      ...deletionOf(key),
      ...place,
      first: Math.max(put.first + 1, isAlone ? first : 0),
      premises: [...premises, put],
      writes: [write, ...others],
    })
  }
}

/** The key's last put before a revision that `call` has shown, unless a deletion of it is known. */
function standingPut({versions}: Changes, key: string, revision: number, call: WatchCall): Change | undefined {
  const put = versions.latest(key, revision)
  if (!put || put.value === null || put.first >= revision || put.writes[0].invokedAtMs > call.endedAtMs)
    return undefined
  return versions.mayBeRemoved(put, revision) ? undefined : put
}

/** A revocation removes only what was written with its lease. */
function canRemove(deletion: Write, {writes: [write]}: Change): boolean {
  return deletion.f !== 'revokeLease' || (write.f === 'write' && write.request.lease === deletion.request.lease)
}

function isKnownBefore(change: Change, write: Write): boolean {
  return !change.isPresumed && committedBy(change).endedAtMs < write.invokedAtMs
}
