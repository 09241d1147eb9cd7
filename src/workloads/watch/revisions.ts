// A write has a higher revision than any that a call had returned before it began.
import type {Changes} from './changes.ts'
import {changesOf, isWrite, revisionOf, type WatchCall, type Write} from './keys.ts'
import {allOrNone, type Losses} from './losses.ts'
import {countBelow} from './sorted.ts'
import {eventsOf} from './subscription.ts'
import type {Symptom} from './symptom.ts'
import type {Change} from './versions.ts'

export function reusedRevisions(changes: Changes, calls: readonly WatchCall[], losses: Losses): Symptom[] {
  const rises: Array<{revision: number; call: WatchCall}> = []
  for (const call of calls.toSorted((a, b) => a.endedAtMs - b.endedAtMs)) {
    const revision = returnedBy(call)
    if (revision > (rises.at(-1)?.revision ?? 0)) rises.push({revision, call})
  }

  function check(write: Write, revision: number, put?: Change): Symptom | [] {
    // A deletion that finds nothing may return the current revision.
    const isNew = changesOf(write).some(({value}) => value !== null)
    const first = rises[countBelow(rises, isNew ? revision : revision + 1, rise => rise.revision)]
    if (!first || first.call.endedAtMs >= write.invokedAtMs) return []
    const proof = put?.proof ?? write
    const text = `the store had reached revision ${first.revision}, and then gave a write revision ${revision}`
    const lost = allOrNone([first.call], call => (put && losses.before(put)) ?? losses.between(call, proof))
    return {kind: 'reused', revision, text, calls: [first.call, write, proof], lost}
  }

  const puts = changes.versions.all().filter(({value, isPresumed}) => value !== null && !isPresumed)
  const others = calls.filter(isWrite).filter(write => revisionOf(write) && changes.putsOf(write).length === 0)
  return [
    ...puts.flatMap(put => check(put.writes[0], put.last, put)),
    ...others.flatMap(write => check(write, revisionOf(write))),
  ]
}

function returnedBy(call: WatchCall): number {
  if (call.f === 'watch') return eventsOf(call).at(-1)?.revision ?? 0
  return isWrite(call) || call.f === 'read' ? (call.value?.revision ?? 0) : 0
}
