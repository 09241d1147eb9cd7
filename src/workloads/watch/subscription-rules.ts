// A subscription delivers each change after its start once and in order, and its progress notices agree with that.
import {count} from '../../base/plural.ts'
import type {WatchEvent} from './client.ts'
import type {Delivery, Subscription} from './deliveries.ts'
import {changeWords} from './keys.ts'
import {allOrNone, type Losses} from './losses.ts'
import {countBelow} from './sorted.ts'
import {onNode, type Symptom} from './symptom.ts'
import {type Change, countUpTo, revisionWords, type Versions} from './versions.ts'

export interface Known {
  versions: Versions
  /** Sorted by revision. */
  all: readonly Change[]
  losses: Losses
  /** The revisions at which the store may have been compacted. */
  compactions: ReadonlySet<number>
}

export class SubscriptionCheck {
  readonly symptoms: Symptom[] = []
  /** The events that took it to a higher revision. */
  readonly #advances: Delivery[] = []
  readonly #subscription: Subscription
  readonly #known: Known
  readonly #seen = new Set<Change>()
  /** The highest so far. */
  #notice: Delivery | undefined

  constructor(subscription: Subscription, known: Known) {
    this.#subscription = subscription
    this.#known = known
    for (const delivery of subscription.deliveries)
      if (delivery.event) this.#checkEvent(delivery, delivery.event)
      else this.#checkNotice(delivery)
    this.#checkGaps()
    this.#checkLastNotice()
  }

  get #position(): number {
    return this.#advances.at(-1)?.revision ?? this.#subscription.after
  }

  #checkEvent(delivery: Delivery, event: WatchEvent): void {
    const {revision, openedAfter} = delivery
    const {versions, losses} = this.#known
    const change = versions.of(event)
    const position = this.#position
    const note = (kind: Symptom['kind'], why: string, earlier?: Delivery): void => {
      const mayBeRenumbered = change && kind !== 'unexpected' && (kind !== 'duplicate' || change.value === null)
      const lost = mayBeRenumbered ? allOrNone([change], one => losses.before(one)) : []
      this.#note(kind, delivery, `received ${changeWords(event)} of revision ${revision}, ${why}`, {earlier, lost})
    }
    if (!event.key.startsWith(delivery.call.request.prefix)) note('unexpected', 'which is not one of its keys')
    else if (revision <= openedAfter) note('early', `although it begins at revision ${openedAfter + 1}`)
    else if (change && this.#seen.has(change)) note('duplicate', `again after revision ${position}`)
    else if (revision < position) note('reordered', `after revision ${position}`, this.#advances.at(-1))
    else if (this.#notice && revision <= this.#notice.revision)
      note('progress-ahead', `after a progress notice for revision ${this.#notice.revision}`, this.#notice)
    if (change) this.#seen.add(change)
    if (revision > position) this.#advances.push(delivery)
  }

  #checkNotice(notice: Delivery): void {
    const {revision, call} = notice
    const position = this.#position
    if (revision > (this.#notice?.revision ?? 0)) this.#notice = notice
    if (revision >= position) return
    const earlier = this.#advances.at(-1)
    const why = earlier ? `after an event of revision ${position}` : `although it begins at revision ${position + 1}`
    const lost = earlier && allOrNone([earlier.call], one => this.#known.losses.between(one, call))
    this.#note('progress-behind', notice, `received a progress notice for revision ${revision}, ${why}`, {
      earlier,
      lost,
    })
  }

  /** Further events of its last revision may still arrive. */
  #checkGaps(): void {
    const byPassing = new Map<Delivery, Change[]>()
    for (const change of this.#missedUpTo(this.#position - 1)) {
      const passing = this.#advances[countBelow(this.#advances, change.last + 1, ({revision}) => revision)]
      const missed = byPassing.get(passing) ?? []
      byPassing.set(passing, missed)
      missed.push(change)
    }
    for (const [passing, missed] of byPassing) {
      const [{last}] = missed
      const isAtCompaction = this.#known.compactions.has(last) && missed.every(change => change.last === last)
      const where = isAtCompaction ? ', at which the store was compacted' : ''
      const kind = isAtCompaction ? 'gap-at-compaction' : 'gap'
      this.#noteMissed(kind, missed, passing, `${where}, but received revision ${passing.revision}`)
    }
  }

  /** No later event shows whether the notice came too soon, or the changes were skipped. */
  #checkLastNotice(): void {
    const notice = this.#notice
    const missed = this.#missedUpTo(notice?.revision ?? 0).filter(({last}) => last >= this.#position)
    if (notice && missed.length > 0)
      this.#noteMissed('progress-ahead', missed, notice, `, but a progress notice for revision ${notice.revision}`)
  }

  #missedUpTo(revision: number): Change[] {
    const {after, opening} = this.#subscription
    const {all} = this.#known
    return all
      .slice(countUpTo(all, after), countUpTo(all, revision))
      .filter(
        change => change.first > after && change.key.startsWith(opening.request.prefix) && !this.#seen.has(change),
      )
  }

  #noteMissed(kind: Symptom['kind'], missed: readonly Change[], {call}: Delivery, rest: string): void {
    const {losses} = this.#known
    const lost = allOrNone(missed, one => losses.of(one, call) ?? losses.before(one) ?? losses.ofPremise(one, call))
    const certain = missed.filter(({isPresumed}) => !isPresumed)
    const [change = missed[0]] = certain
    const {first: revision, last, premises = [], proof} = change
    const calls = [this.#subscription.opening, proof, call]
    const what = `${call.request.watcher} did not receive ${changeWords(change)}`
    const isVague = kind === 'progress-ahead'
    if (change.isPresumed) {
      const text = `a read at revision ${last}${onNode(proof)} lacks ${changeWords(premises[0])}, but ${what}`
      this.symptoms.push({kind: 'lost', revision, text, calls, lost, isVague})
      return
    }
    const more = certain.length > 1 ? ` and ${count(certain.length - 1, 'further change')}` : ''
    this.symptoms.push({
      kind,
      revision,
      text: `${what} of ${revisionWords(change)}${more}${rest}`,
      calls,
      lost,
      isVague,
    })
  }

  #note(
    kind: Symptom['kind'],
    {call, revision}: Delivery,
    text: string,
    {earlier, lost}: {earlier?: Delivery; lost: Symptom['lost']},
  ): void {
    const calls = [this.#subscription.opening, ...(earlier ? [earlier.call] : []), call]
    this.symptoms.push({kind, revision, text: `${call.request.watcher} ${text}`, calls, lost})
  }
}
