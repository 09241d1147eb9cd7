// The mock broker with members that must be announced, as in etcd. `requests` lists what chronik asked for.
import {appendFileSync, existsSync, readFileSync} from 'node:fs'
import {defineEngine, type EngineNode} from 'chronik/engine'
import engine from './engine.ts'

const fileOf = ({dir}: EngineNode<'http'>): string => `${dir}/../../shared/requests`

export default defineEngine<'http'>({
  ...engine,
  // A partition is confirmed only between nodes that connect to each other.
  env: ({peers}) => ({PEER_PORT: `${peers[0].advertise.client.port}`}),
  membership: {
    list({via}) {
      const members = new Set(['node-1', 'node-2', 'node-3'])
      const requests = existsSync(fileOf(via)) ? readFileSync(fileOf(via), 'utf8').trim().split('\n') : []
      for (const [request, id] of requests.map(line => line.split(' ')))
        if (request === 'add') members.add(id)
        else members.delete(id)
      return [...members]
    },
    add: ({id}, {via}) => appendFileSync(fileOf(via), `add ${id}\n`),
    remove: ({id}, {via}) => appendFileSync(fileOf(via), `remove ${id}\n`),
  },
})
