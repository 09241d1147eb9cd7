// The processes in which the nodes of a traced cluster run again and again. The supervisor owns them.
import {type ProcessId, signalProcess} from '../../../../cluster/supervisor/processes/process-id.ts'
import {writeImage} from '../../../../disk/power-loss/states/image-files.ts'
import type {ClusterTimeline} from './cluster-timeline.ts'
import type {TracedCluster} from './traced-cluster.ts'

export class ReusedNodes {
  /** How long the nodes must run between their first writes and the first read, so that their background work runs. */
  readonly backgroundMs: number
  readonly #cluster: TracedCluster
  readonly #processes = new Map<number, ProcessId>()

  constructor(cluster: TracedCluster, backgroundMs: number) {
    this.#cluster = cluster
    this.backgroundMs = backgroundMs
  }

  /** Until the next restore, the supervisor starts the nodes in these processes. All nodes must be down. */
  beginRun(): void {
    for (const {control} of this.#cluster.nodes) control.beginRunOfReusedProcess()
  }

  /** The supervisor shows a process only while its node runs. */
  noteProcesses(): void {
    for (const {id, pid, startTime = ''} of this.#cluster.lab.snapshot().nodes)
      if (pid) this.#processes.set(id, {pid, startTime})
  }

  /**
   * A reused process cannot be killed, so its node shuts down instead. This undoes the shutdown: each disk becomes that
   * at the end of the timeline. The next run is not traced.
   */
  rewindTo(timeline: ClusterTimeline): void {
    this.beginRun()
    for (const {id, dataDir, restored, control} of this.#cluster.nodes) {
      const disk = timeline.disk(id)
      writeImage(disk.imageAt(disk.steps.length), dataDir, restored)
      control.setPaused(true)
    }
  }

  /** All nodes must be down. The next run gets new processes. */
  kill(): void {
    for (const process of this.#processes.values()) signalProcess(process, 'SIGKILL')
    this.#processes.clear()
  }
}
