// `crashStates` of the lab API: the crash search, with temporary clusters as its subjects.

import type {Continuation} from '../../../../base/contracts/crash-search.ts'
import {ChronikError, EXIT, UsageError} from '../../../../base/errors.ts'
import type {About} from '../../../../checks/evidence.ts'
import {engineOf} from '../../../../engines/index.ts'
import type {CrashSelector, CrashStates} from '../../../../lab/crash-states-api.ts'
import type {NewCluster} from '../../../../lab/new-cluster.ts'
import {loadWorkload} from '../../../../lab/own-workload.ts'
import type {AnyWorkload} from '../../../../workloads/calls/definition.ts'
import {CrashSearch, type SearchHost} from '../../search.ts'
import {ClusterSubject} from './cluster-subject.ts'
import {identityOf} from './identity.ts'
import {type ClosableLoneNodes, loneNodesOf} from './lone/index.ts'
import {onSingleNode} from './one-replica.ts'
import {programOf} from './program.ts'
import {ReusedNodes} from './reused-nodes.ts'
import {type ClusterVariant, RoutedSubject} from './routed-subject.ts'
import {allScripts, EVENT_SCRIPTS} from './scripts.ts'
import type {Learned} from './session.ts'
import {TraceExits} from './trace-exits.ts'
import {TracedCluster} from './traced-cluster.ts'

export interface CrashStatesContext extends SearchHost {
  /** Absent on an existing cluster. */
  newCluster?(variant?: ClusterVariant): Promise<NewCluster>
  /** The user's own, with the files that define them. */
  workloads: ReadonlyArray<{file: string; definition: AnyWorkload}>
  about(): About
  /** Present if the search stores its progress for later runs. */
  recorded?: {continuation?: Continuation; promise?: string}
}

/** A workload gives its name to a script, so it must differ from all others. */
export async function loadTracedWorkloads(files: readonly string[] = []): Promise<CrashStatesContext['workloads']> {
  const workloads = await Promise.all(files.map(async file => ({file, definition: await loadWorkload(file)})))
  const names = [...allScripts(workloads.map(({definition}) => definition.name)), ...EVENT_SCRIPTS].map(one => one.name)
  const taken = names.find((name, at) => names.indexOf(name) < at)
  if (taken !== undefined)
    throw new UsageError(`Rename the workload ${taken}: the search has another script of that name.`)
  return workloads
}

export class LabCrashStates implements CrashStates {
  readonly command = undefined
  readonly #context: CrashStatesContext
  readonly #search: CrashSearch
  readonly #exits: TraceExits
  readonly #clusters = new Set<TracedCluster>()
  readonly #learned: Learned = {hasSmallValues: false, recoveriesWithoutTerm: 0}
  readonly #loneNodes = new Set<ClosableLoneNodes | undefined>()

  constructor(context: CrashStatesContext) {
    this.#context = context
    this.#exits = new TraceExits(context)
    this.#search = new CrashSearch(() => this.#newSubject(), context)
  }

  /** Observations for the report that are no verdicts. */
  get findings(): readonly string[] {
    return this.#search.notes
  }

  trace(): Promise<boolean> {
    return this.#search.trace()
  }

  async check(only?: CrashSelector): Promise<void> {
    await this.#search.check(only)
    const recoveriesMs = [...this.#clusters].flatMap(cluster => cluster.recoveriesMs).sort((a, b) => a - b)
    if (recoveriesMs.length > 0) {
      this.#context.time('recoveryMs', recoveriesMs[0])
      this.#context.time('meanRecoveryMs', recoveriesMs.reduce((sum, ms) => sum + ms) / recoveriesMs.length)
    }
  }

  /** Removes the clusters. */
  async close(): Promise<void> {
    await Promise.all([...this.#loneNodes].map(nodes => nodes?.close?.()))
    await Promise.all([...this.#clusters].map(cluster => cluster.close()))
  }

  async #openRecord(cluster: TracedCluster): Promise<void> {
    const {recorded, fileSystem} = this.#context
    if (!recorded || this.#search.record) return
    const flags = {'--file-system': fileSystem, '--promise': recorded.promise}
    const files = this.#context.workloads.map(({file}) => file)
    const identity = await identityOf(cluster.lab.snapshot(), flags, files)
    this.#search.openRecord(identity, recorded.continuation)
  }

  async #newSubject(): Promise<RoutedSubject> {
    return new RoutedSubject(await this.#newClusterSubject(), variant => this.#newClusterSubject(variant))
  }

  async #newClusterSubject(variant?: ClusterVariant): Promise<ClusterSubject> {
    const {newCluster, signal, about, noShortcuts} = this.#context
    if (!newCluster) throw new ChronikError('CHRONIK_LAB', EXIT.usage, 'crashStates needs a temporary cluster: omit -c')
    const cluster = await TracedCluster.of(await newCluster(variant), signal)
    this.#clusters.add(cluster)
    await this.#openRecord(cluster)
    const alone = variant === undefined ? await loneNodesOf(cluster, signal) : undefined
    this.#loneNodes.add(alone)
    const isSingleNode = variant === 'single node'
    const workloads = this.#context.workloads.map(({definition}) => definition)
    const {reusable} = (await engineOf(cluster.lab.snapshot())).definition
    const options = {
      reused: reusable && new ReusedNodes(cluster, reusable.backgroundMs),
      about: isSingleNode ? onSingleNode(about(), cluster.lab) : about(),
      signal,
      noShortcuts,
      workloads,
      isSingleNode,
      learned: this.#learned,
      exits: this.#exits,
    }
    return new ClusterSubject(cluster, await programOf(cluster.lab.snapshot()), options, alone)
  }
}
