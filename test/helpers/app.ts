import {accountsOf} from '../../src/app/checks/account.ts'
import type {AppCase} from '../../src/app/checks/app-case.ts'
import {appChecks} from '../../src/app/checks/checks.ts'
import {type AppEvidence, emptyAppEvidence, type Input, type Output, type Write} from '../../src/app/checks/evidence.ts'
import {WRITER_CHECKS} from '../../src/app/checks/writer-checks.ts'
import type {Judgement} from '../../src/checks/verdict.ts'

/** Evidence for a service that writes one invoice per order, before anything has happened. */
export function relayEvidence(): AppEvidence {
  const seen = emptyAppEvidence({source: 'topics', inputTopics: ['orders'], outputTopics: ['invoices'], beganAtMs: 0})
  seen.baseline = {yields: [[{topic: 'invoices', count: 1, distinct: 1}]], aggregates: [], commitLagMs: 6}
  seen.lives.push({instance: 1, beganAtMs: 0})
  return seen
}

const timeOf = (number: number): number => 100 + 10 * number

export function anInput(number: number, more: Partial<Input> = {}): Input {
  const place = {topic: 'orders', partition: 1, offset: 50 + number}
  return {
    number,
    kind: 0,
    text: `order ${number}`,
    key: 'a',
    ...place,
    timestamp: 0,
    sentAtMs: timeOf(number),
    result: 'ok',
    ...more,
  }
}

export function aWrite(number: number, more: Partial<Write> = {}): Write {
  const times = {askedAtMs: timeOf(number) + 2, answeredAtMs: timeOf(number) + 4}
  return {
    instance: 1,
    numbers: [number],
    topic: 'invoices',
    partition: 0,
    acks: -1,
    idempotent: true,
    ...times,
    ...more,
  }
}

export function anOutput(number: number, more: Partial<Output> = {}): Output {
  return {
    number,
    topic: 'invoices',
    key: 'a',
    digest: 0,
    partition: 0,
    offset: number,
    atMs: timeOf(number) + 5,
    ...more,
  }
}

/** Four inputs of each kind, 10 ms apart: read, written to the topics of their kind, and committed. */
export function faultFree(kinds: string[][] = [['invoices']]): AppEvidence {
  const seen = relayEvidence()
  for (let number = 0; number < 4 * kinds.length; number++) {
    const [atMs, kind] = [timeOf(number), number % kinds.length]
    const place = {instance: 1, topic: 'orders', partition: 1}
    seen.inputs.push(anInput(number, {kind}))
    seen.reads.push({...place, from: 50 + number, to: 51 + number, atMs: atMs + 1})
    for (const [digest, topic] of kinds[kind].entries()) {
      seen.writes.push(aWrite(number, {topic}))
      seen.outputs.push(anOutput(number, {topic, digest}))
    }
    seen.commits.push({...place, group: 'g', offset: 51 + number, askedAtMs: atMs + 6, answeredAtMs: atMs + 7})
  }
  return seen
}

/** The judgement of every check, by the name of its function. */
export function judged(seen: AppEvidence, more: Partial<AppCase> = {}): Record<string, Judgement> {
  const about = {seen, accounts: accountsOf(seen), first: 0, fromMs: 0, duplicatesAllowed: false, ...more}
  const checks = seen.source === 'none' ? WRITER_CHECKS : appChecks(seen)
  return Object.fromEntries(checks.map(({check}) => [check.name, check(about)]))
}

/** The result of every check that did not pass, by that name. */
export function notPassed(seen: AppEvidence, more?: Partial<AppCase>): Record<string, Judgement['result']> {
  const all = Object.entries(judged(seen, more))
  return Object.fromEntries(all.flatMap(([name, {result}]) => (result === 'pass' ? [] : [[name, result]])))
}

export function causeIn({lines}: Judgement): string | undefined {
  return lines.find(line => line.label === 'cause')?.text
}
