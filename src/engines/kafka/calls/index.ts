// Kafka's part of `verify restart`.
import {readdirSync, readFileSync} from 'node:fs'
import net from 'node:net'
import {join} from 'node:path'
import zlib from 'node:zlib'
import {ChronikError, EXIT} from '../../../base/errors.ts'
import {sourceOfModule} from '../../../base/module-source.ts'
import {type EngineNode, type EngineOptions, type GeneratedCalls, SCOPE, type Scope} from '../../api.ts'
import {findKafka} from '../find.ts'
import {callsOf, expectedCalls} from './apis.ts'
import {GROUPS, TOPICS, TRANSACTIONAL_IDS} from './arguments.ts'
import {configValues} from './configs.ts'
import {IGNORED} from './ignored.ts'
import * as protocol from './protocol.ts'
import * as requests from './requests.ts'
import * as sessions from './session.ts'
import {SETTINGS} from './settings.ts'
import * as state from './state.ts'

/** The metadata log and the internal topics are recovered even if no call has written anything. */
export const RECOVERS_SEGMENT = /partition=(?!__)[^\]]*\] Recovering unflushed segment/

export function kafkaCalls(options: EngineOptions): GeneratedCalls<sessions.Session, EngineNode> {
  const {jars} = findKafka(options)
  const name = readdirSync(jars).find(one => /^kafka-clients-[\d.]+.*(?<!-test|-sources)\.jar$/.test(one))
  const jar = join(jars, name ?? '')
  const schemas = name ? protocol.schemasIn(readFileSync(jar), zlib) : {}
  if (!schemas.ApiVersionsRequest)
    throw new ChronikError(
      'CHRONIK_NO_KAFKA',
      EXIT.environment,
      `${jars} has no kafka-clients jar with message schemas.`,
    )
  return {
    connect(node, {running, duringFaults, signal}) {
      const brokers = [node, ...running.filter(other => other.id !== node.id)].map(({listen: {client}}) => ({
        host: client.host,
        port: client.port,
      }))
      return sessions.openSession({net, zlib, protocol, schemas}, brokers, signal, duringFaults)
    },
    close: session => session.close(),
    async calls(session) {
      const software = {ClientSoftwareName: 'chronik', ClientSoftwareVersion: '1'}
      const {SupportedFeatures} = await session.send('ApiVersions', software)
      const features = SupportedFeatures.map((feature: protocol.Body) => feature.Name).sort()
      return callsOf({...session, features, configs: await configValues(session)})
    },
    expectedCalls: expectedCalls(schemas),
    topics: scope => namesOf(scope).topics,
    state: (session, scope, {signal}) => state.readState(session, namesOf(scope), signal),
    ignored: IGNORED,
    replay: {hasHappened: (_, {output}) => RECOVERS_SEGMENT.test(output)},
    settings: SETTINGS,
    quietMs: 500,
    sequencesPerServer: 60,
    script: {
      prelude: preludeOf(jar),
      state: scope => `await kafka.state.readState(session, ${JSON.stringify(namesOf(scope))})`,
    },
  }
}

function namesOf({name, ownsServer, nodes}: Scope): state.Names {
  const scoped = (names: string[]): string[] => [...new Set(names)].map(one => one.replace(SCOPE, name))
  return {
    name,
    ownsServer,
    nodes,
    topics: scoped(TOPICS),
    groups: scoped(GROUPS),
    transactionalIds: scoped(TRANSACTIONAL_IDS),
  }
}

function preludeOf(jar: string): string {
  const modules = Object.entries({protocol, sessions, requests, state})
  return `const kafka = {${modules.map(([name, module]) => `${name}: ${sourceOfModule(module)}`).join(',\n')}}
const platform = {net: process.getBuiltinModule('node:net'), zlib: process.getBuiltinModule('node:zlib'), protocol: kafka.protocol}
platform.schemas = kafka.protocol.schemasIn(process.getBuiltinModule('node:fs').readFileSync(${JSON.stringify(jar)}), platform.zlib)
const learned = kafka.requests.nothingLearned()
let session
async function connect() {
  session?.close()
  session = await kafka.sessions.openSession(platform, [{host, port}])
  const {Brokers} = await session.send('Metadata', {Topics: []})
  session.close()
  session = await kafka.sessions.openSession(platform, Brokers.map(one => ({host: one.Host, port: one.Port})))
}
const call = (api, args) => kafka.requests.make(session, learned, api, args)`
}
