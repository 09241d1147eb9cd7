import {utf8} from '../../base/bytes.ts'
import {isObserver} from '../../base/contracts/first-members.ts'
import type {MembersRequest} from '../../base/contracts/node-control.ts'
import {REBUILD_FILE, type RebuildFile} from '../../base/contracts/rebuild.ts'
import {type GroupName, groupName, type Index, METADATA_GROUP, type NodeId} from '../../base/ids.ts'
import type {Group} from '../server/group/group.ts'
import {METADATA_DIR, METADATA_SNAPSHOT_DIR} from '../server/metadata/open.ts'
import {giveIdentity, type SimCluster} from './cluster.ts'
import type {Machine} from './machine.ts'
import type {Fault} from './schedule.ts'

const POLL_MS = 40
/** After this long without a response, a request is retried on a node that is up. */
const REQUEST_MS = 1_500

type Change = Extract<Fault, {do: 'members'}>

export interface MembersEvents {
  count(what: string): void
  /** A machine has an empty disk and its old number. */
  newDisk(machine: Machine): void
  /** The logs of these groups were moved aside, and nothing is left of them. */
  aside(machine: Machine, groups: ReadonlySet<GroupName>): void
  failed(error: unknown): void
}

/**
 * Adds, removes, replaces and repairs nodes, one after the other, as the lab does (supervisor/members): every step
 * waits until it is possible. But unlike in the lab, leaders do not transfer their groups first, so that groups that
 * remove their own leader are tested, too.
 */
export class SimMembers {
  readonly #cluster: SimCluster
  readonly #events: MembersEvents
  #queue: Promise<void> = Promise.resolve()
  #open = 0

  constructor(cluster: SimCluster, events: MembersEvents) {
    this.#cluster = cluster
    this.#events = events
  }

  /** No change is in progress. */
  get idle(): boolean {
    return this.#open === 0
  }

  begin(change: Change, meant: Machine): void {
    this.#next(() => this.#do(change, meant))
  }

  /** Moves the damaged logs aside, and requests their rebuild from the other replicas (supervisor/repair). */
  repair(machine: Machine, damaged: () => ReadonlySet<GroupName>): void {
    this.#next(() => this.#repair(machine, damaged))
  }

  #next(run: () => Promise<void>): void {
    this.#open++
    this.#queue = this.#queue
      .then(run)
      .catch(error => this.#events.failed(error))
      .then(() => {
        this.#open--
      })
  }

  async #do({what}: Change, meant: Machine): Promise<void> {
    const {machines, spares} = this.#cluster
    const there = machines.includes(meant)
    if (what === 'add' && spares.length > 0) await this.#add(spares[0])
    else if (what === 'remove' && there && machines.length > 3 && this.#placesFor(meant.id)) await this.#remove(meant)
    else if (what === 'replace' && there) await this.#replace(meant)
    else return
    this.#events.count(`members ${what}`)
  }

