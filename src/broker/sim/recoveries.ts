import type {GroupReading} from '../../base/contracts/disk-reading.ts'
import type {NodeLive} from '../../base/contracts/node-state.ts'
import {type GroupName, splitGroupName} from '../../base/ids.ts'
import {type EvidenceSet, emptyEvidence} from '../../checks/evidence.ts'
import {readWalNode} from '../../engines/wal/node.ts'
import type {NodeView} from '../server/node.ts'
import type {BadCopies} from './bad-copies.ts'
import type {EventLoop} from './event-loop.ts'
import {type GroupIdentity, groupIdentity, identityOf, topicIdOn} from './group-identity.ts'
import type {Known} from './invariants/known.ts'
import type {Incarnation, Machine} from './machine.ts'
import {hasRebuildRequest} from './members.ts'
import type {Verdicts} from './verdicts.ts'

/** The checks of a disk as a crash has left it. */
export const AFTER_CRASH = [
  'records-valid',
  'payloads-decode',
  'log-without-holes',
  'hard-state-fits-log',
  'one-vote-per-term',
  'snapshots-valid',
]

/** A group on a disk, with the topic whose directory it was in. */
type Imaged = GroupReading & {is: GroupIdentity}

/** Compares what each process recovers with what the independent reader found on its disk before it began. */
export class Recoveries {
  readonly #loop: EventLoop
  readonly #bad: BadCopies
  readonly #known: Known
  readonly #verdicts: Verdicts
  /** What the independent reader found on the disk when each process began. */
  readonly #images = new Map<Incarnation, {groups: Imaged[]; unreadable: string[]}>()

  constructor(loop: EventLoop, bad: BadCopies, known: Known, verdicts: Verdicts) {
    this.#loop = loop
    this.#bad = bad
    this.#known = known
    this.#verdicts = verdicts
  }

  /** Call before the process reads its disk. */
  begins(machine: Machine, incarnation: Incarnation): void {
    const groups = readWalNode(machine.disk.readOnly(), '.')
    // A log that is being rebuilt starts from its rebuild request, whatever an earlier process has left.
    const kept = groups.filter(
      g => !this.#bad.isRebuilding(machine, g.group) && (g.hardState || !hasRebuildRequest(machine, g.group)),
    )
    const imaged = kept.map(g => ({...g, is: identityOn(machine, g.group)}))
    this.#images.set(incarnation, {groups: imaged, unreadable: this.#bad.unreadable(machine)})
    this.#countImage(groups)
    this.#bad.seen(machine, groups)
    const mirror = this.#known.mirrors.get(machine.id)
    if (machine.lostPower && !this.#bad.isWiped(machine)) {
      // A log that is being rebuilt has no damage: what a power loss has left of it is all there is.
      const damaged = (group: GroupName): boolean =>
        this.#bad.isDamaged(machine.id, group) && !this.#bad.isRebuilding(machine, group)
      mirror?.rebuild(groups, damaged)
      mirror?.listing(machine.disk.file('groups.log'))
    }
    machine.lostPower = false
    if (incarnation.first || this.#bad.isWiped(machine)) return
    const evidence = emptyEvidence()
    const intact = groups.filter(g => !this.#bad.isDamaged(machine.id, g.group))
    if (intact.length === 0) return
    evidence.disks = [this.#diskOf(machine, incarnation, intact)]
    for (const id of AFTER_CRASH) this.#verdicts.judge(id, evidence, `the image that ${incarnation.name} starts from`)
  }

  /** `hard-state-recovered`: this process must have recovered what the independent reader found before it began. */
  recovered(incarnation: Incarnation, settled: boolean): void {
    const image = this.#images.get(incarnation)
    const {view, machine} = incarnation
    if (!image || !view || incarnation.first) return
    this.#images.delete(incarnation)
    if (this.#bad.isWiped(machine)) return
    // A deleted topic is not open any more, but another one of the same name may be.
    const isOpen = ({group, is}: Imaged): boolean => {
      const open = view.group(group)
      return open !== undefined && identityOf(open) === is
    }
    const known = image.groups.filter(g => isOpen(g) || !this.#known.isDeleted(g.is))
    for (const {group, damage} of known)
      if (damage.length > 0 && view.group(group))
        this.#verdicts.violate(
          'damage-refused',
          `${incarnation.name} opened ${group}, which is damaged at ${damage[0].file}@${damage[0].at}: ${damage[0].why}`,
        )
    for (const group of image.unreadable)
      if (view.group(group))
        this.#verdicts.violate('damage-refused', `${incarnation.name} opened ${group}, a part of which cannot be read`)
    for (const {group} of view.refused)
      this.#known.count(`refused ${group.startsWith('__raft') ? 'metadata' : 'a partition'}`)
    const evidence = emptyEvidence()
    // A bit that flipped after the disk was read does not show in that reading.
    const expected = known.filter(
      ({group, damage}) =>
        (damage.length > 0 || !this.#bad.isDamaged(machine.id, group)) &&
        !(incarnation.failed.has('read') && view.refused.some(r => r.group === group)),
    )
    if (expected.length === 0) return
    evidence.disks = [this.#diskOf(machine, incarnation, expected)]
    const nowMs = this.#loop.now / 1_000
    evidence.readings = [readingOf(incarnation, view, nowMs)]
    evidence.starts = [
      {
        node: machine.id,
        incarnation: incarnation.name,
        previous: `n${machine.id}.${incarnation.number - 1}`,
        orderedAtMs: nowMs,
        caughtUpAtMs: settled ? nowMs : undefined,
      },
    ]
    // A recovery that hits a full disk is retried, and then finds what the first attempt wrote.
    const tried = machine.disk.refused > incarnation.refusedBefore
    for (const id of tried ? ['hard-state-recovered'] : ['hard-state-recovered', 'entries-recovered'])
      this.#verdicts.judge(id, evidence, incarnation.name)
  }

  /** Counts states that only show in the bytes. */
  #countImage(groups: readonly GroupReading[]): void {
    for (const {torn, damage, holes} of groups) {
      if (torn.length > 0) this.#known.count('image with a torn tail')
      if (damage.length > 0) this.#known.count('image with damage')
      if (holes.length > 0) this.#known.count('image with a hole')
    }
  }

  #diskOf(machine: Machine, incarnation: Incarnation, groups: GroupReading[]): EvidenceSet['disks'][number] {
    return {
      node: machine.id,
      dir: machine.name,
      after: incarnation.number === 1 ? '' : `n${machine.id}.${incarnation.number - 1}`,
      copiedAtMs: this.#loop.now / 1_000,
      groups,
      records: [],
    }
  }
}

/** The response of its control socket, as far as checks need it. */
export function readingOf(
  {machine, name}: Incarnation,
  view: NodeView,
  nowMs: number,
): EvidenceSet['readings'][number] {
  const live = {
    node: machine.id,
    incarnation: name,
    groups: [...view.groups()].map(g => g.state()),
    partitions: [],
    refused: view.refused,
  } as unknown as NodeLive
  return {
    node: machine.id,
    source: 'control',
    pushed: false,
    incarnation: name,
    monotonicMs: nowMs,
    wallMs: nowMs,
    live,
  }
}

function identityOn(machine: Machine, group: GroupName): GroupIdentity {
  return groupIdentity(group, topicIdOn(machine.disk, splitGroupName(group).topic))
}
