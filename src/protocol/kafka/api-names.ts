import {UsageError} from '../../base/errors.ts'
import {nearest} from '../../base/nearest.ts'
import {oneLine} from '../../base/one-line.ts'
import {API_KEYS} from './generated/api-keys.ts'

/** The API keys of Apache Kafka 4.3, including those that only brokers and controllers send. */
const ALL_KEYS: Readonly<Record<string, number>> = {
  ...API_KEYS,
  // These have no schema here.
  LeaderAndIsr: 4,
  StopReplica: 5,
  UpdateMetadata: 6,
  ControlledShutdown: 7,
  CreateDelegationToken: 38,
  RenewDelegationToken: 39,
  ExpireDelegationToken: 40,
  DescribeDelegationToken: 41,
  Vote: 52,
  BeginQuorumEpoch: 53,
  EndQuorumEpoch: 54,
  AlterPartition: 56,
  Envelope: 58,
  FetchSnapshot: 59,
  BrokerRegistration: 62,
  BrokerHeartbeat: 63,
  AllocateProducerIds: 67,
  ControllerRegistration: 70,
  GetTelemetrySubscriptions: 71,
  PushTelemetry: 72,
  AssignReplicasToDirs: 73,
  ShareGroupDescribe: 77,
  AddRaftVoter: 80,
  RemoveRaftVoter: 81,
  UpdateRaftVoter: 82,
  InitializeShareGroupState: 83,
  ReadShareGroupState: 84,
  WriteShareGroupState: 85,
  DeleteShareGroupState: 86,
  ReadShareGroupStateSummary: 87,
  StreamsGroupHeartbeat: 88,
  StreamsGroupDescribe: 89,
  DescribeShareGroupOffsets: 90,
  AlterShareGroupOffsets: 91,
  DeleteShareGroupOffsets: 92,
}

/** Finds an API by its name, in any case, or by its key, which may be one that is not listed here. */
export function kafkaApi(text: string): {name: string; key: number} {
  const names = Object.keys(ALL_KEYS).sort((a, b) => ALL_KEYS[a] - ALL_KEYS[b])
  const key = /^\d{1,4}$/.test(text) ? Number(text) : undefined
  const name = names.find(one => one.toLowerCase() === text.toLowerCase() || ALL_KEYS[one] === key)
  if (name !== undefined) return {name, key: ALL_KEYS[name]}
  if (key !== undefined) return {name: `API ${key}`, key}
  const near = nearest(text, names)
  const hint = near ? `Did you mean ${near}?` : 'Use a name such as Produce, or a numeric API key.'
  throw new UsageError(`Unknown Kafka API "${oneLine(text)}". ${hint}`)
}
