import type {NodeId} from '../../base/ids.ts'
import {oneOf} from '../../base/random.ts'
import type {BadCopies} from './bad-copies.ts'
import {giveIdentity, type SimCluster} from './cluster.ts'
import type {Micros} from './event-loop.ts'
import type {CrashPoint, DiskFault, Ending, Incarnation, Machine} from './machine.ts'
import type {SimMembers} from './members.ts'
import {CLEAR, type LinkShape} from './network.ts'
import type {Fault, Who} from './schedule.ts'
import {between} from './streams.ts'

type AwaitedRole = Extract<Fault, {do: 'crash-as' | 'hit-as'}>

/** In a rolling restart, how long after one node's start the next one is stopped. */
const ROLLING_MS = 1_600

/** A starved node gets no CPU for at least this long, … */
const STANDS_MS_MIN = 20
/** … and then runs for at most this long: usually one time slice of a busy machine. */
const RUNS_MS_MAX = [8, 8, 150]

/** Injects and heals faults. */
export class Faults {
  readonly #cluster: SimCluster
  readonly #members: SimMembers
  readonly #awaited: AwaitedRole[] = []
  /** For processes that will end at a crash point: how long the machine stays down, and where its next process ends. */
  readonly #afterPoint = new WeakMap<Incarnation, Extract<Fault, {do: 'crash-at'}>>()
  /** How long a machine stays down when its process ends because of an injected disk error. */
  readonly #failing = new Map<NodeId, number>()
  #healed = false
  #isOver = false
  readonly #bad: BadCopies
  readonly #count: (what: string) => void

  constructor(cluster: SimCluster, bad: BadCopies, members: SimMembers, count: (what: string) => void) {
    this.#cluster = cluster
    this.#members = members
    this.#bad = bad
    this.#count = count
  }

