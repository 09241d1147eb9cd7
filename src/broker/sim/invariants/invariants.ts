import type {GroupName} from '../../../base/ids.ts'
import type {RaftOptions, RawNode} from '../../raft/types.ts'
import type {DiskOperation} from '../disk.ts'
import type {Incarnation} from '../machine.ts'
import {CheckedMember} from './checked-member.ts'
import {folderOfLog} from './durable.ts'
import {FULL_EVERY, fullPass} from './full-pass.ts'
import type {Known} from './known.ts'
import {OnDisk} from './on-disk.ts'
import {Running} from './running.ts'
import {ToPeers} from './to-peers.ts'
import {outOfOrder, requestOutlivesRebuild} from './write-order.ts'

/**
 * Everything that must hold after every event, over all nodes and all their processes. Only the node that the event was
 * about is checked, and from time to time all of them.
 */
export class Invariants {
  readonly #known: Known
  readonly #toPeers: ToPeers
  readonly #running: Running

  constructor(known: Known) {
    this.#known = known
    new OnDisk(known)
    this.#toPeers = new ToPeers(known)
    this.#running = new Running(known)
  }

  /** Called for every change of role. */
  set became(heard: (incarnation: Incarnation, role: string, group: GroupName) => void) {
    this.#running.became = heard
  }

  /** A Raft core for a node, each of whose steps is checked. */
  member(options: RaftOptions): RawNode {
    const machine = this.#known.machines[options.id - 1]
    const name = machine.incarnation?.name
    return new CheckedMember(options, text => this.#known.fail('follows-protocol', `${name} ${text}`))
  }

  /** Checks everything that a node writes to a peer, before it can arrive. Each write has complete frames. */
  sent(incarnation: Incarnation, bytes: Uint8Array): void {
    this.#toPeers.sent(incarnation, bytes)
  }

  /** Checks each call of a node to its disk, before it begins. */
  calls(incarnation: Incarnation, operation: DiskOperation<unknown>): void {
    const wrong = outOfOrder(incarnation, operation)
    if (wrong)
      this.#known.fail(
        'synced-before-use',
        `${incarnation.name} begins to ${operation.call} ${operation.path}; ${wrong}`,
      )
  }

  /** A node says that it has rebuilt the log of this group. */
  rebuilt(incarnation: Incarnation, group: GroupName): void {
    const replica = incarnation.view?.group(group)
    if (replica && requestOutlivesRebuild(incarnation.machine.disk, folderOfLog(replica)))
      this.#known.fail(
        'synced-before-use',
        `${incarnation.name} votes in ${group} again before the removal of its rebuild marker is synced`,
      )
  }

  /** Call after each event, with the incarnation that it concerned. */
  after(incarnation: Incarnation | undefined): void {
    if (incarnation) this.#running.touched(incarnation)
    if (this.#known.event() % FULL_EVERY === 0) this.full()
  }

  /** Checks everything; called from time to time and at the end. */
  full(): void {
    fullPass(this.#known)
  }
}
