import {readInt64, viewOf, writeInt64} from '../../../base/bytes.ts'
import type {Index, NodeId, Term} from '../../../base/ids.ts'
import type {RawNode} from '../../raft/types.ts'

type Waiter = (mayRead: boolean) => void

/**
 * A leader's ReadIndex requests end when it loses its quorum and steps down, so its timeout is a much longer last
 * resort.
 */
const LEADER_TIMEOUT_FACTOR = 10

interface Round {
  number: number
  askedMs: number
  waiters: Waiter[]
  /** Known when a quorum has confirmed it. */
  index?: Index
}

/**
 * Delays reads of a group's state until they see every earlier acknowledged write (Raft thesis 6.4). All reads that
 * arrive in one turn share one ReadIndex request. They proceed when its index is applied here, and are rejected if the
 * leader changes or the request times out.
 */
export class ReadBarrier {
  readonly #raft: RawNode
  readonly #withinMs: () => number
  #next: Waiter[] = []
  #rounds: Round[] = []
  #number = 0
  #asked: {term: Term; leader: NodeId} = {term: 0, leader: 0}

  constructor(raft: RawNode, withinMs: () => number) {
    this.#raft = raft
    this.#withinMs = withinMs
  }

  /** Resolves to true when the state may be read, which has to happen in the same turn. */
  wait(): Promise<boolean> {
    return new Promise(resolve => this.#next.push(resolve))
  }

  get idle(): boolean {
    return this.#next.length === 0 && this.#rounds.length === 0
  }

  /** Sends one ReadIndex request for the reads that arrived since the last one. */
  ask(nowMs: number): void {
    if (this.#next.length === 0) return
    const {term, leader} = this.#raft
    if (term !== this.#asked.term || leader !== this.#asked.leader) this.#refuseAsked()
    this.#asked = {term, leader}
    const round: Round = {number: ++this.#number, askedMs: nowMs, waiters: this.#next}
    this.#next = []
    this.#rounds.push(round)
    if (leader === 0) {
      this.#refuseAsked()
      return
    }
    const context = new Uint8Array(8)
    writeInt64(viewOf(context), 0, round.number, true)
    this.#raft.readIndex(context)
  }

  confirmed(context: Uint8Array, index: Index): void {
    const number = context.length === 8 ? readInt64(viewOf(context), 0, true) : undefined
    const round = this.#rounds.find(r => r.number === number)
    if (round) round.index = index
  }

  /** Call after a turn: releases the reads that may proceed, and rejects those that never will. */
  settle(applied: Index, nowMs: number): void {
    if (this.#rounds.length === 0) return
    const {term, leader} = this.#raft
    if (term !== this.#asked.term || leader !== this.#asked.leader) this.#refuseAsked()
    // A follower's request may be lost; a leader repeats its own with every heartbeat.
    const withinMs = this.#withinMs() * (this.#raft.role === 'leader' ? LEADER_TIMEOUT_FACTOR : 1)
    const waiting: Round[] = []
    for (const round of this.#rounds)
      if (round.index !== undefined && round.index <= applied) for (const waiter of round.waiters) waiter(true)
      else if (nowMs - round.askedMs > withinMs) for (const waiter of round.waiters) waiter(false)
      else waiting.push(round)
    this.#rounds = waiting
  }

  #refuseAsked(): void {
    const rounds = this.#rounds
    this.#rounds = []
    for (const round of rounds) for (const waiter of round.waiters) waiter(false)
  }

  close(): void {
    this.#refuseAsked()
    for (const waiter of this.#next.splice(0)) waiter(false)
  }
}
