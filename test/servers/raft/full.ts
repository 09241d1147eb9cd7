// An engine with the optional parts: string ids, configuration, format, state, disk, damage and its own client.
import {readFileSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {type AppendResult, defineEngine, type RaftState, type ReadResult} from 'chronik/engine'

const get = async <T>(url: string, signal: AbortSignal) => (await (await fetch(url, {signal})).json()) as T

function* entries(dir: string) {
  let at = 0
  for (const line of readFileSync(join(dir, 'log'), 'utf8').split('\n').slice(0, -1)) {
    const {index, term, value} = JSON.parse(line)
    yield {file: 'log', at, index, term, summary: value}
    at += Buffer.byteLength(line) + 1
  }
}

export default defineEngine({
  // The shell stays the broker's parent, as a wrapper such as `go run` does.
  command: node => ['sh', '-c', '"$@"; exit', 'sh', process.execPath, './broker.mjs', node.configFile],
  durability: {acknowledged: 'fsynced'},
  skipsIdleTime: true,
  maxNodes: 1,
  nodeId: number => `node-${number}`,
  ports: ['status'],
  env: () => ({FORGETS_TERM: process.env.FORGETS_TERM ?? ''}),
  config: ({id, dir, listen}) => JSON.stringify({id, dir, client: listen.client.port, status: listen.status.port}),
  format: ({dir}) => writeFileSync(join(dir, 'hardstate.json'), '{"term": 4, "vote": null}'),
  state: ({listen}, {signal}) => get<RaftState>(`http://${listen.status}`, signal),
  disk: dir => ({
    hardState: {file: 'hardstate.json', ...JSON.parse(readFileSync(join(dir, 'hardstate.json'), 'utf8'))},
    entries: entries(dir),
  }),
  damage: ['log'],
  client: ([{host, port}]) => ({
    create: async () => undefined,
    append: ({topic, partition}, value, {signal}) =>
      get<AppendResult>(`http://${host}:${port}/${topic}/${partition}?append=${encodeURIComponent(value)}`, signal),
    read: ({topic, partition}, from, {signal}) =>
      get<ReadResult>(`http://${host}:${port}/${topic}/${partition}?from=${from}`, signal),
    close: () => undefined,
  }),
})
