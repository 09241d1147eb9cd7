// A stream moves when its placement changes. Placement selects servers by their tags.
import type {StreamConfig, StreamInfo} from '@nats-io/jetstream'
import type {ClientFactory, MembershipClient, Rejected} from '../api.ts'
import {connectStreams} from './client.ts'
import {nodeOf, serverName, streamFor, tagExcluding} from './names.ts'
import {change, lookUp, peersOf} from './requests.ts'
import {CHANGE_KEY} from './state.ts'

/** From 2.15, a group reports the state that it is changing to. */
type Info = StreamInfo & {cluster?: {desired?: object}}

export const connectMembership: ClientFactory<MembershipClient> = async brokers => {
  const streams = await connectStreams(brokers)
  const {connection} = streams
  const infoOf = (topic: string): Promise<Info | null> => lookUp(connection, `STREAM.INFO.${streamFor(topic)}`)

  /** `replicas`: the count that the stream must have now. Without a new placement, the old one is removed. */
  async function update(
    topic: string,
    fields: Partial<StreamConfig>,
    replicas?: number,
  ): Promise<Rejected | undefined> {
    const config = (await infoOf(topic).catch(() => null))?.config
    if (!config) return {rejected: 'the stream is not available'}
    if (config.num_replicas !== (replicas ?? config.num_replicas)) return {rejected: 'a move keeps the replica count'}
    const metadata = {...config.metadata, [CHANGE_KEY]: new Date().toISOString()}
    return change(connection, `STREAM.UPDATE.${streamFor(topic)}`, {
      ...config,
      placement: undefined,
      metadata,
      ...fields,
    })
  }

  return {
    create: ({topic, replicas}) => streams.create(topic, {partitions: 1, replicas}, {metadata: {[CHANGE_KEY]: ''}}),
    append: ({topic, value}, options) => streams.append({topic, partition: 0}, value, options),
    read: ({topic, from}) => streams.read({topic, partition: 0}, from),
    assign({topic, nodes}) {
      const tags = brokers.flatMap(({id}) => (nodes.includes(id) ? [] : tagExcluding(id)))
      return update(topic, {placement: {cluster: '', tags}}, nodes.length)
    },
    scale: ({topic, replicas}) => update(topic, {num_replicas: replicas}),
    replace: async ({topic, node}) =>
      (await update(topic, {})) ??
      change(connection, `STREAM.PEER.REMOVE.${streamFor(topic)}`, {peer: serverName(node)}),
    async describe({topic}) {
      const info = await infoOf(topic)
      if (!info) return null
      const {all, current} = peersOf(info.cluster)
      const isChanging = info.cluster?.desired !== undefined || all.length !== info.config.num_replicas
      return {replicas: all.map(nodeOf), inSync: current.map(nodeOf), isChanging}
    },
    close: () => streams.close(),
  }
}
