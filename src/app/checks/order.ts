import {formatCount} from '../../base/units.ts'
import {type Judgement, notApplicable, pass} from '../../checks/verdict.ts'
import {type Account, isAcknowledged} from './account.ts'
import {type AppCheck, accountsOfStep} from './app-case.ts'
import {cause} from './causes.ts'
import {type Output, partitionName} from './evidence.ts'
import {serviceFails} from './failure.ts'
import {historiesOf, SHOWN_MAX} from './input-history.ts'

const expected = 'outputs of one key in one partition, in the order of their inputs'

/** Compares the first output of each input only: duplicates after a crash do not change that order. */
export const inOrderForEachKey: AppCheck = about => {
  const {seen, anyOrder} = about
  if (anyOrder) return notApplicable('any order is allowed')
  if (about.hadRejection) return notApplicable('later inputs may overtake one whose write failed for good')
  const accounts = accountsOfStep(about)
  const spread = spreadKeys(accounts.flatMap(a => a.outputs).filter(o => seen.outputTopics.includes(o.topic)))
  if (spread) return spread
  const firsts = accounts.flatMap(account =>
    seen.outputTopics.flatMap(topic => {
      const own = account.outputs.filter(o => o.topic === topic && o.key === account.input.key)
      return own.length > 0 ? [{account, output: own.reduce((a, b) => (b.offset < a.offset ? b : a))}] : []
    }),
  )
  if (firsts.length === 0) return notApplicable('no output has the key of its input')
  const newest = new Map<string, Account>()
  const late: Array<{account: Account; output: Output; behind: Account}> = []
  let pairs = 0
  for (const {account, output} of firsts.sort((a, b) => a.output.offset - b.output.offset)) {
    // Independent writers have no common order.
    const origin = seen.source === 'none' ? account.writes[0]?.instance : account.input.topic
    const stream = `${origin} ${output.topic} ${output.key}`
    const before = newest.get(stream)
    if (before) pairs++
    if (before && before.input.number > account.input.number) late.push({account, output, behind: before})
    else newest.set(stream, account)
  }
  if (late.length === 0) return pass({expected, seen: `${formatCount(firsts.length)} in order`, occasions: pairs})
  const [{account, output, behind}] = late
  const text = `follows the output of "${behind.input.text}", a later input with the same key (${output.key})`
  const lines = [
    {label: `${partitionName(output)}@${output.offset}`, text},
    ...historiesOf(
      late.map(l => l.account),
      seen,
    ),
  ]
  const [own, other] = [account, behind].map(a => a.writes.find(w => w.topic === output.topic))
  if (own && own.acks !== 0 && !isAcknowledged(own)) lines.push(cause('a failed write is retried after later writes'))
  else if (own && other && own.askedAtMs >= other.askedAtMs) lines.push(cause('the service sent them in this order'))
  return serviceFails('output-reordered', late.length, {
    expected,
    seen: `${formatCount(late.length)} of ${formatCount(firsts.length)} out of order`,
    lines,
  })
}

function spreadKeys(outputs: readonly Output[]): Judgement | undefined {
  const keys = new Map<string, {topic: string; key: string; partitions: Set<number>}>()
  for (const {topic, key, partition} of outputs) {
    // Several clients treat an empty key like none.
    if (!key) continue
    const entry = keys.get(`${topic} ${key}`) ?? {topic, key, partitions: new Set<number>()}
    keys.set(`${topic} ${key}`, entry)
    entry.partitions.add(partition)
  }
  const spread = [...keys.values()].filter(k => k.partitions.size > 1)
  if (spread.length === 0) return undefined
  return serviceFails('key-in-several-partitions', spread.length, {
    expected,
    seen: `${formatCount(spread.length)} of ${formatCount(keys.size)} keys in several partitions`,
    lines: [
      ...spread.slice(0, SHOWN_MAX).map(({topic, key, partitions}) => ({
        label: topic,
        text: `key "${key}" is in partitions ${[...partitions].sort((a, b) => a - b).join(', ')}`,
      })),
      cause('the producer does not partition by key, so consumers see the records of a key in any order'),
      {label: 'see', text: '--order any, if that is intended'},
    ],
  })
}
