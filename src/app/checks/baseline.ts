import {count} from '../../base/plural.ts'
import {type Account, accountsOf, readsOf, yieldOn} from './account.ts'
import {type AppEvidence, type Baseline, DONE_ROWS, type Yield} from './evidence.ts'
import {isReadBack, READ_BACK_MAX} from './topics.ts'

export interface BaselineRun {
  seen: AppEvidence
  /** The number of input templates. */
  kinds: number
  /** Named outputs that have records, and none that is tracked by id. */
  aggregates: string[]
  /** Topics that the service wrote to, and that the user did not name. */
  discovered: string[]
}

/** Learns what each kind of input produces from a run without faults, or returns why that is not possible. */
export function learnBaseline({seen, kinds, aggregates, discovered}: BaselineRun): Baseline | string {
  const accounts = accountsOf(seen)
  const byKind = Array.from({length: kinds}, (): Account[] => [])
  for (const account of accounts) byKind[account.input.kind].push(account)
  const refused = seen.inputs.find(input => byKind[input.kind].length === 0)
  if (refused) return `no input like "${refused.text}" was acknowledged`

  const yields = byKind.map((): Yield[] => [])
  const irregular: string[] = []
  for (const topic of [...seen.outputTopics, ...discovered]) {
    const found = byKind.map(own => commonYield(topic, own, seen))
    const problem = found.find(one => typeof one === 'string')
    if (problem !== undefined && seen.outputTopics.includes(topic)) return problem
    if (problem !== undefined) irregular.push(topic)
    else for (const [kind, one] of found.entries()) if (typeof one !== 'string' && one.count > 0) yields[kind].push(one)
  }
  const lags = accounts.flatMap(({commit, input}) => (commit ? [commit.askedAtMs - input.sentAtMs] : []))
  const commitLagMs = lags.length > 0 ? lags.reduce((a, b) => Math.max(a, b)) : undefined
  const baseline = {yields, aggregates, irregular, commitLagMs, commitsAll: lags.length === accounts.length}
  return whyEmpty(baseline, seen, discovered) ?? baseline
}

function commonYield(topic: string, accounts: readonly Account[], seen: AppEvidence): Yield | string {
  const all = accounts.map(a => ({...a, ...yieldOn(topic, a.outputs)})).sort((a, b) => a.count - b.count)
  const [least] = all
  // A rebalance at start-up may deliver some inputs twice.
  const other = all.find(a => a.count > least.count && (least.count === 0 || readsOf(a.input, seen).length < 2))
  const distinct = Math.min(...all.map(a => a.distinct))
  if (least.count > 0 && isReadBack(topic, seen)) {
    // The number of retries may depend on time.
    const varies = other !== undefined || least.count >= READ_BACK_MAX
    return {topic, count: varies ? 1 : least.count, distinct: varies ? 1 : distinct, isReadBack: true}
  }
  if (other)
    return `the baseline is not repeatable: without faults, "${least.input.text}" produced ${yieldWords(least)} and "${other.input.text}" produced ${other.count}. If outputs depend on earlier inputs, use --aggregate, or --key {id} for unique keys`
  const readers = (a: Account): number => new Set(readsOf(a.input, seen).map(r => r.instance)).size
  if (least.count > least.distinct && all.every(a => readers(a) > 1))
    return 'every instance processes every input, so they do not share a consumer group. Use --instances 1'
  return {topic, count: least.count, distinct}
}

function whyEmpty(baseline: Baseline, {inputs, outputTopics}: AppEvidence, discovered: string[]): string | undefined {
  const judged = judgedTopics(baseline)
  const produced = `without faults, ${count(inputs.length, 'input')} like "${inputs[0].text}" produced`
  if (outputTopics.length === 0)
    return judged.size > 0 || baseline.commitLagMs !== undefined ? undefined : `${produced} no output and no commit`
  if (outputTopics.includes(DONE_ROWS) && !judged.has(DONE_ROWS))
    return `${produced} no row of --done that contains an input's id. For rows that hold totals, add --reset`
  if (outputTopics.some(topic => judged.has(topic))) return undefined
  const elsewhere = discovered.length > 0 ? `, but the service wrote to ${discovered.join(', ')}` : ''
  return `${produced} nothing on ${outputTopics.join(', ')}${elsewhere}. Use --value to send inputs that it accepts`
}

export function judgedTopics({aggregates, yields}: Baseline): Set<string> {
  return new Set([...yields.flat().map(y => y.topic), ...aggregates])
}

/** `values 1, 2 -> 1 record on invoices; value 3 -> nothing`. `topics` has the input topic of each kind. */
export function describeBaseline({aggregates, yields}: Baseline, topics: readonly string[]): string {
  const totals = aggregates.map(topic => `${topic} is compared by its final values`)
  if (yields.every(own => own.length === 0)) return totals.join('; ') || 'inputs are read and committed'
  const parts = [...new Set(topics)].flatMap(topic => {
    const results = yields.filter((_, kind) => topics[kind] === topic).map(own => own.map(yieldWords).join(' and '))
    return [...new Set(results)].map(result => {
      const lines = results.flatMap((other, n) => (other === result ? [n + 1] : []))
      const listed = `${lines.slice(0, LISTED_MAX).join(', ')}${lines.length > LISTED_MAX ? ', …' : ''}`
      const which = lines.length === results.length ? 'each input' : `value${lines.length > 1 ? 's' : ''} ${listed}`
      return `${which}${topic && ` of ${topic}`} -> ${result || 'nothing'}`
    })
  })
  return [...parts, ...totals].join('; ')
}

const LISTED_MAX = 6

function yieldWords({topic, count: n, distinct, isReadBack}: Yield): string {
  if (isReadBack) return `at least ${count(n, 'record')} on ${topic} (read back)`
  const same = n > 1 && distinct === 1 ? 'identical ' : ''
  return topic === DONE_ROWS ? `${count(n, `${same}row`)} of --done` : `${count(n, `${same}record`)} on ${topic}`
}
