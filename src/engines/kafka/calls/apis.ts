// One generated call for each API that the broker announces.
import {KafkaError} from '../../../protocol/kafka/errors.ts'
import type {Call, CallContext, CallResult} from '../../api.ts'
import {type Description, structSchema, TOPICS} from './arguments.ts'
import type {ConfigValues} from './configs.ts'
import type {Body, Field, Schemas} from './protocol.ts'
import {type Learned, make, nothingLearned, versionsOf} from './requests.ts'
import type {Session} from './session.ts'

/** The APIs that are not generated, and why. */
const LEFT_OUT: ReadonlyArray<[apis: RegExp, why: string]> = [
  [
    /Describe|^List|^(Fetch|OffsetFetch|OffsetForLeaderEpoch|Metadata|ApiVersions|FindCoordinator|Heartbeat)$/,
    'it stores nothing',
  ],
  [/^Sasl|Telemetry/, 'it concerns one connection'],
  [/DelegationToken$/, 'it needs a listener with SASL'],
  [/^WriteTxnMarkers$|ShareGroupState/, 'only brokers send it'],
  [/RaftVoter$|^Unregister/, 'it can stop a node, or leave the cluster without a quorum'],
  [/^AlterReplicaLogDirs$/, 'a node has one log directory'],
  [/^Share(Fetch|Acknowledge)$/, 'acquired records are released by a timer, or when the connection closes'],
  [/^StreamsGroup/, 'the coordinator then creates topics and moves tasks by itself'],
  [/^SyncGroup$/, 'it follows each JoinGroup'],
]

const WEIGHTS: Record<string, number> = {
  Produce: 8,
  EndTxn: 3,
  IncrementalAlterConfigs: 3,
  ConsumerGroupHeartbeat: 3,
  OffsetCommit: 2,
  DeleteRecords: 2,
  DeleteTopics: 0.5,
  ElectLeaders: 0.3,
  AlterPartitionReassignments: 0.3,
}
const NEEDS: ReadonlyArray<[RegExp, string]> = [
  [/^(Produce|Add.*ToTxn)$/, 'InitProducerId'],
  [/^(EndTxn|DeleteRecords)$/, 'Produce'],
  [/^TxnOffsetCommit$/, 'InitProducerId'],
  [/^(OffsetDelete|DeleteGroups)$/, 'OffsetCommit'],
  [/^LeaveGroup$/, 'JoinGroup'],
  [/^DeleteAcls$/, 'CreateAcls'],
  [/^DeleteShareGroupOffsets$/, 'AlterShareGroupOffsets'],
]
/** Their names begin with the scope's, although the schemas do not mark them as names of entities. */
const SCOPED = /Acls$|AlterConfigs$|Quotas$|ScramCredentials$/
/** REQUEST_TIMED_OUT and NOT_ENOUGH_REPLICAS_AFTER_APPEND: the request may take effect later. */
const UNKNOWN_OUTCOMES: readonly number[] = [7, 20]

export interface Broker extends Pick<Session, 'schemas' | 'versions' | 'running'> {
  configs: ConfigValues
  features: readonly string[]
}

export function callsOf(broker: Broker): Array<Call<Session>> {
  const apis = Object.keys(broker.versions).filter(api => !LEFT_OUT.some(([names]) => names.test(api)))
  const forServer = (api: string, of: string, values: Description['values'], nodes?: 1): Call<Session> => ({
    ...callOf(broker, api, values),
    name: `${api} of ${of}`,
    serverWide: true,
    nodes,
  })
  return [
    {...callOf(broker, 'CreateTopics', {Name: [TOPICS[0]]}), name: 'CreateTopics at first', isFirst: true, weight: 0},
    ...apis.map(api => callOf(broker, api, {Feature: broker.features})),
    ...['AlterConfigs', 'IncrementalAlterConfigs'].flatMap(api => [
      forServer(api, 'all brokers', {ResourceName: ['']}),
      forServer(api, 'a broker', {ResourceName: [String(broker.running[0])]}, 1),
    ]),
    forServer('AlterClientQuotas', 'the default entity', {EntityName: [null]}),
  ]
}

/** The calls of a broker that announces every stable API of its release. */
export function expectedCalls(schemas: Schemas): Array<Call<Session>> {
  const requests = Object.values(schemas).filter(({listeners, fields}) => listeners?.includes('broker') && fields)
  const versions = requests.map(({name, validVersions}) => {
    const [oldest, newest = oldest] = validVersions.split('-').map(Number)
    return [name.replace(/Request$/, ''), [oldest, newest]]
  })
  return callsOf({schemas, versions: Object.fromEntries(versions), running: [1], configs: new Map(), features: []})
}

function callOf({schemas, versions, configs}: Broker, api: string, values: Description['values']): Call<Session> {
  const {fields} = schemas[`${api}Request`]
  const [oldest, newest] = versionsOf({versions}, api)
  const schema = structSchema(api, fields, {versions: [oldest, newest], configs, values})
  const older = Array.from({length: newest - oldest}, (_, n) => n + 1)
  const version = older.length > 0 && {version: {enum: older, probability: 0.15}}
  return {
    name: api,
    arguments: {...schema, properties: {...schema.properties, ...version}},
    weight: WEIGHTS[api],
    needs: NEEDS.find(([names]) => names.test(api))?.[1],
    serverWide: !SCOPED.test(api) && !namesEntity(fields),
    make: (session, args, context) => makeCall(session, api, args, context),
  }
}

function namesEntity(fields: readonly Field[]): boolean {
  return fields.some(
    field => /topicName|groupId|transactionalId/.test(field.entityType ?? '') || namesEntity(field.fields ?? []),
  )
}

async function makeCall(session: Session, api: string, args: Body, context: CallContext): Promise<CallResult> {
  const {memory, signal} = context
  if (!memory.has('learned')) memory.set('learned', nothingLearned())
  context.record(
    `await call('${api}', ${JSON.stringify(args)
      .replace(/"(\w+)":/g, '$1: ')
      .replace(/,(?=\w+: )/g, ', ')})`,
  )
  const error = await make(session, memory.get('learned') as Learned, api, args, signal)
  if (!error) return undefined
  const name = Object.entries(KafkaError).find(([, code]) => code === error.code)?.[0] ?? `error ${error.code}`
  if (UNKNOWN_OUTCOMES.includes(error.code)) throw new Error(`${api}: ${name}`)
  return {refused: error.message ? `${name}: ${error.message}` : name}
}
