// The anomalies of what clients were told about topics, transactions and replicas.
import type {Terms} from '../../base/contracts/terms.ts'
import type {GroupName, NodeId, Offset} from '../../base/ids.ts'
import {nodeWords, valueWords} from '../words.ts'
import {kind} from './kind.ts'

/** An acknowledged request, and the number of partitions that a node lists. Absent: it does not list the topic. */
type TopicRequest = {
  topic: string
  request: 'create' | 'enlarge' | 'delete'
  through: NodeId
  partitions: number
  listed?: number
}

type DifferentRecord = Pick<Terms, 'container' | 'item'> & {
  group: GroupName
  offset: Offset
  key?: string
  /** Absent: there is no record. */
  value?: string
  expected?: string
  /** The replicas that have the expected value. */
  holders: NodeId[]
}

function topicWords({topic, request, through, partitions, listed}: TopicRequest, nodes: readonly NodeId[]): string {
  const [lists, does] = nodes.length > 1 ? ['list', 'do'] : ['lists', 'does']
  const done = `${{create: 'created', enlarge: 'enlarged', delete: 'deleted'}[request]} through n${through}`
  if (request === 'delete') return `${nodeWords(nodes)} still ${lists} the topic ${topic}, which was ${done}`
  if (listed === undefined) return `${nodeWords(nodes)} ${does} not list the topic ${topic}, which was ${done}`
  return `${nodeWords(nodes)} ${lists} ${listed} of the ${partitions} partitions of ${topic}, which was ${done}`
}

function differenceWords(facts: DifferentRecord, [node]: readonly NodeId[]): string {
  const {container, item, group, offset, key, value, expected, holders} = facts
  const shown = (one: string | undefined): string => (one === undefined ? `no ${item}` : valueWords(one))
  const place = container === 'topic' ? `at ${group} offset ${offset}` : `under ${key ? `the key ${key}` : 'a key'}`
  const have =
    holders.length === 0 ? 'the final read has' : `${nodeWords(holders)} ${holders.length > 1 ? 'have' : 'has'}`
  return `n${node} has ${shown(value)} ${place}, where ${have} ${shown(expected)}`
}

export const OF_CLIENTS = {
  /** No node reflects the request, so none of them merely lags. */
  'topic-request-lost': kind('loss', topicWords),
  'topic-request-late': kind('timeout', topicWords),
  'topic-late': kind('timeout', ({topic, id, partitions}: {topic: string; id?: string; partitions?: number}, [node]) =>
    id === undefined
      ? `n${node} does not list the topic ${topic}`
      : `n${node} lists the topic ${topic} as ${id}, with ${partitions} partitions`,
  ),
  /** The topic was never deleted, so no node can still have an earlier one of its name. */
  'topic-ids-differ': kind(
    'divergence',
    ({topic, id, otherId}: {topic: string; id: string; otherId: string}, [node]) =>
      `n${node} lists the topic ${topic} as ${id}, and another node as ${otherId}`,
  ),
  'replica-differs': kind('divergence', differenceWords),
  'acknowledged-without-quorum': kind(
    'wrong result',
    ({group, value, offset}: {group: GroupName; value?: string; offset?: Offset}) =>
      `${value} was acknowledged at ${group} offset ${offset ?? '?'} while a majority of its replicas was down`,
  ),
  'outdated-value': kind(
    'loss',
    ({at, key, value, latest}: {at: string; key: string; value?: string; latest: Array<string | undefined>}) =>
      `${at} ${key} was read as ${value === undefined ? 'nothing' : valueWords(value)}; its latest value is ${latest.map(one => one ?? 'nothing').join(' or ')}`,
  ),
  'uncommitted-read': kind(
    'wrong result',
    ({process, value, group, wasRequested}: {process: string; value?: string; group: string; wasRequested: boolean}) =>
      `${process} received ${value} from ${group}, whose commit ${wasRequested ? 'was requested later' : 'was never requested'}`,
  ),
  'torn-transaction': kind(
    'wrong result',
    (facts: {transaction: string; outcome: string; reads: number[]; partitions: readonly number[]}) =>
      `${facts.transaction} (${facts.outcome}) was read ${facts.reads.join(', ')} times in ${facts.partitions.join(', ')}`,
  ),
  'reordered-transaction': kind(
    'wrong result',
    ({transaction, outcome, partition}: {transaction: string; outcome: string; partition: number}) =>
      `${transaction} (${outcome}) was read out of order in ${partition}`,
  ),
  'offset-without-output': kind(
    'loss',
    ({transaction, group, offset}: {transaction: string; group?: string; offset?: Offset}) =>
      `${transaction} moved ${group} to offset ${offset}, but its output is missing`,
  ),
  'output-without-offset': kind(
    'wrong result',
    ({transaction, group, offset, found}: {transaction: string; group?: string; offset?: Offset; found?: Offset}) =>
      `the output of ${transaction} is committed, but ${group} has offset ${found ?? 'none'}, not ${offset}`,
  ),
  'duplicate-record': kind(
    'wrong result',
    ({value, copies}: {value: string; copies: number}) => `duplicate: record ${value} is read ${copies} times`,
  ),
  'aborted-record-read': kind('wrong result', ({value}: {value: string}) => `aborted read of record ${value}`),
  'committed-record-lost': kind('loss', ({value}: {value: string}) => `committed record ${value} is lost`),
}
