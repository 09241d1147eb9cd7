import {KafkaError} from '../../../protocol/kafka/errors.ts'

/** Where the response of an API has its error codes. An item is a structure with an error code, such as a partition. */
export interface Layout {
  /** The nested arrays that lead to the items. Empty: the response itself has the error code. */
  response: string[]
  /** The same in the request. Absent if the API changes nothing: then only its response is edited. */
  request?: string[]
  /** The field that identifies an item in the response, if the request lists plain names or numbers. */
  id?: string
  /** The smallest unit that can be selected. */
  scope?: 'topic' | 'partition'
  /** Set if items fail together: how many of the arrays lead to such a group, and the code of its other items. */
  together?: {depth: number; code: number}
}

interface Case {
  version: number
  code: number
  /** What the fault selects. */
  scope: Layout['scope']
}

const pathOf = (text: string): string[] => (text ? text.split('.') : [])
const reads = (response: string, scope?: Layout['scope']): Layout => ({response: pathOf(response), scope})
const writes = (request: string, response: string, scope?: Layout['scope'], id?: string): Layout => ({
  ...reads(response, scope),
  request: pathOf(request),
  id,
})

const READS_PARTITIONS = reads('topics.partitions', 'partition')
const WRITES_PARTITIONS = writes('topics.partitions', 'topics.partitions', 'partition')
const FETCH_SESSION_ERRORS: readonly number[] = [
  KafkaError.FETCH_SESSION_ID_NOT_FOUND,
  KafkaError.INVALID_FETCH_SESSION_EPOCH,
  KafkaError.FETCH_SESSION_TOPIC_ID_ERROR,
]

const topicMetadata = ({scope}: Case): Layout => (scope === 'partition' ? READS_PARTITIONS : reads('topics', 'topic'))

/**
 * Kafka adds all partitions of a transaction or none. It checks authorization and existence for each partition, and
 * gives any other error to all of them (`handleAddPartitionsToTxnRequest` in KafkaApis.scala).
 */
function addPartitionsToTxn({version, code}: Case): Layout {
  const isOfPartition = code === KafkaError.TOPIC_AUTHORIZATION_FAILED || code === KafkaError.UNKNOWN_TOPIC_OR_PARTITION
  const [request, response] =
    version >= 4
      ? ['transactions.topics.partitions', 'resultsByTransaction.topicResults.resultsByPartition']
      : ['v3AndBelowTopics.partitions', 'resultsByTopicV3AndBelow.resultsByPartition']
  return {
    ...writes(request, response, 'partition', 'partitionIndex'),
    together: {depth: version >= 4 ? 1 : 0, code: isOfPartition ? KafkaError.OPERATION_NOT_ATTEMPTED : code},
  }
}

/** APIs that are not listed have one error code for the whole request. */
const LAYOUTS: Readonly<Record<string, Layout | ((c: Case) => Layout)>> = {
  Produce: writes('topicData.partitionData', 'responses.partitionResponses', 'partition'),
  Fetch: ({code}) => (FETCH_SESSION_ERRORS.includes(code) ? reads('') : reads('responses.partitions', 'partition')),
  ListOffsets: READS_PARTITIONS,
  Metadata: c => (c.code === KafkaError.REBOOTSTRAP_REQUIRED && c.version >= 13 ? reads('') : topicMetadata(c)),
  OffsetCommit: WRITES_PARTITIONS,
  OffsetFetch: ({version, scope}) => {
    if (version >= 8) return scope ? reads('groups.topics.partitions', 'partition') : reads('groups')
    return scope || version < 2 ? READS_PARTITIONS : reads('')
  },
  FindCoordinator: ({version}) => reads(version >= 4 ? 'coordinators' : ''),
  DescribeGroups: reads('groups'),
  SaslHandshake: reads(''),
  SaslAuthenticate: reads(''),
  CreateTopics: writes('topics', 'topics', 'topic'),
  DeleteTopics: ({version}) =>
    version >= 6 ? writes('topics', 'responses', 'topic') : writes('topicNames', 'responses', 'topic', 'name'),
  DeleteRecords: WRITES_PARTITIONS,
  OffsetForLeaderEpoch: READS_PARTITIONS,
  AddPartitionsToTxn: addPartitionsToTxn,
  WriteTxnMarkers: writes(
    'markers.topics.partitionIndexes',
    'markers.topics.partitions',
    'partition',
    'partitionIndex',
  ),
  TxnOffsetCommit: WRITES_PARTITIONS,
  CreateAcls: writes('creations', 'results'),
  DeleteAcls: writes('filters', 'filterResults'),
  DescribeConfigs: reads('results'),
  AlterConfigs: writes('resources', 'responses'),
  DescribeLogDirs: ({version}) => reads(version >= 3 ? '' : 'results'),
  CreatePartitions: writes('topics', 'results', 'topic'),
  DeleteGroups: writes('groupsNames', 'results', undefined, 'groupId'),
  ElectLeaders: ({version, scope}) =>
    scope || version === 0
      ? writes('topicPartitions.partitions', 'replicaElectionResults.partitionResult', 'partition', 'partitionId')
      : writes('', ''),
  IncrementalAlterConfigs: writes('resources', 'responses'),
  AlterPartitionReassignments: writes('topics.partitions', 'responses.partitions', 'partition'),
  OffsetDelete: ({scope}) => (scope ? WRITES_PARTITIONS : writes('', '')),
  AlterClientQuotas: writes('entries', 'entries'),
  DescribeProducers: READS_PARTITIONS,
  DescribeTransactions: reads('transactionStates'),
  ConsumerGroupDescribe: reads('groups'),
  DescribeTopicPartitions: topicMetadata,
}

/** Their responses are not grouped like their requests. */
const UNSUPPORTED = ['AlterReplicaLogDirs', 'AlterUserScramCredentials']

export function layoutOf(api: string, c: Case): Layout | undefined {
  if (UNSUPPORTED.includes(api)) return undefined
  const layout = LAYOUTS[api] ?? writes('', '')
  return typeof layout === 'function' ? layout(c) : layout
}
