// Carries out the steps of rapid faults. It waits neither for probes nor for the cluster to recover.

import {faultNames} from '../../base/contracts/action.ts'
import type {ChronikError} from '../../base/errors.ts'
import type {NodeId} from '../../base/ids.ts'
import {actionArguments} from '../../cluster/faults/catalogue.ts'
import type {NetworkAction, RapidStep} from '../../cluster/faults/rapid/step.ts'
import type {Cluster} from '../api.ts'
import type {Timeline} from './timeline.ts'

export class RapidInjector {
  /** The number of faults so far. */
  injected = 0
  readonly #cluster: Pick<Cluster, 'act' | 'losesPower'>
  readonly #timeline: Pick<Timeline, 'add'>
  /** The names of the network faults that are in force. */
  #inForce: string[] = []
  #restart: {done: Promise<void>; sinceMs: number} | undefined
  #restartError: unknown

  constructor(cluster: Pick<Cluster, 'act' | 'losesPower'>, timeline: Pick<Timeline, 'add'>) {
    this.#cluster = cluster
    this.#timeline = timeline
  }

  get hasNetworkFaults(): boolean {
    return this.#inForce.length > 0
  }

  /** For how long a killed node has been on its way back. */
  get restartingMs(): number {
    return this.#restart ? performance.now() - this.#restart.sinceMs : 0
  }

  async inject({faults, healsEarlier, kill, reset}: RapidStep): Promise<void> {
    // The new faults come first, so that no message slips through between two steps.
    const earlier = healsEarlier ? this.#inForce.splice(0) : []
    for (const fault of faults) this.#inForce.push(...(await this.#begin(fault)))
    await this.#heal(earlier)
    if (earlier.length > 0 || faults.length > 0) {
      const heal = earlier.length > 0 ? ['heal'] : []
      this.#timeline.add([...heal, ...faults.map(actionArguments)].join('; '))
    }
    if (reset !== undefined) {
      await this.#heal(await this.#begin({do: 'partition', who: {nodes: [reset]}, reset: true}))
      this.#timeline.add(`reset the connections of n${reset}`)
    }
    // One node is down at a time. A step that would kill a second one only passes time.
    if (kill !== undefined && !this.#restart)
      this.#restart = {done: this.#killAndStart(kill), sinceMs: performance.now()}
  }

  /** Heals the network, and waits until a killed node runs again or has failed to start. */
  async end(): Promise<void> {
    if (this.hasNetworkFaults) this.#timeline.add('heal')
    await this.#heal(this.#inForce.splice(0))
    await this.#restart?.done
    if (this.#restartError !== undefined) throw this.#restartError
  }

  async #begin(fault: NetworkAction): Promise<string[]> {
    this.injected++
    return faultNames(await this.#cluster.act({...fault, skipProbes: true}))
  }

  async #heal(faults: string[]): Promise<void> {
    if (faults.length > 0) await this.#cluster.act({do: 'heal', faults})
  }

  async #killAndStart(node: NodeId): Promise<void> {
    const who = {nodes: [node]}
    const powerLoss = this.#cluster.losesPower || undefined
    try {
      this.injected++
      this.#timeline.add(`kill and restart n${node}`, node)
      const killed = await this.#cluster.act({do: 'kill', who, timeoutMs: 0, powerLoss})
      // A node that had exited by itself stays down, because that exit is a finding.
      if (killed.did[0].outcome === 'applied') await this.#cluster.act({do: 'start', who, timeoutMs: 0})
    } catch (error) {
      // A node that fails to start is left to the check of exits.
      if ((error as Partial<ChronikError>).code !== 'CHRONIK_NODE_FAILED') this.#restartError ??= error
    }
    this.#restart = undefined
  }
}
