// Derives the options that all tested servers get from the configuration of one NATS server.
import {ALL_VOTE_MAX} from '../../base/contracts/first-members.ts'
import {fullName} from '../nats/config.ts'
import {REPLICAS} from './kafka-names.ts'
import {FileProblem, requireValues} from './problem.ts'
import type {Deployment, Overrides, Settings, TestPlan} from './reader.ts'

const SYNC = 'jetstream.sync_interval'
const USUAL_SIZE = 3

/** Options for storage, limits and timeouts. The others name hosts, files, users or keys. */
const APPLIED = [
  /^jetstream\.(sync_interval|strict|max_\w+|meta_compact\w*|\w+_queue_limit|limits\.\w+)$/,
  /^(cluster\.)?(ping_(interval|max)|write_(deadline|timeout))$/,
  /^cluster\.(pool_size|connect_(retries|backoff)|compression(\.mode)?)$/,
  /^(max_(payload|pending|control_line)|lame_duck_\w+|no_fast_producer_stall|feature_flags\.\w+)$/,
]

export function planNats({groups: [server]}: Deployment, overrides: Overrides): TestPlan {
  const set = Object.fromEntries(Object.entries(overrides.set).map(([name, value]) => [fullName(name), value]))
  const names = Object.keys(server.settings).filter(name => !(name in set))
  const applied = names.filter(name => APPLIED.some(pattern => pattern.test(name)))
  const others = names.filter(name => !applied.includes(name))
  const settings = Object.fromEntries(applied.map(name => [name, server.settings[name]]))
  requireValues(settings)
  // Other text could add options to the generated file.
  const invalid = applied.find(name => !/^[\w.µ-]+$/.test(settings[name]))
  if (invalid) throw new FileProblem(`${invalid} must be a number, a duration or a word. Correct it.`)
  const warnings = jetStreamWarnings(server.settings)
  const nodes = overrides.nodes ?? sizeOf(server.settings)
  if (!(REPLICAS in set))
    warnings.push(
      `Each stream sets its own number of replicas, 1 by default. ${Math.min(USUAL_SIZE, nodes)} are tested; for another number, add --set ${REPLICAS}=N.`,
    )
  return {
    settings,
    decisive: [`sync_interval=${set[SYNC] ?? settings[SYNC] ?? '2m'}`],
    layout: {nodes, controllers: overrides.controllers},
    // Deeper names may be those of users and keys.
    omitted: [...new Set(others.map(name => name.split('.', /^(jetstream|cluster)\./.test(name) ? 2 : 1).join('.')))],
    notes: overrides.nodes ? [] : ['The number of servers is inferred from the routes. -n sets it.'],
    warnings,
  }
}

function jetStreamWarnings(settings: Settings): string[] {
  const names = Object.keys(settings)
  if (names.some(name => /^jetstream(\.enabled?)?$/.test(name) && /^(false|off|no|disabled?)$/i.test(settings[name])))
    throw new FileProblem('it disables JetStream, so no message is stored. Pass the file of a JetStream server.')
  // Beside the right option, such a name is a variable.
  const misplaced = !(SYNC in settings) && names.find(name => /(^|\.)sync(_?interval|_always)?$/.test(name))
  if (misplaced) throw new FileProblem(`NATS has no option ${misplaced}. Write jetstream { sync_interval: … }.`)
  if (!names.some(name => /^jetstream\b/.test(name)))
    return ['The file does not enable JetStream. The result applies only if the server is started with --jetstream.']
  if (!names.some(name => /^(jetstream\.)?store(_?dir)?$/.test(name)))
    return ['store_dir is not set. Without --store_dir, the data is in a temporary directory that a reboot may empty.']
  return []
}

/** The routes may omit the server itself, or name only a seed. Unless they include it, the size is taken to be odd. */
function sizeOf(settings: Settings): number {
  if (!Object.keys(settings).some(name => /^cluster\b/.test(name)))
    throw new FileProblem(
      'it has no cluster block, and chronik does not test a single NATS server. Add -n 3 to test its settings on a cluster.',
    )
  const routes = settings['cluster.routes']?.split(',') ?? []
  if (routes.length < 2) return USUAL_SIZE
  const isComplete = routes.length % 2 === 1 || routes.some(route => isOwnRoute(route, settings))
  return Math.min(ALL_VOTE_MAX, isComplete ? routes.length : routes.length + 1)
}

function isOwnRoute(route: string, settings: Settings): boolean {
  const [host, port] = route.replace(/.*[/@]/, '').split(':')
  const listen = (settings['cluster.listen'] ?? `${settings['cluster.host']}:${settings['cluster.port']}`).split(':')
  const isOwnHost = ['localhost', '127.0.0.1', listen[0]].includes(host) || host.split('.')[0] === settings.server_name
  return isOwnHost && port === listen.at(-1)
}
