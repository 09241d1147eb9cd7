// A client that sends any request to whichever broker serves it. Scripts contain a copy: see `sourceOfModule`.
import type Net from 'node:net'
import type Zlib from 'node:zlib'
import type * as Protocol from './protocol.ts'
import type {Body, Schemas} from './protocol.ts'

export interface Platform {
  net: typeof Net
  zlib: typeof Zlib
  protocol: typeof Protocol
  schemas: Schemas
}

export interface Broker {
  host: string
  port: number
}

export interface SendOptions {
  signal?: AbortSignal
  /** Default: the newest. */
  version?: number
}

export interface Session extends Platform {
  /** The oldest and newest version of each API that the broker has, by name. */
  versions: Record<string, [number, number] | undefined>
  /** The ids of the brokers that are running. */
  running: readonly number[]
  /** Tries each broker while the error is temporary, or another broker's business. Returns the last response. */
  send(api: string, body: Body, options?: SendOptions): Promise<Body>
  /** The first error in a response. */
  errorIn(response: unknown): {code: number; message?: string} | undefined
  close(): void
}

/**
 * The client's own broker comes first in `brokers`. Throws until the brokers and their coordinators serve; with
 * `duringFaults`, until any broker does.
 */
export async function openSession(
  platform: Platform,
  brokers: readonly Broker[],
  signal?: AbortSignal,
  duringFaults = false,
): Promise<Session> {
  const {net, protocol, schemas} = platform
  // A broker handles one request of a connection at a time, so each request gets an idle one.
  const idle = brokers.map((): Net.Socket[] => [])
  const ask = async (to: number, api: string, body: Body, options: SendOptions): Promise<Body> => {
    const version = options.version ?? session.versions[api]?.[1] ?? 0
    const request = protocol.encodeRequest(schemas[`${api}Request`], version, body)
    const socket = idle[to].pop() ?? net.connect({...brokers[to], noDelay: true}).on('error', () => {})
    const response = await exchange(
      socket,
      Buffer.concat([protocol.integer(32, request.length), request]),
      options.signal,
    )
    idle[to].push(socket)
    return protocol.decodeResponse(schemas[`${api}Response`], version, response)
  }
  const session: Session = {
    ...platform,
    versions: {},
    running: [],
    errorIn,
    async send(api, body, options = {}) {
      for (let attempt = 1; ; attempt++) {
        const response = await ask((attempt - 1) % brokers.length, api, body, options)
        if (!isTemporary(errorIn(response)?.code) || attempt === 20 * brokers.length) return response
        if (attempt % brokers.length === 0) await new Promise(resolve => setTimeout(resolve, 50))
      }
    },
    close() {
      for (const socket of idle.flat()) socket.destroy()
    },
  }
  try {
    for (const {ApiKey, MinVersion, MaxVersion} of (await session.send('ApiVersions', {}, {signal})).ApiKeys) {
      const schema = Object.values(schemas).find(one => one.apiKey === ApiKey && one.name.endsWith('Request'))
      // Produce announces versions that it no longer has.
      const oldest = Math.max(MinVersion, Number.parseInt(schema?.validVersions ?? '', 10))
      if (schema) session.versions[schema.name.replace(/Request$/, '')] = [oldest, MaxVersion]
    }
    const {Brokers} = await session.send('Metadata', {Topics: []}, {signal})
    if (Brokers.length === 0 || (!duringFaults && brokers.length > 1 && Brokers.length !== brokers.length))
      throw new Error(`${Brokers.length} of ${brokers.length} brokers serve`)
    session.running = Brokers.map((broker: Body) => broker.NodeId).sort()
    await prepareCoordinators(session, signal)
    return session
  } catch (error) {
    session.close()
    throw error
  }
}

/** Creates the internal topics, and lets the cleaner compact them, which must not change what the API shows. */
export async function prepareCoordinators(session: Session, signal?: AbortSignal): Promise<void> {
  const requireSuccess = async (api: string, body: Body): Promise<Body> => {
    const response = await session.send(api, body, {signal})
    const error = errorIn(response)
    if (error) throw new Error(`${api} has error ${error.code}`)
    return response
  }
  for (const [KeyType, ResourceName] of ['__consumer_offsets', '__transaction_state'].entries()) {
    await requireSuccess('FindCoordinator', {KeyType, CoordinatorKeys: ['chronik']})
    const Name = 'min.compaction.lag.ms'
    const resource = {ResourceType: 2, ResourceName}
    const {Results} = await requireSuccess('DescribeConfigs', {Resources: [{...resource, ConfigurationKeys: [Name]}]})
    if (Results[0].Configs[0].Value !== '0')
      await requireSuccess('IncrementalAlterConfigs', {Resources: [{...resource, Configs: [{Name, Value: '0'}]}]})
  }
  await requireSuccess('ListGroups', {})
  await requireSuccess('ListTransactions', {})
}

export function exchange(socket: Net.Socket, frame: Buffer, signal?: AbortSignal): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    let received = Buffer.alloc(0)
    const stopListening = (): void => {
      socket.off('data', receive).off('close', fail)
      signal?.removeEventListener('abort', fail)
    }
    const fail = (): void => {
      stopListening()
      socket.destroy()
      reject(signal?.aborted ? signal.reason : new Error('the connection was closed'))
    }
    const receive = (chunk: Buffer): void => {
      received = Buffer.concat([received, chunk])
      if (received.length < 4 || received.length < 4 + received.readInt32BE()) return
      stopListening()
      resolve(received.subarray(4))
    }
    signal?.addEventListener('abort', fail)
    socket.on('data', receive).on('close', fail)
    if (socket.destroyed || signal?.aborted) fail()
    else socket.write(frame)
  })
}

export function errorIn(response: unknown): {code: number; message?: string} | undefined {
  if (typeof response !== 'object' || response === null || Buffer.isBuffer(response)) return undefined
  const {ErrorCode, PartitionErrorCode, ErrorMessage} = response as Body
  if (ErrorCode || PartitionErrorCode)
    return {code: ErrorCode || PartitionErrorCode, message: ErrorMessage ?? undefined}
  return Object.values(response).map(errorIn).find(Boolean)
}

/** No leader or another leader; a coordinator that loads, is absent or is another; a transaction that is ending. */
export function isTemporary(code: number | undefined): boolean {
  return code !== undefined && [5, 6, 14, 15, 16, 51, 78].includes(code)
}
