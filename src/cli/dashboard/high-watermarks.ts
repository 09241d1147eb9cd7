// Kafka checkpoints a high watermark only every few seconds, so each replica is asked for the current one.

import type {ClusterSnapshot, NodeView} from '../../base/contracts/supervisor-protocol.ts'
import {type NodeId, splitGroupName} from '../../base/ids.ts'
import {clientPorts} from '../../base/io/node/client-ports.ts'
import {type GroupLogs, lastIndexOf, type ReplicaLog} from '../../cluster/replica-logs/model.ts'
import {accessTo} from '../../cluster/supervisor/access.ts'
import {KafkaConnection} from '../../protocol/client/connection.ts'
import {highWatermarkOf} from '../../protocol/client/consumer.ts'

const RESPONSE_MS = 300

export class HighWatermarks {
  readonly #connections = new Map<NodeId, KafkaConnection>()
  #isClosed = false

  /** `stored`: an earlier read of the files. Returns a function that adds the responses to a later read. */
  async fetch(snapshot: ClusterSnapshot, stored: GroupLogs | undefined): Promise<(logs: GroupLogs) => GroupLogs> {
    // A request fault is of the kind `link`, and must not be used up by these requests.
    const hasLinkFault = snapshot.faults?.some(({kind}) => kind === 'link')
    if (stored?.kind !== 'kafka' || stored.group === snapshot.group || hasLinkFault || this.#isClosed)
      return logs => logs
    const found = new Map<string, number | undefined>()
    const ask = async ({name, commit = -1}: ReplicaLog): Promise<void> => {
      const node = snapshot.nodes.find(({id, state}) => `n${id}` === name && state === 'up')
      const at = {...splitGroupName(stored.group), withinMs: RESPONSE_MS}
      if (node) found.set(name, await highWatermarkOf(this.#connectionTo(node, snapshot), at, commit + 1))
    }
    await Promise.all(stored.replicas.map(ask))
    return logs => ({
      ...logs,
      replicas: logs.replicas.map(replica => withHighWatermark(replica, found.get(replica.name))),
    })
  }

  close(): void {
    this.#isClosed = true
    for (const connection of this.#connections.values()) connection.close()
  }

  #connectionTo({id, kafka}: NodeView, snapshot: ClusterSnapshot): KafkaConnection {
    const known = this.#connections.get(id)
    if (known && known.lost === undefined) return known
    const connection = new KafkaConnection(clientPorts(accessTo(snapshot)), kafka, 'chronik')
    this.#connections.set(id, connection)
    return connection
  }
}

function withHighWatermark(replica: ReplicaLog, highWatermark: number | undefined): ReplicaLog {
  if (highWatermark === undefined) return replica
  return {...replica, commit: Math.min(highWatermark - 1, lastIndexOf(replica)), isCommitCurrent: true}
}
