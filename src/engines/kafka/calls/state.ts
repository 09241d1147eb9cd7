// Reads all that Kafka's API shows of a scope. Scripts contain a copy of this module: see `sourceOfModule`.
import type {Body} from './protocol.ts'
import type {Session} from './session.ts'

export interface Names {
  name: string
  ownsServer: boolean
  nodes: number
  topics: readonly string[]
  groups: readonly string[]
  transactionalIds: readonly string[]
}

/** An API that the release lacks has an empty response. */
type Read = (api: string, body: Body, version?: number) => Promise<Body>

export async function readState(session: Session, scope: Names, signal?: AbortSignal): Promise<Body> {
  const read: Read = async (api, body, version) => {
    const response = session.versions[api] ? await session.send(api, body, {signal, version}) : {}
    const code = session.errorIn(response)?.code
    // These say what is absent or disabled, and so are part of the state. Any other error is no answer.
    if (code !== undefined && ![3, 35, 54, 69, 91, 105].includes(code)) throw new Error(`${api} has error ${code}`)
    return response
  }
  const isOwn = (name: string | null): boolean => (name === null ? scope.ownsServer : name.startsWith(scope.name))
  const state: Body = {topics: {}, groups: {}, quotas: {}, clientMetrics: {}}

  const named = {Topics: scope.topics.map(Name => ({Name})), AllowAutoTopicCreation: false}
  for (const {Partitions, ...topic} of (await read('Metadata', named)).Topics) {
    if (topic.ErrorCode === 3) continue
    if (topic.ErrorCode) throw new Error(`${topic.Name} has error ${topic.ErrorCode}`)
    const partitions: Body = {}
    for (const partition of Partitions) {
      if (partition.ReplicaNodes.some((id: number) => session.running.includes(id) && !partition.IsrNodes.includes(id)))
        throw new Error(`a replica of ${topic.Name} is not yet in sync`)
      partitions[partition.PartitionIndex] = {
        ...normalized(partition),
        ...(await logOf(session, read, topic, partition)),
      }
    }
    state.topics[topic.Name] = {id: topic.TopicId, partitions, configs: await configsOf(read, 2, topic.Name)}
  }

  const hasGroupConfigs = session.versions.ListConfigResources !== undefined
  for (const GroupId of scope.groups) {
    const configs = hasGroupConfigs ? await configsOf(read, 32, GroupId, [8]) : {}
    state.groups[GroupId] = {...(await groupOf(session, read, GroupId)), configs}
  }
  for (const {ResourceName} of (await read('ListConfigResources', {ResourceTypes: [16]})).ConfigResources ?? [])
    if (isOwn(ResourceName)) state.clientMetrics[ResourceName] = await configsOf(read, 16, ResourceName)

  state.transactions = {}
  for (const id of scope.transactionalIds) {
    const [described] = (await read('DescribeTransactions', {TransactionalIds: [id]})).TransactionStates
    if (described.TransactionState.startsWith('Prepare')) throw new Error(`the transaction of ${id} is ending`)
    if (described.ErrorCode === 0) state.transactions[id] = normalized(described)
  }

  const anyAcl = {ResourceTypeFilter: 1, PatternTypeFilter: 1, Operation: 1, PermissionType: 1}
  state.acls = {}
  for (const {Acls, ...resource} of (await read('DescribeAcls', anyAcl)).Resources)
    if (isOwn(resource.ResourceName))
      state.acls[Object.values(resource).join(' ')] = Acls.map((acl: Body) => Object.values(acl).join(' ')).sort()
  for (const {Entity, Values} of (await read('DescribeClientQuotas', {})).Entries) {
    const parts = Entity.map((part: Body) => `${part.EntityType}=${part.EntityName}`)
    if (Entity.some((part: Body) => isOwn(part.EntityName))) state.quotas[parts.sort().join(' ')] = normalized(Values)
  }
  const {Results} = await read('DescribeUserScramCredentials', {})
  state.users = normalized(Results.filter((one: Body) => isOwn(one.User)))

  if (scope.ownsServer) {
    const software = {ClientSoftwareName: 'chronik', ClientSoftwareVersion: '1'}
    state.server = {
      cluster: (await read('Metadata', {Topics: []})).ClusterId,
      features: normalized((await read('ApiVersions', software)).FinalizedFeatures ?? []),
      defaults: await configsOf(read, 4, ''),
      // Each node has its own. The static ones have its ports and paths.
      configs: scope.nodes === 1 ? await configsOf(read, 4, String(session.running[0]), [2, 3]) : {},
    }
  }
  return state
}

/** Each value with its source. Default: those of all sources. */
export async function configsOf(
  read: Read,
  ResourceType: number,
  ResourceName: string,
  sources?: number[],
): Promise<Body> {
  const [{Configs}] = (await read('DescribeConfigs', {Resources: [{ResourceType, ResourceName}]})).Results
  const shown = Configs.filter((config: Body) => sources?.includes(config.ConfigSource) ?? true)
  return Object.fromEntries(shown.map((config: Body) => [config.Name, [config.Value, config.ConfigSource]]))
}

