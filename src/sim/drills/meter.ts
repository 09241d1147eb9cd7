import type {GroupName, NodeId} from '../../base/ids.ts'
import {eachFrame, FrameKind} from '../../broker/peers/frame.ts'
import {type Beat, readBeat} from '../../broker/peers/heartbeat.ts'
import {decodeMessage} from '../../raft/codec.ts'
import type {Message, MessageType} from '../../raft/types.ts'
import type {SimCluster} from '../cluster.ts'
import {nameOf} from '../group-identity.ts'
import {Life} from '../machine.ts'
import {eachRaftMessage} from '../peer-frames.ts'
import type {Step} from '../world.ts'

/** A Raft message. `write`: the number of the write to the socket, which it may share with others. */
export type Sent = Message & {group: GroupName; write: number}

/** Notes what the nodes of a cluster do with their disks and links, until it is stopped. */
export class Meter {
  readonly messages: Sent[] = []
  readonly beats: Array<Beat & {from: NodeId; to: NodeId; write: number}> = []
  /** How often a socket was given nothing to send. */
  emptyWrites = 0
  /** The links over which a connection was asked for: `n1>n2`. */
  readonly dialled = new Set<string>()
  readonly stop: () => void
  readonly #steps: Array<{node: NodeId; kind: string; about: string}> = []
  #writes = 0

  constructor({all, network, world}: SimCluster) {
    const {after} = world
    const {sniffer} = network
    world.after = step => {
      this.#happened(step)
      after(step)
    }
    network.sniffer = (from, bytes, to) => {
      const receiver = all.find(machine => machine.name === to)
      if (from instanceof Life && receiver) this.#sent(from.machine.id, receiver.id, bytes)
      sniffer?.(from, bytes, to)
    }
    this.stop = () => {
      world.after = after
      network.sniffer = sniffer
    }
  }

  #happened({about, figure, kind, owner}: Step): void {
    if (kind === 'data' && figure === 0) this.emptyWrites++
    if (kind === 'connect') this.dialled.add(about)
    if (owner instanceof Life) this.#steps.push({node: owner.machine.id, kind, about})
  }

  #sent(from: NodeId, to: NodeId, bytes: Uint8Array): void {
    const write = ++this.#writes
    eachFrame(bytes, (kind, body) => {
      const beat = kind === FrameKind.Heartbeat ? readBeat(body) : undefined
      if (beat) this.beats.push({...beat, from, to, write})
      if (kind === FrameKind.Raft)
        eachRaftMessage(body, (message, group) => {
          this.messages.push({...decodeMessage(message), group: nameOf(group()), write})
        })
    })
  }

  /** How many events of this kind a node had: `sync`, `read`, `timer`. `about`: a part of the path. */
  events(node: NodeId, kind: string, about = ''): number {
    return this.#steps.filter(step => step.node === node && step.kind === kind && step.about.includes(about)).length
  }

  sent(group: GroupName, type: MessageType, to?: NodeId): Sent[] {
    return this.messages.filter(m => m.group === group && m.type === type && m.to === (to ?? m.to))
  }
}
