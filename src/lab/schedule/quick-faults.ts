// The steps `network` and `bounce`. They wait neither for probes nor for a node, so they can follow each other as often
// as the nodes can elect a leader.
import {faultNames} from '../../base/contracts/action.ts'
import type {ChronikError} from '../../base/errors.ts'
import type {NodeId} from '../../base/ids.ts'
import {nodeNames} from '../../base/node-names.ts'
import {actionArguments} from '../../cluster/faults/catalogue.ts'
import type {Cluster} from '../api.ts'
import type {NetworkAction} from './model.ts'
import type {Timeline} from './timeline.ts'

/** A node may need a quorum to become ready, so the network is healed once a restart has taken this long. */
const RESTART_MS_MAX = 10_000

export class QuickFaults {
  readonly #cluster: Pick<Cluster, 'act' | 'losesPower'>
  readonly #timeline: Pick<Timeline, 'add'>
  /** The names of the network faults that are in force. */
  readonly #inForce: string[] = []
  #restart: {done: Promise<void>; sinceMs: number} | undefined
  #restartError: unknown

  constructor(cluster: Pick<Cluster, 'act' | 'losesPower'>, timeline: Pick<Timeline, 'add'>) {
    this.#cluster = cluster
    this.#timeline = timeline
  }

  get isRestartSlow(): boolean {
    return this.#restart !== undefined && performance.now() - this.#restart.sinceMs > RESTART_MS_MAX
  }

  async changeNetwork(faults: readonly NetworkAction[], adds = false): Promise<void> {
    // The new faults come first, so that no message slips through between two steps.
    const earlier = adds ? [] : this.#inForce.splice(0)
    for (const fault of faults) this.#inForce.push(...faultNames(await this.#cluster.act({...fault, skipProbes: true})))
    if (earlier.length > 0) await this.#cluster.act({do: 'heal', faults: earlier})
    const changes = [...(earlier.length > 0 ? ['heal'] : []), ...faults.map(actionArguments)]
    if (changes.length > 0) this.#timeline.add(changes.join('; '))
  }

  /** False: an earlier restart has not ended, so nothing is killed. */
  bounce(nodes: NodeId[]): boolean {
    if (this.#restart) return false
    this.#restart = {done: this.#killAndStart(nodes), sinceMs: performance.now()}
    return true
  }

  /** Waits until a killed node runs again, or has failed to start. */
  async restarted(): Promise<void> {
    await this.#restart?.done
    if (this.#restartError !== undefined) throw this.#restartError
  }

  async #killAndStart(nodes: NodeId[]): Promise<void> {
    const who = {nodes}
    const powerLoss = this.#cluster.losesPower || undefined
    try {
      this.#timeline.add(`kill and restart ${nodeNames(nodes)}`, nodes[0])
      await this.#cluster.act({do: 'kill', who, timeoutMs: 0, powerLoss})
      await this.#cluster.act({do: 'start', who, timeoutMs: 0})
    } catch (error) {
      // A node that fails to start is left to the check of exits.
      if ((error as Partial<ChronikError>).code !== 'CHRONIK_NODE_FAILED') this.#restartError ??= error
    }
    this.#restart = undefined
  }
}
