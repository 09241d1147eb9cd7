import {SeededRandom} from '../../../src/base/random.ts'
import {contractOf} from '../../../src/engines/index.ts'
import {SCENARIOS, SUITES, UPGRADE, whyNotFor} from '../../../src/run/suites.ts'

/** One ordinary use of chronik: what is run, and on which cluster. */
export interface Use {
  /** A suite, or `commands`: what a user types in an afternoon. */
  what: string
  nodes: 3 | 4 | 5 | 9
  cluster: 'scratch' | 'new' | 'two million records' | 'kept from 0e96de8'
  /** Replicas of the topics that stand there already. */
  replication: 1 | 3 | 5
  power: 'stays on' | 'can be cut'
  engine: 'embedded' | 'kafka'
}

export const VALUES: {readonly [K in keyof Use]: readonly Use[K][]} = {
  what: [...SUITES.map(s => s.name).filter(name => name !== SCENARIOS && name !== UPGRADE), 'commands'],
  nodes: [3, 4, 5, 9],
  cluster: ['scratch', 'new', 'two million records', 'kept from 0e96de8'],
  replication: [1, 3, 5],
  power: ['stays on', 'can be cut'],
  engine: ['embedded', 'kafka'],
}
const FACTORS = Object.keys(VALUES) as Array<keyof Use>

/** These damage files, so they refuse a cluster that is somebody's own. */
const ON_SCRATCH_ONLY: ReadonlySet<string> = new Set(['wal', 'storage', 'crash-points', 'cut-points'])
const EMBEDDED_ONLY: ReadonlySet<string> = new Set(
  SUITES.flatMap(s => (whyNotFor(s, contractOf({engine: 'kafka'})) ? [s.name] : [])),
)

/** Why there is no such use, as far as it is known; undefined: it is one. */
export function impossible(use: Partial<Use>): string | undefined {
  const {what, nodes, cluster, replication, power, engine} = use
  if (what === 'commands' && cluster === 'scratch') return 'commands need a cluster that stays'
  if (what && ON_SCRATCH_ONLY.has(what) && cluster && cluster !== 'scratch') return 'the suite damages files'
  if (what === 'conformance' && cluster && cluster !== 'scratch') return 'the suite leaves groups behind'
  if (what === 'power-loss' && power === 'stays on' && cluster && cluster !== 'scratch') return 'the suite cuts power'
  if (cluster === 'scratch' && replication && replication !== 3)
    return 'a temporary cluster has no topics before the run'
  if (nodes && replication && replication > nodes) return 'more replicas than nodes'
  if (cluster === 'kept from 0e96de8') {
    if (engine === 'kafka') return 'it was kept from the embedded broker'
    if (power === 'can be cut') return 'its disks are plain'
    if (replication && replication !== 3) return 'its topics have the replicas that they had'
  }
  if (engine === 'kafka') {
    if (what === 'durability') return 'it fails with the default settings; test/findings runs it'
    if (what === 'compaction') return 'some runs find kafka-reused-offsets; test/findings runs the lab of that finding'
    if (what === 'crash-points') return 'it takes ten minutes; test/findings runs the lab of one of its findings'
    if (what && EMBEDDED_ONLY.has(what)) return 'the suite is about the embedded broker'
    if (nodes === 9) return 'nine Java processes are too many for a small machine'
  }
  return undefined
}

/**
 * Few uses in which every two properties meet that can meet: most faults of a combination need no more than two of its
 * properties. Each seed gives another such set.
 */
export function everyPair(seed: number): Use[] {
  const random = new SeededRandom(seed)
  const open = new Set(possiblePairs())
  const uses: Use[] = []
  while (open.size > 0) {
    const [first] = open
    let best: {use: Use; gain: number} | undefined
    for (let n = 0; n < 60; n++) {
      const use = complete(JSON.parse(first) as Partial<Use>, random)
      const gain = use ? pairsOf(use).filter(p => open.has(p)).length : 0
      if (use && gain > (best?.gain ?? 0)) best = {use, gain}
    }
    if (!best) throw new Error(`no use has ${first}, though no rule forbids it`)
    uses.push(best.use)
    for (const pair of pairsOf(best.use)) open.delete(pair)
  }
  return uses
}

/** The settings without which the suite would not apply to this cluster. */
export function settingsFor({engine, power, what}: Use): string[] {
  if (what === 'compaction') return ['--set', 'log.retention.check.interval.ms=100']
  return what === 'transactions' && engine === 'kafka' && power === 'can be cut' ? ['--set', 'flush.messages=1'] : []
}

export function inWords(u: Use): string {
  const power = u.power === 'can be cut' ? ', power can be cut' : ''
  const where =
    u.cluster === 'scratch' ? 'a temporary cluster' : `a cluster (${u.cluster}), replication ${u.replication}`
  return `${u.what} on ${where} of ${u.nodes} nodes, ${u.engine}${power}`
}

/** Adds what is missing, by chance; undefined when the chosen properties do not go together. */
function complete(part: Partial<Use>, random: SeededRandom): Use | undefined {
  let use = part
  for (const factor of FACTORS) {
    if (use[factor] !== undefined) continue
    const fitting = VALUES[factor].filter(value => !impossible({...use, [factor]: value}))
    if (fitting.length === 0) return undefined
    use = {...use, [factor]: fitting[random.below(fitting.length)]}
  }
  return impossible(use) ? undefined : (use as Use)
}

function pairsOf(use: Use): string[] {
  return FACTORS.flatMap((a, i) => FACTORS.slice(i + 1).map(b => JSON.stringify({[a]: use[a], [b]: use[b]})))
}

/** Every two values that stand together in some possible use. */
function possiblePairs(): string[] {
  const found = new Set<string>()
  const extend = (part: Partial<Use>, left: ReadonlyArray<keyof Use>): void => {
    if (impossible(part)) return
    const [factor, ...rest] = left
    if (factor) for (const value of VALUES[factor]) extend({...part, [factor]: value}, rest)
    else for (const pair of pairsOf(part as Use)) found.add(pair)
  }
  extend({}, FACTORS)
  return [...found]
}
