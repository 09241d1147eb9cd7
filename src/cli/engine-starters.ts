// The files that `engine new` writes.

export const ENGINE_KINDS = ['kafka', 'log', 'queue', 'kv'] as const
type EngineKind = (typeof ENGINE_KINDS)[number]

const POST = `
async function post(broker: Broker, path: string, body: object, signal: AbortSignal) {
  const url = \`http://\${broker.host}:\${broker.port}/\${path}\`
  const response = await fetch(url, {method: 'POST', body: JSON.stringify(body), signal})
  if (!response.ok) throw new Error(\`HTTP \${response.status}: \${await response.text()}\`)
  return JSON.parse((await response.text()) || '{}')
}
`

const ABOUT_CLIENTS = `
  // Replace these requests with your own, and do not retry them. A call that throws has an unknown
  // outcome. Return {rejected: reason} for a call that has certainly had no effect,
  // such as a read or a write that a follower refuses.`

const CLIENTS: Record<Exclude<EngineKind, 'kafka'>, string> = {
  log: `
  client: ([broker]) => ({
    create: (topic, {signal, ...spec}) => post(broker, 'create', {topic, ...spec}, signal),
    // Returns {offset}.
    append: (log, value, {signal}) => post(broker, 'append', {...log, value}, signal),
    // Returns {records: [{offset, value}], end}, where end follows the last committed record.
    read: (log, from, {signal}) => post(broker, 'read', {...log, from}, signal),
    close() {},
  }),
`,
  queue: `
  workloads: {
    queue: ([broker]) => ({
      async create(spec, {signal}) {
        await post(broker, 'create', spec, signal)
        // How soon an unacknowledged message is available again.
        return {redeliveryMs: spec.redeliveryMs}
      },
      publish: (message, {signal}) => post(broker, 'publish', message, signal),
      // Returns [{value, receipt}].
      receive: (request, {signal}) => post(broker, 'receive', request, signal),
      async acknowledge(request, {signal}) {
        await post(broker, 'acknowledge', request, signal)
        return {confirmed: true}
      },
      reject: (request, {signal}) => post(broker, 'reject', request, signal),
      // Optional: kinds, status, transferLeadership.
      close() {},
    }),
  },
`,
  kv: `
  workloads: {
    kv: ([broker]) => ({
      // Returns null if the key is absent.
      get: async ({key}, {signal}) => (await post(broker, 'get', {key}, signal)).value ?? null,
      put: ({key, value}, {signal}) => post(broker, 'put', {key, value}, signal),
      // Optional: compareAndSet, delete, readReplica. If reads are not linearizable, add:
      // create: async () => ({staleReads: true}),
      close() {},
    }),
  },
`,
}

/** `intercepts`: this machine can intercept the connections between nodes. */
export function engineStarter(name: string, kind: EngineKind, intercepts: boolean): string {
  // Kafka's clients follow the addresses in Metadata. Other clients get theirs from chronik.
  const advertise = kind === 'kafka' ? "\n    '--advertise', node.advertise.client," : ''
  const aboutPeers = intercepts
    ? 'chronik intercepts connections between nodes. For macOS, use peer.advertise in place of peer.listen.'
    : 'The node binds to node.listen. Other nodes connect to its node.advertise, where a proxy listens.'
  const client = kind === 'kafka' ? '' : ABOUT_CLIENTS + CLIENTS[kind]
  return `import {${client && 'type Broker, '}defineEngine} from 'chronik/engine'
${client && POST}
// Try it:   chronik engine check ./${name}.ts
// Test it:  chronik verify all --engine ./${name}.ts --for 10m
export default defineEngine({
  // Replace the program and its flags with your broker's. "./" is the directory of this file.
  // ${aboutPeers}
  command: node => [
    './${name}',
    '--id', node.id,
    '--data-dir', node.dir,
    '--listen', node.listen.client,${advertise}
    '--raft-listen', node.listen.peer,
    '--peers', node.peers.map(peer => \`\${peer.id}@\${peer.${intercepts ? 'listen' : 'advertise'}.peer}\`).join(','),
  ],

  // Use 'in-page-cache' if the broker acknowledges a write before it calls fsync.
  durability: {acknowledged: 'fsynced'},

  // Tests are faster if they skip idle time. That is safe unless the broker reads the times of files, or waits for a
  // process that chronik has not started.
  // skipsIdleTime: true,
${client}
  // Optional: maxNodes, ports, env, config, format, ready, state, disk, damage, rules, install.
})
`
}
