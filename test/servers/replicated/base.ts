// What is needed to run the replicated mock broker, and to read its responses.
import type {AppendResult, EngineDefinition, LogAddress, ReadResult, Role} from 'chronik/engine'

export interface Status {
  role: Role
  leader: string
  term: number
  votedFor: string
  commit: number
  last: number
  lastTerm: number
  ends: Record<string, number>
}

export async function get<T>(at: {host: string; port: number}, path: string, signal: AbortSignal): Promise<T> {
  const response = await fetch(`http://${at.host}:${at.port}/${path}`, {signal})
  if (!response.ok) throw new Error(`status ${response.status}`)
  return (await response.json()) as T
}

const query = ({topic, partition}: LogAddress): string => `log=${topic}/${partition}`

export const base: EngineDefinition<'http'> = {
  command: node => [process.execPath, './broker.mjs', node.configFile],
  durability: {acknowledged: 'fsynced'},
  ports: ['http'],
  nodeId: number => `node-${number}`,
  config: ({id, dir, listen, members}) =>
    JSON.stringify({
      id,
      dir,
      shared: `${dir}/../../shared`,
      quorum: Math.floor(members.length / 2) + 1,
      ports: [listen.client.port, listen.http.port],
    }),
  client: ([at]) => ({
    async create(topic, {partitions, signal}) {
      for (let partition = 0; partition < partitions; partition++)
        await get(at, `create?${query({topic, partition})}`, signal)
    },
    append: (log, value, {signal}) =>
      get<AppendResult>(at, `append?${query(log)}&value=${encodeURIComponent(value)}`, signal),
    read: (log, from, {signal}) => get<ReadResult>(at, `read?${query(log)}&from=${from}`, signal),
    close: () => undefined,
  }),
}
