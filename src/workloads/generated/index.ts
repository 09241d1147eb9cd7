// Makes an engine's generated calls during faults, and then compares the replicas. It needs no model of the API.
import {utf8} from '../../base/bytes.ts'
import type {Scope} from '../../base/contracts/generated-calls.ts'
import type {ClientFactory} from '../../base/contracts/log-client.ts'
import {GENERATED_CALLS} from '../../base/contracts/workload-names.ts'
import {crc32} from '../../base/crc32.ts'
import {SeededRandom} from '../../base/random.ts'
import type {BuiltInWorkload} from '../calls/built-in-workload.ts'
import type {WorkloadContext, WorkloadDefinition} from '../calls/definition.ts'
import {checkReplicas} from './check.ts'
import {type CallTarget, Connections, type GeneratedClient} from './client.ts'
import {compareReplicas} from './final-read.ts'
import {type GeneratorContext, ScopeGenerator} from './generator.ts'

const SCOPES = 2
const SEED_LIMIT = 2 ** 30

/** All but its phases, which depend on the engine. */
export const generatedCalls: Omit<BuiltInWorkload<GeneratedClient>, 'run' | 'finalRead'> = {
  name: GENERATED_CALLS,
  title: 'the replicas agree after generated calls',
  description:
    "On the healed cluster, every node shows the same state of what the calls have changed, apart from the engine's `ignored` fields.",
  required: [],
  updates: [],
  deadlinesMs: {'list calls': 10_000, 'compare replicas': 30_000},
  check: checkReplicas,
}

/** The workload of one run. */
export function generatedCallsOn(
  target: CallTarget,
): WorkloadDefinition<GeneratedClient> & {client: ClientFactory<GeneratedClient>} {
  let connections: Connections
  const generators: ScopeGenerator[] = []
  const each = (context: unknown, phase: 'begin' | 'run'): Promise<unknown> =>
    Promise.all(generators.map(generator => generator[phase](context as GeneratorContext)))
  return {
    ...generatedCalls,
    client: ([{id}]) => connections.open(id),
    async setup(context) {
      const calls = await target.load()
      connections = new Connections(calls, target.running)
      const {error} = await context.process('setup').retry('list calls', {})
      const {catalogue} = connections
      if (!catalogue) throw new Error(error)
      for (const scope of scopesOf(context)) {
        connections.scopes.set(scope.name, scope)
        for (const topic of calls.topics?.(scope) ?? []) context.mayDelete(topic)
        const random = new SeededRandom(String(context.random.below(SEED_LIMIT)))
        generators.push(new ScopeGenerator(scope, catalogue, calls.knownTriggers, random))
      }
      await each(context, 'begin')
    },
    run: context => each(context, 'run'),
    finalRead: context =>
      Promise.all([...(connections?.scopes.keys() ?? [])].map(scope => compareReplicas(context, scope))),
  }
}

function scopesOf({prefix, replicas}: WorkloadContext<GeneratedClient>): Scope[] {
  return Array.from({length: SCOPES}, (_, at) => ({
    name: `g${crc32(utf8(prefix)).toString(36)}x${at}z`,
    ownsServer: false,
    nodes: replicas < 3 ? 1 : 3,
    memory: new Map(),
  }))
}
