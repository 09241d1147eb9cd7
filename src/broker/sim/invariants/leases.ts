import type {Term} from '../../../base/ids.ts'
import type {Group} from '../../server/group/group.ts'
import type {GroupIdentity} from '../group-identity.ts'
import type {Incarnation} from '../machine.ts'
import type {Known} from './known.ts'

/**
 * A leader with a lease serves reads without a round trip. Its lease must therefore expire before a later leader can
 * acknowledge a write, whether or not a read happens at that moment.
 */
export class Leases {
  readonly #known: Known
  /** The latest leader of each group that could acknowledge writes. */
  readonly #latest = new Map<GroupIdentity, {term: Term; name: string}>()

  constructor(known: Known) {
    this.#known = known
  }

  /** Call after each event that may have changed a group that leads. */
  leads(incarnation: Incarnation, group: Group, is: GroupIdentity): void {
    if (group.term <= (this.#latest.get(is)?.term ?? 0)) {
      this.#mustBeOver(incarnation, group, is)
      return
    }
    this.#latest.set(is, {term: group.term, name: incarnation.name})
    for (const machine of this.#known.machines) {
      const other = this.#known.open(machine, is)
      if (other && machine.incarnation?.alive) this.#mustBeOver(machine.incarnation, other, is)
    }
  }

  #mustBeOver(incarnation: Incarnation, group: Group, is: GroupIdentity): void {
    const latest = this.#latest.get(is)
    if (latest && group.term < latest.term && group.serving)
      this.#known.fail(
        'real-time-order',
        `${incarnation.name} would serve reads of ${group.name} under its lease from term ${group.term}; ${latest.name} leads term ${latest.term}`,
      )
  }
}
