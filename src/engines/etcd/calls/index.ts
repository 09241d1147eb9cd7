// etcd's part of `verify restart`.
import {readFile} from 'node:fs/promises'
import http from 'node:http'
import {sourceOfModule} from '../../../base/module-source.ts'
import {type EngineNode, type EngineOptions, type GeneratedCalls, SCOPE, type Scope} from '../../api.ts'
import {findProgram} from '../../go-program.ts'
import {helpOf} from '../help.ts'
import {ETCD} from '../program.ts'
import {KEYS, leasesOf, ROLES} from './arguments.ts'
import {apiOf} from './descriptor.ts'
import {IGNORED} from './ignored.ts'
import {callsOf, revisionsOf} from './methods.ts'
import {REPLAY} from './replay.ts'
import * as gateway from './session.ts'
import {compactsItself, settingsOf} from './settings.ts'

interface Client extends gateway.Session {
  /** The node's snapshot count, which is also the number of entries that it keeps for followers. */
  snapshotEntries: number
}

const ENTRIES_AT_ONCE = 50
/** The history is read in one transaction, which may have 128 operations. */
const HISTORY_MAX = 100

const PRELUDE = `const etcd = ${sourceOfModule(gateway)}
const http = process.getBuiltinModule('node:http')
const revisions = []
let session
async function connect() {
  session = etcd.openSession(http, host, port, false)
  await etcd.read(session, 'kv/range', {key: 'AA=='})
}
const {base64} = etcd
const call = (path, body, options) => etcd.make(session, revisions, path, body, options)
const revision = back => etcd.revisionOf(revisions, back)
const member = index => etcd.memberId(session, index)`

export async function etcdCalls(options: EngineOptions): Promise<GeneratedCalls<Client, EngineNode>> {
  const program = findProgram(ETCD, options)
  return {
    async connect(node, {signal}) {
      const {host, port} = node.listen.client
      const session = gateway.openSession(http, host, port, compactsItself(node.options))
      await gateway.read(session, 'kv/range', {key: 'AA=='}, signal).catch((error: unknown) => {
        session.agent.destroy()
        throw error
      })
      return {...session, snapshotEntries: node.settings['snapshot.interval.entries']}
    },
    close: client => client.agent.destroy(),
    calls: callsOf(await apiOf(await readFile(program))),
    state: (client, scope, {signal}) =>
      gateway.readState(client, namesOf(scope), revisionsOf(scope).slice(-HISTORY_MAX), signal),
    ignored: IGNORED,
    replay: REPLAY,
    settings: settingsOf(await helpOf(options)),
    // A lease lasts at least 1.5 election timeouts, and etcd looks for expired ones every 500 ms.
    expiryMs: 3000,
    // A request for the alarms is a Raft entry that changes nothing.
    async snapshot([client], _, {signal}) {
      const append = (): Promise<unknown> => gateway.read(client, 'maintenance/alarm', {action: 'GET'}, signal)
      for (let entries = 0; entries <= 2 * client.snapshotEntries; entries += ENTRIES_AT_ONCE)
        await Promise.all(Array.from({length: ENTRIES_AT_ONCE}, append))
    },
    snapshotLine: /applied snapshot|finished applying incoming snapshot/,
    script: {
      prelude: PRELUDE,
      state: scope => `await etcd.readState(session, ${JSON.stringify(namesOf(scope))}, revisions)`,
    },
  }
}

function namesOf({name, ownsServer}: Scope): Parameters<typeof gateway.readState>[1] {
  const scoped = (names: string[]): string[] => [...new Set(names)].map(one => one.replace(SCOPE, name))
  return {name, ownsServer, leases: leasesOf(name), keys: scoped(KEYS), roles: scoped(ROLES)}
}
