import type {VerdictLine} from '../../checks/verdict.ts'
import {type Account, isUndone, missingOn, readsOf, yieldOn} from './account.ts'
import {type AppEvidence, partitionName, timeIn, type Write} from './evidence.ts'

/** How many inputs a verdict lists. */
export const SHOWN_MAX = 3
/** A fault this soon after an input's last event may be why nothing followed. */
const NEAR_MS = 1_000

export function historiesOf(accounts: readonly Account[], seen: AppEvidence): VerdictLine[] {
  return accounts.slice(0, SHOWN_MAX).map(a => historyOfInput(a, seen))
}

/** The history of an input in one line: its reads, writes and commit, and the faults in between. */
function historyOfInput(account: Account, seen: AppEvidence): VerdictLine {
  const {input, outputs, expected, commit} = account
  const reads = readsOf(input, seen)
  const events = reads.slice(0, SHOWN_MAX).map(r => ({atMs: r.atMs, text: `read by instance ${r.instance}`}))
  if (seen.source === 'feed') events.push({atMs: input.sentAtMs, text: 'fed'})
  const writes = [...new Set(account.writes)]
  const namesTopics = writes.some(w => w.topic !== expected[0]?.topic)
  // Of a long series of retries, the first ones and the last one are enough.
  for (const write of writes.filter((_, n) => n < SHOWN_MAX || n === writes.length - 1))
    events.push({
      atMs: write.answeredAtMs ?? write.askedAtMs,
      text: `write ${namesTopics ? `to ${write.topic} ` : ''}${outcomeOf(write)}`,
    })
  if (commit) events.push({atMs: commit.askedAtMs, text: 'offset committed'})
  const involved = new Set([undefined, input.instance, ...[...reads, ...writes].map(one => one.instance)])
  const fromMs = reads[0]?.atMs ?? input.sentAtMs
  const untilMs = Math.max(...events.map(e => e.atMs), commit?.answeredAtMs ?? 0, fromMs) + NEAR_MS
  events.push(
    ...seen.faults
      .filter(f => !f.isEnd && f.atMs >= fromMs && f.atMs <= untilMs && involved.has(f.instance))
      .slice(0, SHOWN_MAX),
  )
  const words = events.sort((a, b) => a.atMs - b.atMs).map(e => `${e.text} at ${timeIn(e.atMs)}`)
  if (reads.length === 0 && seen.source === 'topics') words.unshift('never read')
  const topic = missingOn(account)
  if (topic !== undefined) words.push(`${yieldOn(topic, outputs).count > 0 ? 'partly ' : ''}missing from ${topic}`)
  const place = `${partitionName(input)}${input.offset === undefined ? '' : `@${input.offset}`}`
  return {label: seen.source === 'feed' ? 'input' : place, text: `"${input.text}"  ${words.join(', ')}`}
}

function outcomeOf(write: Write): string {
  if (write.error !== undefined) return `refused with ${write.error}`
  if (write.answeredAtMs === undefined) return write.acks === 0 ? 'sent with acks=0' : 'sent without a response'
  return `acknowledged${isUndone(write) ? ' in a transaction that was not committed' : ''}`
}
