import type {FirstMembers} from '../../../base/contracts/first-members.ts'
import type {NodeId} from '../../../base/ids.ts'
import type {Io} from '../../../base/io/ports.ts'
import type {Entry} from '../../../protocol/wal/eraftpb.ts'
import {
  CONTEXT_METADATA,
  decodeMetadataCommand,
  encodeMetadataCommand,
  type MetadataCommand,
} from '../../../protocol/wal/metadata-command.ts'
import type {Group} from '../group/group.ts'
import type {StateMachine} from '../group/state-machine.ts'
import {type Applied, MetadataImage} from './image.ts'
import type {MetadataRules} from './rules.ts'

const RETRY_MS = 150

export interface MetadataHost {
  io: Pick<Io, 'clock' | 'random' | 'log'>
  node: NodeId
  first: FirstMembers
  /** Sends a command to another node, the leader. False: it cannot be reached. */
  forward(to: NodeId, command: Uint8Array): boolean
  /** Called when committed commands have changed the image. */
  applied(): void
  rules: Pick<MetadataRules, 'apply'>
}

/** A command without its id. */
type WithoutId<T> = T extends unknown ? Omit<T, 'id'> : never
export type NewCommand = WithoutId<MetadataCommand>

/**
 * The state machine of `__raft_metadata/0`, which also proposes commands. A command is proposed locally or forwarded to
 * the leader, and retried until it is applied here or times out. Its proposer recognizes it by its random id.
 */
export class MetadataMachine implements StateMachine {
  readonly image: MetadataImage
  readonly #host: MetadataHost
  #group: Group | undefined
  readonly #waiting = new Map<string, (applied: Applied | undefined) => void>()
  #hash: string | undefined

  constructor(host: MetadataHost) {
    this.#host = host
    this.image = new MetadataImage(host.first.voters, host.first.observers)
  }

  attach(group: Group): void {
    this.#group = group
  }

  apply(entries: readonly Entry[]): void {
    let changed = false
    for (const entry of entries) {
      if (entry.context[0] !== CONTEXT_METADATA[0]) continue
      const command = decodeMetadataCommand(entry.data)
      if (!command) continue
      const applied = this.#host.rules.apply(this.image, command, this.#host.node)
      changed = true
      const waiting = this.#waiting.get(command.id)
      if (waiting) {
        this.#waiting.delete(command.id)
        waiting(applied)
      }
    }
    if (!changed) return
    this.#hash = undefined
    this.#host.applied()
  }

  snapshot(): Uint8Array {
    return this.image.canonical()
  }

  restore(state: Uint8Array): void {
    this.image.restore(state)
    this.#hash = undefined
    this.#host.applied()
  }

  dropped(): void {
    // Nothing to do: the image does not refer to the log.
  }

  afterTurn(): void {
    // Nothing to do: a timer repeats waiting commands.
  }

  stateHash(): string {
    this.#hash ??= this.image.hash()
    return this.#hash
  }

  /**
   * Resolves when the command is committed and applied on this node; to undefined on timeout, although it may still
   * take effect.
   */
  propose(command: NewCommand, withinMs: number): Promise<Applied | undefined> {
    const {clock, random} = this.#host.io
    const id = `${random.u32().toString(16).padStart(8, '0')}${random.u32().toString(16).padStart(8, '0')}`
    const bytes = encodeMetadataCommand({id, ...command} as MetadataCommand)
    const deadline = clock.monotonicMs() + withinMs
    return new Promise(resolve => {
      this.#waiting.set(id, resolve)
      const attempt = (): void => {
        if (!this.#waiting.has(id)) return
        if (clock.monotonicMs() >= deadline) {
          this.#waiting.delete(id)
          resolve(undefined)
          return
        }
        const sent = this.#offer(bytes)
        clock.after(sent ? RETRY_MS * 4 : RETRY_MS / 5, attempt)
      }
      attempt()
    })
  }

  /** Proposes the command once when this node leads; otherwise sends it to the leader. */
  #offer(command: Uint8Array): boolean {
    const group = this.#group
    if (!group || group.closed) return false
    const {leader} = group.raft
    if (leader === this.#host.node) return 'index' in group.propose(command, CONTEXT_METADATA)
    return leader !== 0 && this.#host.forward(leader, command)
  }

  /** Handles a command that another node forwarded to this one as leader. */
  forwarded(command: Uint8Array): void {
    if (this.#group && decodeMetadataCommand(command)) this.#group.propose(new Uint8Array(command), CONTEXT_METADATA)
  }
}
