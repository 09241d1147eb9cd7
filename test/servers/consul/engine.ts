// Consul servers and their KV store. Consul advertises the port that it binds, so its peers bypass chronik's proxies.
import {defineEngine} from 'chronik/engine'

export default defineEngine({
  ports: ['serf'],
  command: node => ['consul', 'agent', '-config-format', 'json', '-config-file', node.configFile],
  config: node =>
    JSON.stringify({
      server: true,
      bootstrap_expect: node.members.length,
      node_name: `n${node.number}`,
      // Consul 1.7.3 does not fsync an id that it has generated, and cannot start if a power loss has emptied that file.
      node_id: `00000000-0000-0000-0000-${String(node.number).padStart(12, '0')}`,
      data_dir: node.dir,
      bind_addr: '127.0.0.1',
      client_addr: '127.0.0.1',
      disable_update_check: true,
      disable_anonymous_signature: true,
      ports: {
        http: node.listen.client.port,
        server: node.listen.peer.port,
        serf_lan: node.listen.serf.port,
        serf_wan: -1,
        dns: -1,
      },
      retry_join: node.peers.map(peer => `${peer.advertise.serf}`),
      retry_interval: '500ms',
      performance: {raft_multiplier: 1},
      // The run then includes snapshots, and followers that install one.
      raft_snapshot_threshold: 30,
      raft_snapshot_interval: '1s',
      raft_trailing_logs: 10,
    }),
  durability: {acknowledged: 'fsynced'},
  skipsIdleTime: true,
  disk: 'hashicorp-raft',
  async state(node, {signal}) {
    const response = await fetch(`http://${node.listen.client}/v1/agent/self`, {signal})
    const {raft} = ((await response.json()) as {Stats: {raft: Record<string, string>}}).Stats
    return {
      role: raft.state.toLowerCase() as 'follower' | 'candidate' | 'leader',
      term: Number(raft.term),
      commit: Number(raft.commit_index),
      applied: Number(raft.applied_index),
      lastIndex: Number(raft.last_log_index),
    }
  },
  workloads: {
    kv([{host, port}]) {
      async function call(path: string, init: RequestInit): Promise<string | null> {
        const response = await fetch(`http://${host}:${port}/v1/kv/${path}`, init)
        const text = await response.text()
        if (response.status === 404) return null
        if (!response.ok) throw new Error(text)
        return text
      }
      return {
        get: ({key}, {signal}) => call(`${key}?raw&consistent`, {signal}),
        put: async ({key, value}, {signal}) => void (await call(key, {method: 'PUT', body: value, signal})),
        close() {},
      }
    },
  },
})
