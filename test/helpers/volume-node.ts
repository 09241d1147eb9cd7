import {cpSync} from 'node:fs'
import {join} from 'node:path'
import {freePorts} from '../../src/cluster/supervisor/files/ports.ts'
import {DEFAULT_SETTINGS, type EngineNode} from '../../src/engines/api.ts'
import {kafkaDefaults} from '../../src/engines/kafka/find.ts'

/** The Kafka node of `fixtures/kafka-volume`, with a copy of that in `dir`. */
export async function volumeNode(dir: string, properties: Record<string, string> = {}): Promise<EngineNode> {
  cpSync(new URL('../fixtures/kafka-volume', import.meta.url), dir, {recursive: true})
  const [client, peer] = (await freePorts(2)).map(port => ({
    host: '127.0.0.1',
    port,
    toString: () => `127.0.0.1:${port}`,
  }))
  const listen = {client, peer}
  const member = {
    directoryId: '',
    number: 1,
    id: 0,
    roles: ['broker', 'controller'],
    listen,
    advertise: listen,
  } as const
  // The fixture's records do not expire, but one with timestamp 0 does.
  const retention = {'retention.ms': String(Math.round(Date.now() / 2))}
  return {
    ...member,
    dir,
    configDir: dir,
    configFile: join(dir, 'server.properties'),
    peers: [],
    members: [member],
    isAdded: false,
    clusterId: '',
    secret: '',
    firstMembers: {voters: [1]},
    sockets: {control: '', peers: {}},
    settings: {...DEFAULT_SETTINGS, 'default.replication.factor': 1, 'min.insync.replicas': 1},
    options: {...kafkaDefaults(process.env), properties: {...retention, ...properties}},
  }
}
