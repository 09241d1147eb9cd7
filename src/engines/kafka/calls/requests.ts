// Completes a generated request with what a client learns from earlier responses: the ids of topics, producers and
// members, epochs and sequence numbers. Scripts contain a copy of this module: see `sourceOfModule`.
import type {Body, Field} from './protocol.ts'
import type {Session} from './session.ts'

/** What one sequence has learned. */
export interface Learned {
  /** By transactional id. The idempotent producer has the empty one. */
  producers: Record<string, {id: number; epoch: number} | undefined>
  /** The next sequence number, by producer, epoch and partition. */
  sequences: Record<string, number | undefined>
  /** The one member of each classic group. */
  classic: Record<string, {id: string; generation: number; instance?: string} | undefined>
  /** The epochs of other groups' members, by group and member. */
  epochs: Record<string, number | undefined>
}

export function nothingLearned(): Learned {
  return {producers: {}, sequences: {}, classic: {}, epochs: {}}
}

/** Makes a call, and returns its first error. `args.version` counts back from the newest version of the API. */
export async function make(
  session: Session,
  learned: Learned,
  api: string,
  args: Body,
  signal?: AbortSignal,
): Promise<{code: number; message?: string} | undefined> {
  const [oldest, newest] = versionsOf(session, api)
  const version = Math.max(oldest, newest - (args.version ?? 0))
  const group: string | undefined = args.GroupId
  const transactionalId: string = args.TransactionalId ?? args.V3AndBelowTransactionalId ?? ''
  const schema = session.schemas[`${api}Request`]
  const named = {Topics: topicsIn(schema.fields, args).map(Name => ({Name})), AllowAutoTopicCreation: false}
  const {Topics} = named.Topics.length > 0 ? await session.send('Metadata', named, {signal}) : named
  const advances: Array<[key: string, next: number]> = []

  const recordsOf = (batch: Body, partition: string): Buffer => {
    const producer = transactionalId || batch.idempotent ? learned.producers[transactionalId] : undefined
    const key = `${producer?.id} ${producer?.epoch} ${partition}`
    const sequence = learned.sequences[key] ?? 0
    advances.push([key, sequence + batch.count])
    const header = producer && {...producer, sequence, isTransactional: transactionalId !== ''}
    return session.protocol.encodeBatch({count: 1, ...batch}, header, session.zlib)
  }
  const complete = (fields: readonly Field[], given: Body, parentTopic?: string): Body => {
    const name = given[fields.find(field => field.entityType === 'topicName')?.name ?? '']
    const topicId = Topics.find((topic: Body) => topic.Name === name)?.TopicId ?? parentTopic
    const member = learned.classic[group ?? '']
    const completed = (field: Field, value: Body[string]): unknown => {
      if (field.fields && Array.isArray(value)) return value.map(one => complete(field.fields ?? [], one, topicId))
      if (field.type === 'records') return recordsOf(value, `${topicId} ${given.Index}`)
      if (field.entityType === 'brokerId' && Array.isArray(value))
        return [...new Set(value.map(index => session.running[index % session.running.length]))]
      if (value !== undefined) return value
      // DeleteTopics takes a name or an id, but not both.
      if (field.name === 'TopicId') return api === 'DeleteTopics' ? undefined : topicId
      if (field.name.endsWith('ProducerId') && api !== 'InitProducerId') return learned.producers[transactionalId]?.id
      if (field.name.endsWith('ProducerEpoch') && api !== 'InitProducerId')
        return learned.producers[transactionalId]?.epoch
      if (field.name === 'MemberEpoch') return learned.epochs[`${group} ${given.MemberId}`]
      if (field.name === 'MemberId') return member?.id
      if (field.name === 'GroupInstanceId') return member?.instance
      if (field.name.startsWith('GenerationId')) return member?.generation
      return /^timeoutMs$/i.test(field.name) ? 20_000 : undefined
    }
    return Object.fromEntries(fields.map(field => [field.name, completed(field, given[field.name])]))
  }

  const request = complete(schema.fields, args)
  if (request.MemberEpoch === undefined || request.MemberEpoch === 0) addJoinFields(api, request)
  let response = await session.send(api, request, {signal, version})
  // MEMBER_ID_REQUIRED
  if (response.ErrorCode === 79)
    response = await session.send(api, {...request, MemberId: response.MemberId}, {signal, version})
  const error = session.errorIn(response)
  if (error) return error

  for (const [key, next] of advances) learned.sequences[key] = next
  if (response.ProducerId >= 0)
    learned.producers[transactionalId] = {id: response.ProducerId, epoch: response.ProducerEpoch}
  if (response.MemberEpoch !== undefined)
    learned.epochs[`${group} ${args.MemberId}`] = Math.max(0, response.MemberEpoch)
  if (api === 'LeaveGroup') learned.classic[args.GroupId] = undefined
  if (api === 'CreateTopics' && !args.validateOnly) await awaitTopics(session, args.Topics, signal)
  if (api !== 'JoinGroup') return undefined
  const instance = version >= 5 ? request.GroupInstanceId : undefined
  learned.classic[args.GroupId] = {id: response.MemberId, generation: response.GenerationId, instance}
  // A classic group stores its members only when the rebalance ends.
  const {ProtocolType = args.ProtocolType, ProtocolName} = response
  const Assignments = [{Assignment: args.Protocols[0].Metadata}]
  return make(session, learned, 'SyncGroup', {GroupId: group, ProtocolType, ProtocolName, Assignments}, signal)
}

export function topicsIn(fields: readonly Field[], args: Body): string[] {
  const names = fields.flatMap(({name, entityType, fields: inner}) =>
    [args[name] ?? []].flat().flatMap(one => (inner ? topicsIn(inner, one) : entityType === 'topicName' ? [one] : [])),
  )
  return [...new Set(names)]
}

/** The versions that clients may use. */
export function versionsOf(session: Pick<Session, 'versions'>, api: string): [number, number] {
  const [oldest, newest] = session.versions[api] ?? [0, 0]
  return [oldest, api === 'AddPartitionsToTxn' ? Math.min(newest, 3) : newest]
}

/** What the first heartbeat of a member must have. */
export function addJoinFields(api: string, request: Body): void {
  if (api !== 'ConsumerGroupHeartbeat') return
  request.TopicPartitions = []
  request.RebalanceTimeoutMs = 1_800_000
}

/** A broker learns of a topic after the controller has responded. */
export async function awaitTopics(session: Session, topics: Body[], signal?: AbortSignal): Promise<void> {
  const request = {Topics: topics.map(({Name}) => ({Name})), AllowAutoTopicCreation: false}
  while (session.errorIn(await session.send('Metadata', request, {signal})))
    await new Promise(resolve => setTimeout(resolve, 20))
}
