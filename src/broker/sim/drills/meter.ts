import type {GroupName, NodeId} from '../../../base/ids.ts'
import {decodeMessage} from '../../raft/codec.ts'
import type {Message, MessageType} from '../../raft/types.ts'
import {eachFrame, FrameKind} from '../../server/peers/frame.ts'
import type {SimCluster} from '../cluster.ts'
import type {Step} from '../event-loop.ts'
import {nameOf} from '../group-identity.ts'
import {Incarnation} from '../machine.ts'
import {eachRaftMessage} from '../peer-frames.ts'

export type Sent = Message & {group: GroupName}

/** Records the disk and network activity of a cluster's nodes until it is stopped. */
export class Meter {
  readonly messages: Sent[] = []
  /** Heartbeats between nodes, which stand in for those of sleeping groups. */
  readonly beats: Array<{from: NodeId; to: NodeId}> = []
  /** The links on which a connection was attempted: `n1>n2`. */
  readonly dialled = new Set<string>()
  readonly stop: () => void
  readonly #steps: Array<{node: NodeId; kind: string; about: string}> = []

  constructor({all, network, loop}: SimCluster) {
    const {after} = loop
    const {sniffer} = network
    loop.after = step => {
      this.#happened(step)
      after(step)
    }
    network.sniffer = (from, bytes, to) => {
      const receiver = all.find(machine => machine.name === to)
      if (from instanceof Incarnation && receiver) this.#sent(from.machine.id, receiver.id, bytes)
      sniffer?.(from, bytes, to)
    }
    this.stop = () => {
      loop.after = after
      network.sniffer = sniffer
    }
  }

  #happened({about, kind, owner}: Step): void {
    if (kind === 'connect') this.dialled.add(about)
    if (owner instanceof Incarnation) this.#steps.push({node: owner.machine.id, kind, about})
  }

  #sent(from: NodeId, to: NodeId, bytes: Uint8Array): void {
    eachFrame(bytes, (kind, body) => {
      if (kind === FrameKind.Heartbeat) this.beats.push({from, to})
      if (kind === FrameKind.Raft)
        eachRaftMessage(body, (message, group) => {
          this.messages.push({...decodeMessage(message), group: nameOf(group())})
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
