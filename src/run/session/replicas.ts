// Compares the replicas of a session by the names that their records have in its history.
import {groupName} from '../../base/ids.ts'
import {ReplicaComparison} from '../../lab/replicas/comparison.ts'
import type {DiskRecords} from '../../lab/replicas/readers.ts'
import type {Compaction} from '../../lab/session/compaction.ts'
import {isNamed, type RecordNames} from '../../lab/session/record-names.ts'
import type {NodeFetcher} from '../../workloads/clients/node-reader.ts'
import type {LabParts} from '../cluster-host/parts.ts'

/** Each replica compacts its log at its own time, so topics that may be compacted are left out. */
export function sessionReplicas(parts: LabParts, names: RecordNames, compaction: Compaction): ReplicaComparison {
  const {book, clients, cluster, rules} = parts.opened
  const {evidence} = book
  const history = evidence.history.filter(({topic}) => !compaction.has(topic))
  return new ReplicaComparison({
    cluster,
    session: {isOwnValue: isNamed},
    signal: parts.signal,
    now: () => book.now(),
    evidence: {...evidence, history},
    fetcher: node => namingFetcher(clients.nodeFetcher(node, `replica-of-n${node}`), names),
    replicationFactor: () => parts.load.replicas,
    readsLocally: clients.openOwn === undefined || rules.localReads === true,
    storeCopies: clients.storeCopies,
    diskRecords: () => {
      const {records} = cluster.nodeDisks
      return records && namingDisks(records, names)
    },
  })
}

function namingFetcher(fetcher: NodeFetcher, names: RecordNames): NodeFetcher {
  return {
    async read(log, from, withinMs) {
      const fetched = await fetcher.read(log, from, withinMs)
      if ('error' in fetched) return fetched
      const group = groupName(log.topic, log.partition)
      const records = fetched.records.map(({offset, value}) => ({
        offset,
        value: names.of(group, offset, value),
      }))
      return {...fetched, records}
    },
    close: () => fetcher.close(),
  }
}

function namingDisks(disks: DiskRecords, names: RecordNames): DiskRecords {
  return dataDir => {
    const disk = disks(dataDir)
    return group => {
      const content = disk(group)
      if (content && 'records' in content)
        for (const [offset, value] of content.records) content.records.set(offset, names.of(group, offset, value))
      return content
    }
  }
}