export async function logOf(
  session: Session,
  read: Read,
  {Name, TopicId}: Body,
  {PartitionIndex}: Body,
): Promise<Body> {
  const listed = async (Timestamp: number): Promise<Body> => {
    const Topics = [{Name, Partitions: [{PartitionIndex, Timestamp}]}]
    const [found] = (await read('ListOffsets', {ReplicaId: -1, Topics, TimeoutMs: 20_000})).Topics[0].Partitions
    if (found.ErrorCode) throw new Error(`${Name} has no partition ${PartitionIndex} yet`)
    return found
  }
  const fetched = async (FetchOffset: number, IsolationLevel: number): Promise<Body> => {
    const Partitions = [{Partition: PartitionIndex, FetchOffset, PartitionMaxBytes: 2 ** 26}]
    return (await read('Fetch', {IsolationLevel, Topics: [{Topic: Name, TopicId, Partitions}]})).Responses[0]
      .Partitions[0]
  }
  const [start, end] = [(await listed(-2)).Offset, (await listed(-1)).Offset]
  const log: Body = {start, end, batches: {}, aborted: {}, byTime: {}}
  const times = new Set<number>()
  // A response has the batches of one segment at most.
  for (let offset = start; ; ) {
    const {Records, LastStableOffset, HighWatermark} = await fetched(offset, 0)
    Object.assign(log, {lastStable: LastStableOffset, highWatermark: HighWatermark})
    const batches = batchesIn(session, Records)
    if (batches.length === 0) break
    if (offset < LastStableOffset)
      for (const {ProducerId, FirstOffset} of (await fetched(offset, 1)).AbortedTransactions ?? [])
        log.aborted[FirstOffset] = ProducerId
    for (const {first, last, time, text} of batches) {
      log.batches[`${first}-${last}`] = text
      times.add(time)
      offset = last + 1
    }
  }
  // These lookups use the time index. -3 asks for the largest timestamp.
  for (const time of [-3, ...times]) log.byTime[time] = (await listed(time)).Offset
  const {Topics} = await read('DescribeProducers', {Topics: [{Name, PartitionIndexes: [PartitionIndex]}]})
  return {...log, producers: normalized(Topics[0].Partitions[0].ActiveProducers)}
}

/** The checksum is computed again, so it stands for the records that were received. */
export function batchesIn(
  {protocol}: Pick<Session, 'protocol'>,
  records: Buffer | null,
): Array<{first: number; last: number; time: number; text: string}> {
  const batches = []
  for (let rest = records ?? Buffer.alloc(0); rest.length >= 61 && rest.length >= 12 + rest.readInt32BE(8); ) {
    const batch = rest.subarray(0, 12 + rest.readInt32BE(8))
    const first = Number(batch.readBigInt64BE(0))
    const producer = `producer ${batch.readBigInt64BE(43)}, attributes ${batch.readInt16BE(21)}`
    const text = `${batch.readInt32BE(57)} records, epoch ${batch.readInt32BE(12)}, ${producer}, crc ${protocol.crc32c(batch.subarray(17))}`
    batches.push({first, last: first + batch.readInt32BE(23), time: Number(batch.readBigInt64BE(35)), text})
    rest = rest.subarray(batch.length)
  }
  return batches
}

export async function groupOf(session: Session, read: Read, GroupId: string): Promise<Body> {
  const group: Body = {}
  const describers = {classic: 'DescribeGroups', consumer: 'ConsumerGroupDescribe', share: 'ShareGroupDescribe'}
  for (const [type, api] of Object.entries(describers)) {
    const [described] = (await read(api, {Groups: [GroupId], GroupIds: [GroupId]})).Groups ?? []
    if (described?.ErrorCode === 0) group[type] = normalized(described)
  }
  const api = group.share ? 'DescribeShareGroupOffsets' : 'OffsetFetch'
  // Version 10 of OffsetFetch leaves out the offsets of a topic whose id is unknown.
  const version = Math.min(9, session.versions[api]?.[1] ?? 0)
  const response = await read(api, {Groups: [{GroupId}]}, version)
  return {...group, offsets: normalized(response.Groups[0].Topics)}
}

/** Puts lists of structs in objects, by the field that identifies each, and sorts the other lists. */
export function normalized(value: Body[string], field = ''): Body[string] {
  if (typeof value !== 'object' || value === null) return value
  if (!Array.isArray(value))
    return Object.fromEntries(Object.entries(value).map(([name, one]) => [name, normalized(one, name)]))
  // The first replica is the preferred leader.
  if (field === 'ReplicaNodes') return value
  if (value.length > 0 && typeof value[0] !== 'object') return [...value].sort()
  const keyed: Body = {}
  for (const item of value) {
    // Kafka's schemas begin each struct with its key.
    const [key, ...rest] = Object.entries(item)
    let name = String(key[1])
    while (name in keyed) name += ' again'
    keyed[name] = rest.length > 0 ? normalized(Object.fromEntries(rest)) : true
  }
  return keyed
}