  begin(fault: Fault): void {
    this.#count(`fault ${fault.do}`)
    switch (fault.do) {
      case 'kill':
      case 'power-loss': {
        const machine = this.#machine(fault.who)
        machine.kill(fault.do === 'power-loss')
        this.#startLater(machine, fault.downMs)
        return
      }
      case 'power-loss-all':
        for (const machine of this.#cluster.machines) machine.kill(true)
        for (const [i, machine] of this.#cluster.machines.entries()) this.#startLater(machine, fault.downMs + i * 20)
        return
      case 'stop':
        this.#stop(this.#machine(fault.who), fault.downMs)
        return
      case 'restart-all':
        for (const [i, machine] of this.#cluster.machines.entries()) {
          const laterMs = fault.rolling ? i * (fault.downMs + ROLLING_MS) : 0
          this.#later(laterMs, 'restart', machine, () => {
            if (!this.#healed) this.#stop(machine, fault.downMs)
          })
        }
        return
      case 'pause': {
        const machine = this.#machine(fault.who)
        machine.wallOffsetMs += fault.clockMs ?? 0
        if (fault.cutMs !== undefined) this.#isolate(machine, fault.forMs + fault.cutMs)
        this.#pause(machine, fault.forMs)
        return
      }
      case 'starve': {
        const all = fault.who === undefined ? this.#cluster.machines : [this.#machine(fault.who)]
        for (const machine of all) this.#starve(machine, this.#cluster.loop.now + fault.forMs * 1_000, fault.standsMs)
        return
      }
      case 'crash-at': {
        const {incarnation} = this.#machine(fault.who)
        if (!incarnation) return
        incarnation.crashPoint = {...fault.point}
        this.#afterPoint.set(incarnation, fault)
        return
      }
      case 'crash-as':
      case 'hit-as':
        this.#awaited.push(fault)
        return
      case 'cut': {
        const from = this.#machine(fault.from)
        const to = this.#other(fault.to, from)
        this.#link(from, to, {...CLEAR, cut: true}, fault.forMs)
        if (fault.bothWays) this.#link(to, from, {...CLEAR, cut: true}, fault.forMs)
        return
      }
      case 'isolate':
        this.#isolate(this.#machine(fault.who), fault.forMs)
        return
      case 'split':
        for (const from of this.#cluster.machines)
          for (const to of this.#cluster.machines)
            if (fault.one.includes(from.id) !== fault.one.includes(to.id))
              this.#link(from, to, {...CLEAR, cut: true}, fault.forMs)
        return
      case 'shape': {
        const {delayMs, drop, double, reorder, forMs} = fault
        const from = this.#machine(fault.from)
        const shape: LinkShape = {
          cut: false,
          delayMs,
          dropPermille: drop,
          doublePermille: double,
          reorderPermille: reorder,
        }
        this.#link(from, this.#other(fault.to, from), shape, forMs)
        return
      }
      case 'reset': {
        const machine = this.#machine(fault.who)
        const other = this.#other(fault.other, machine)
        if (fault.midFrame) this.#cluster.network.tearNext(machine.name, other.name)
        else this.#cluster.network.resetBetween(machine.name, other.name)
        return
      }
      case 'clock-jump':
        this.#machine(fault.who).wallOffsetMs += fault.byMs
        return
      case 'clock-rate': {
        const machine = this.#machine(fault.who)
        machine.setClockRate(fault.permille / 1_000)
        this.#later(fault.forMs, 'clock right again', machine, () => machine.setClockRate(1))
        return
      }
      case 'disk-error': {
        const machine = this.#machine(fault.who)
        machine.incarnation?.diskFaults.push({call: fault.call, path: fault.path, skip: fault.skip, what: 'EIO'})
        this.#failing.set(machine.id, fault.downMs)
        return
      }
      case 'disk-stall': {
        const {call, path, skip, stallMs} = fault
        this.#machine(fault.who).incarnation?.diskFaults.push({call, path, skip, what: {stallMs}})
        return
      }
      case 'read-error': {
        const {path, skip, recovering, downMs} = fault
        const machine = this.#machine(fault.who)
        this.#failing.set(machine.id, downMs)
        const fails: DiskFault = {call: 'read', path, skip, what: 'EIO'}
        if (recovering) {
          machine.kill(false)
          this.#startLater(machine, downMs, incarnation => incarnation.diskFaults.push(fails))
        } else machine.incarnation?.diskFaults.push(fails)
        return
      }
      case 'bad-sector': {
        const where = this.#bad.spoil(this.#machine(fault.who))
        if (where) this.#count(`bad sector in ${where}`)
        return
      }
      case 'misdirect': {
        const where = this.#bad.misdirect(this.#machine(fault.who))
        if (where) this.#count(`misdirected to ${where}`)
        return
      }
      case 'flip': {
        const where = this.#bad.flip(this.#machine(fault.who))
        if (where) this.#count(`flipped in ${where}`)
        return
      }
      case 'repair': {
        const machine = this.#bad.repairable
        if (machine) this.#members.repair(machine, () => this.#bad.damaged())
        return
      }
      case 'flip-sent':
        this.#cluster.network.flipNextBatch(this.#machine(fault.who).name)
        return
      case 'wipe': {
        const {machines} = this.#cluster
        const meant = this.#machine(fault.who)
        // Not before all nodes have applied its registration, because they know it by its directory.
        if (!machines.every(m => m.incarnation?.view?.image.brokers.has(meant.id))) return
        const machine = this.#bad.wipe(meant)
        if (!machine) return
        machine.kill(true)
        machine.wipe()
        giveIdentity(machine, machine.config, 2)
        this.#startLater(machine, fault.downMs)
        return
      }
      case 'members':
        this.#members.begin(fault, this.#machine(fault.who))
        return
      case 'disk-full': {
        const {disk} = this.#machine(fault.who)
        disk.freeSpace = fault.bytes
        this.#later(fault.forMs, 'room again', this.#machine(fault.who), () => {
          disk.freeSpace = Number.POSITIVE_INFINITY
        })
        return
      }
    }
  }

  /** A process has ended. True: because of a fault. */
  ended(machine: Machine, incarnation: Incarnation, how: Ending, why: string): boolean {
    const atPoint = this.#afterPoint.get(incarnation)
    if ((how === 'process' || how === 'power') && atPoint && why.includes(atPoint.point.call)) {
      this.#count(
        `crash ${atPoint.point.when} ${atPoint.point.call}${isNetCall(atPoint.point.call) ? ` ${atPoint.point.path}` : ''}`,
      )
      const {again} = atPoint
      // If it crashed during recovery, the next one may survive.
      this.#startLater(machine, atPoint.downMs, next => {
        if (!again) return
        next.crashPoint = {...again}
        this.#afterPoint.set(next, {...atPoint, point: again, again: undefined})
      })
      return true
    }
    if ((how === 'process' || how === 'power') && incarnation.crashPoint && why.includes(' at ')) return true
    if (how === 'exit') {
      const downMs = this.#failing.get(machine.id)
      this.#startLater(machine, downMs ?? 500)
      const full = machine.disk.freeSpace !== Number.POSITIVE_INFINITY
      const expected =
        (incarnation.failed.size > 0 && /^exit (74|4: .*EIO)/.test(why)) ||
        (full && why.startsWith('exit 74')) ||
        this.#bad.mayEnd(machine, why)
      this.#failing.delete(machine.id)
      return expected
    }
    return true
  }

  /**
   * A process refuses a log. If its disk failed to return something, it is started once more, as an operator would do.
   */
  refused(incarnation: Incarnation): void {
    if (!incarnation.failed.has('read')) return
    const {machine} = incarnation
    const downMs = this.#failing.get(machine.id) ?? 500
    this.#count('started again because of what could not be read')
    this.#later(downMs, 'start again', machine, () => {
      if (machine.incarnation !== incarnation) return
      machine.kill(false)
      machine.start()
    })
  }

  /** A process has a new role in a group. */
  became(incarnation: Incarnation, role: string, group: string): void {
    const at = this.#awaited.findIndex(a => a.role === role && a.group === group)
    if (at < 0 || this.#healed) return
    const [fault] = this.#awaited.splice(at, 1)
    const what = fault.do === 'hit-as' ? `${fault.how} as ${role}` : `crash as ${role}`
    this.#count(what)
    const {machine} = incarnation
    this.#later(fault.afterMs, what, machine, () => {
      if (machine.incarnation !== incarnation || this.#healed) return
      if (fault.do === 'hit-as') {
        if (fault.how === 'isolate') this.#isolate(machine, fault.forMs)
        else this.#pause(machine, fault.forMs)
        return
      }
      machine.kill(fault.power)
      this.#startLater(machine, fault.downMs)
    })
  }

  /** Heals everything and starts every node. */
  healAll(): void {
    this.#healed = true
    this.#awaited.length = 0
    this.#cluster.network.healAll()
    for (const machine of this.#cluster.machines) {
      machine.disk.freeSpace = Number.POSITIVE_INFINITY
      machine.setClockRate(1)
      machine.resume()
      if (machine.incarnation) {
        machine.incarnation.crashPoint = undefined
        machine.incarnation.diskFaults = []
      } else machine.start()
    }
  }

  /** Cancels all deferred fault actions, so a node that is killed from now on stays down. */
  end(): void {
    this.#isOver = true
  }

  #stop(machine: Machine, downMs: number): void {
    machine.stop()
    // A stop that hangs is ended by force, as a supervisor does.
    this.#later(downMs + 1_000, 'grace over', machine, () => machine.incarnation?.stopping && machine.kill(false))
    this.#startLater(machine, downMs + 1_100)
  }

  #pause(machine: Machine, forMs: number): void {
    machine.pause()
    this.#later(forMs, 'resume', machine, () => machine.resume())
  }

  /** Until then its event loop stops, runs for a moment, and stops again. */
  #starve(machine: Machine, until: Micros, standsMs: number): void {
    const {streams, loop} = this.#cluster
    if (this.#healed || loop.now >= until) return
    const random = streams.of('starve', machine.id)
    const stillMs = between(random, STANDS_MS_MIN, standsMs)
    this.#pause(machine, stillMs)
    this.#count('event loop stood still')
    this.#later(stillMs + between(random, 1, oneOf(random, RUNS_MS_MAX)), 'starve', machine, () =>
      this.#starve(machine, until, standsMs),
    )
  }

  /** Starts the next process later. `prepare` prepares faults for it, unless everything is healed by then. */
  #startLater(machine: Machine, downMs: number, prepare?: (incarnation: Incarnation) => void): void {
    this.#later(downMs, 'start', machine, () => {
      if (machine.incarnation) return
      machine.start()
      if (machine.incarnation && !this.#healed) prepare?.(machine.incarnation)
    })
  }

  #later(ms: number, kind: string, machine: Machine, run: () => void): void {
    this.#cluster.loop.schedule(ms * 1_000, undefined, kind, machine.name, 0, () => {
      if (!this.#isOver) run()
    })
  }

  #link(from: Machine, to: Machine, shape: LinkShape, forMs: number): void {
    const {network} = this.#cluster
    network.setShape(from.name, to.name, shape)
    this.#later(forMs, 'heal', from, () => {
      if (network.shape(from.name, to.name) === shape) network.setShape(from.name, to.name, CLEAR)
    })
  }

  #isolate(machine: Machine, forMs: number): void {
    for (const other of this.#cluster.machines) {
      if (other === machine) continue
      this.#link(machine, other, {...CLEAR, cut: true}, forMs)
      this.#link(other, machine, {...CLEAR, cut: true}, forMs)
    }
  }

  #machine(who: Who): Machine {
    const {machines} = this.#cluster
    if (typeof who === 'number') return machines[(who - 1) % machines.length]
    const group = 'leaderOf' in who ? who.leaderOf : who.followerOf
    const leader = this.#leaderOf(group)
    if ('leaderOf' in who) return leader ?? machines[0]
    const voters = leader?.incarnation?.view?.group(group)?.voters ?? []
    const rest = machines.filter(m => m !== leader)
    // Nodes with a replica come first. If one side has a single node, it is the fault's target.
    const others = [...rest.filter(m => voters.includes(m.id)), ...rest.filter(m => !voters.includes(m.id))]
    return others[who.nth % others.length] ?? machines[0]
  }

  #other(who: Who, than: Machine): Machine {
    const found = this.#machine(who)
    if (found !== than) return found
    const {machines} = this.#cluster
    return machines[(machines.indexOf(than) + 1) % machines.length]
  }

  #leaderOf(group: string): Machine | undefined {
    let found: {machine: Machine; term: number} | undefined
    for (const machine of this.#cluster.machines) {
      const raft = machine.incarnation?.view?.group(group)?.raft
      if (raft?.role === 'leader' && raft.term > (found?.term ?? -1)) found = {machine, term: raft.term}
    }
    return found?.machine
  }
}

function isNetCall(call: CrashPoint['call']): boolean {
  return call === 'connect' || call === 'accept' || call === 'write' || call === 'data'
}