  async #add(machine: Machine): Promise<void> {
    this.#cluster.enter(machine)
    this.#updatePeers()
    machine.start()
    await this.#send({call: 'admit', node: machine.id, directoryId: directoryOf(machine)})
    await this.#voter(machine.id)
  }

  async #remove(machine: Machine): Promise<void> {
    await this.#othersUp(machine)
    await this.#send({call: 'retire', node: machine.id, returns: false, directoryId: directoryOf(machine)})
    await this.#without(machine.id)
    machine.decommission()
    this.#cluster.exit(machine)
    this.#updatePeers()
  }

  async #replace(machine: Machine): Promise<void> {
    await this.#othersUp(machine)
    const had = this.#replicasOf(machine.id)
    // It keeps voting while it is alive, because a group of two could not remove it otherwise.
    await this.#send({call: 'retire', node: machine.id, returns: true, directoryId: directoryOf(machine)})
    const leaders = await this.#without(machine.id)
    machine.decommission()
    machine.newDisk()
    giveIdentity(machine, machine.config, machine.disks)
    for (const group of [METADATA_GROUP, ...had]) {
      const leader = leaders.get(group)
      if (!leader) continue
      requestRebuild(machine, group, leader, leader.raft.commit)
    }
    this.#events.newDisk(machine)
    await this.#send({call: 'admit', node: machine.id, directoryId: directoryOf(machine)})
    machine.comeBack()
    machine.start()
    await this.#voter(machine.id)
  }

  async #repair(machine: Machine, damaged: () => ReadonlySet<GroupName>): Promise<void> {
    if (damaged().size === 0) return
    // The others are queried while this node is down, so that it cannot vote or acknowledge in the meantime.
    machine.decommission(false)
    const leaders = await this.#until(() => this.#askOthers(machine, damaged()))
    for (const [group, leader] of leaders) {
      machine.disk.empty(dirOf(group))
      machine.disk.empty(snapshotDirOf(group))
      requestRebuild(machine, group, leader, leader.raft.lastIndex)
    }
    this.#events.aside(machine, new Set(leaders.keys()))
    this.#events.count('repaired')
    machine.comeBack()
    machine.start()
  }

  /** The leader of each of these groups, if every other voter is up and none is being rebuilt itself. */
  #askOthers(machine: Machine, groups: ReadonlySet<GroupName>): Map<GroupName, Group> | undefined {
    const found = new Map<GroupName, Group>()
    for (const name of groups) {
      const others = this.#cluster.machines.flatMap(m =>
        m === machine ? [] : (m.incarnation?.view?.group(name) ?? []),
      )
      const term = Math.max(0, ...others.map(g => g.term))
      const leader = others.find(g => g.serving && g.term === term)
      const voters = new Set(others.flatMap(g => g.voters)).size - 1
      if (!leader || others.length < voters || others.some(g => g.state().rebuilding)) return undefined
      found.set(name, leader)
    }
    return found
  }

  #updatePeers(): void {
    const {machines} = this.#cluster
    for (const machine of machines) {
      const {config, incarnation} = machine
      const peers = machines
        .filter(m => m !== machine)
        .map(({config: {node, raft, kafka}}) => ({node, raft: {...raft}, kafka: {...kafka}}))
      // A node that is down reads it when it starts.
      config.peers = peers
      if (incarnation)
        this.#cluster.loop.schedule(
          0,
          incarnation,
          'peers',
          incarnation.name,
          0,
          () => void incarnation.node?.members({call: 'peers', peers}),
        )
    }
  }

  /** Sends the request to one node after another until one has executed it. */
  async #send(request: MembersRequest): Promise<void> {
    const {loop} = this.#cluster
    for (let turn = 0; ; turn++) {
      const up = this.#cluster.machines.filter(m => m.incarnation?.node && !m.incarnation.paused)
      const incarnation = up[turn % Math.max(1, up.length)]?.incarnation
      let done = false
      if (incarnation)
        loop.schedule(0, incarnation, request.call, incarnation.name, 0, () => {
          incarnation.node?.members(request).then(
            () => {
              done = true
            },
            () => undefined,
          )
        })
      for (let waited = 0; !done && waited < REQUEST_MS; waited += POLL_MS) await this.#sleep()
      if (done) return
    }
  }

  #sleep(): Promise<void> {
    return new Promise(resolve =>
      this.#cluster.loop.schedule(POLL_MS * 1_000, undefined, 'look', 'members', 0, resolve),
    )
  }

  async #until<T>(fact: () => T | undefined): Promise<T> {
    for (;;) {
      const found = fact()
      if (found !== undefined) return found
      await this.#sleep()
    }
  }

  #othersUp(machine: Machine): Promise<true> {
    const {machines} = this.#cluster
    return this.#until(() =>
      machines.every(m => m === machine || (m.incarnation?.node && !m.incarnation.paused)) ? true : undefined,
    )
  }

  /** The leader of each group that is served. */
  #leaders(): Map<GroupName, Group> {
    const found = new Map<GroupName, Group>()
    for (const {incarnation} of this.#cluster.machines)
      for (const group of incarnation?.view?.groups() ?? [])
        if (group.serving && group.term > (found.get(group.name)?.term ?? -1)) found.set(group.name, group)
    return found
  }

  /** The groups that are open somewhere, and those whose nodes are just starting. */
  #groups(): Set<GroupName> {
    const views = this.#cluster.machines.flatMap(m => m.incarnation?.view ?? [])
    return new Set([
      ...views.flatMap(view => [...view.groups()].map(g => g.name)),
      ...views.flatMap(({image}) =>
        [...image.topics.values()].flatMap(t => t.replicas.map((_, p) => groupName(t.name, p))),
      ),
    ])
  }

  #without(id: NodeId): Promise<Map<GroupName, Group>> {
    return this.#until(() => {
      const leaders = this.#leaders()
      const all = [...this.#groups()].every(name => {
        const group = leaders.get(name)
        return group && this.#isSettled(group) && !isMember(group, id)
      })
      return all ? leaders : undefined
    })
  }

  #voter(id: NodeId): Promise<true> {
    return this.#until(() => {
      const leaders = this.#leaders()
      const group = leaders.get(METADATA_GROUP)
      if (!group || !this.#isSettled(group) || !isMember(group, id)) return undefined
      return this.#replicasOf(id).every(name => leaders.get(name)?.voters.includes(id)) ? true : undefined
    })
  }

  /** No membership change is in progress. Only observers of the metadata stay learners. */
  #isSettled({name, configuration: {votersOutgoing, learners}}: Group): boolean {
    const [{config}] = this.#cluster.all
    return votersOutgoing.length === 0 && learners.every(node => name === METADATA_GROUP && isObserver(config, node))
  }

  /** The partitions and their replicas, by the newest metadata that a node has applied. */
  #partitions(): Array<{name: GroupName; replicas: readonly NodeId[]}> {
    const views = this.#cluster.machines.flatMap(m => (m.incarnation?.view ? [m.incarnation.view] : []))
    const applied = (view: (typeof views)[number]): number => view.group(METADATA_GROUP)?.applied ?? -1
    const [newest] = views.sort((a, b) => applied(b) - applied(a))
    return [...(newest?.image.topics.values() ?? [])].flatMap(topic =>
      topic.replicas.map((replicas, p) => ({name: groupName(topic.name, p), replicas})),
    )
  }

  #replicasOf(id: NodeId): GroupName[] {
    return this.#partitions().flatMap(({name, replicas}) => (replicas.includes(id) ? [name] : []))
  }

  /**
   * Can each replica of this node move to another node that has none of its partition? Otherwise the lab refuses to
   * remove it.
   */
  #placesFor(id: NodeId): boolean {
    const others = this.#cluster.machines.filter(m => m.id !== id)
    return this.#partitions().every(
      ({replicas}) => !replicas.includes(id) || others.some(other => !replicas.includes(other.id)),
    )
  }
}

function dirOf(group: GroupName): string {
  return group === METADATA_GROUP ? METADATA_DIR : `wal/${group}`
}

function snapshotDirOf(group: GroupName): string {
  return group === METADATA_GROUP ? METADATA_SNAPSHOT_DIR : `${dirOf(group)}/snapshots`
}

function requestRebuild({disk}: Machine, group: GroupName, {raft: {term, leader: vote}}: Group, until: Index): void {
  const request: RebuildFile = {formatVersion: 1, group, term, vote, until}
  disk.put(`${dirOf(group)}/${REBUILD_FILE}`, utf8(`${JSON.stringify(request)}\n`))
}

/** The group has a pending rebuild request. */
export function hasRebuildRequest({disk}: Machine, group: GroupName): boolean {
  return disk.file(`${dirOf(group)}/${REBUILD_FILE}`) !== undefined
}

function isMember({voters, configuration}: Group, node: NodeId): boolean {
  return voters.includes(node) || configuration.learners.includes(node)
}

function directoryOf(machine: Machine): string {
  const {directoryId} = JSON.parse(new TextDecoder().decode(machine.disk.file('node.json')?.content())) as {
    directoryId: string
  }
  return directoryId
}
