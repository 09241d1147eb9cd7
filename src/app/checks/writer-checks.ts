// Checks for a service without inputs. Each distinct record that it tried to write counts as an input.

import {endOfLimit} from '../../base/cpu-waits.ts'
import {formatCount} from '../../base/units.ts'
import {pass, unknown} from '../../checks/verdict.ts'
import {type Account, isAcknowledged, isRecurring} from './account.ts'
import {type AppCase, type AppCheck, type AppChecks, accountsOfStep} from './app-case.ts'
import {cause, causesOf, whyMissing, whyRepeated} from './causes.ts'
import {ALL_ENDED, allEnded, staysUp} from './checks.ts'
import type {AppEvidence} from './evidence.ts'
import {serviceFails} from './failure.ts'
import {historiesOf, SHOWN_MAX} from './input-history.ts'
import {inOrderForEachKey} from './order.ts'

/** An instance that dies this soon after a write may have had no time to retry it. */
const TIME_TO_RETRY_MS = 5_000

const everyRecordArrives: AppCheck = about => {
  const {seen, unsent = []} = about
  const accounts = sentByThen(about)
  const expected = 'every record that the service sends arrives'
  const missing = accounts.filter(a => a.outputs.length === 0 && !diedWithIt(a, seen))
  const sent = `${formatCount(accounts.length)} sent`
  if (missing.length > 0) {
    const lines = [...historiesOf(missing, seen), ...causesOf(missing, seen, whyMissing)]
    return serviceFails('output-missing', missing.length, {
      expected,
      seen: `${formatCount(missing.length)} of ${sent} missing`,
      lines,
    })
  }
  if (unsent.length > 0) {
    const lines = unsent.slice(0, SHOWN_MAX).map(value => ({label: '--sent', text: `"${value}" is in no output topic`}))
    const isOnWire = seen.inputs.some(input => input.text === unsent[0])
    if (!isOnWire) lines.push(cause('the service gave up on the record before it reached a broker'))
    return serviceFails('output-missing', unsent.length, {
      expected,
      seen: `${formatCount(unsent.length)} missing`,
      lines,
    })
  }
  if (mostlyRecurs(about)) {
    const because = 'a lost record cannot be told from the next equal one. Give each a unique field, or use --feed'
    return unknown({reason: 'undecided', expected, seen: 'the same records again and again', because})
  }
  if (accounts.length === 0)
    return unknown({reason: 'not exercised', expected, seen: 'no record', because: 'the service wrote nothing'})
  return pass({expected, seen: sent, occasions: arrived(accounts)})
}

function arrived(accounts: readonly Account[]): number {
  return accounts.filter(a => a.outputs.length > 0).length
}

function mostlyRecurs({accounts, fromMs, seen}: AppCase): boolean {
  const arrivals = (some: readonly Account[]): number =>
    some.flatMap(a => a.outputs).filter(o => o.atMs >= fromMs).length
  return arrivals(accounts.filter(a => isRecurring(a, seen))) > arrivals(accounts) / 2
}

function sentByThen(about: AppCase): Account[] {
  return accountsOfStep(about).filter(a => a.input.sentAtMs <= (about.untilMs ?? Number.POSITIVE_INFINITY))
}

/** The record was never acknowledged, and its instance ended before it could retry. */
export function diedWithIt({writes}: Account, seen: AppEvidence): boolean {
  const last = writes.at(-1)
  if (!last || writes.some(isAcknowledged)) return false
  const incarnation = seen.lives.findLast(l => l.instance === last.instance && l.beganAtMs <= last.askedAtMs)
  return (incarnation?.endedAtMs ?? Infinity) < endOfLimit(seen.cpuWaits ?? [], last.askedAtMs, TIME_TO_RETRY_MS)
}

/** A service that writes the same record twice on purpose gets two acknowledgements. */
const noRecordArrivesTwice: AppCheck = about => {
  const {seen, duplicatesAllowed} = about
  const accounts = sentByThen(about)
  const expected = 'each record as often as its write was acknowledged'
  const twice = accounts.filter(({outputs, writes}) => {
    const acknowledged = writes.filter(w => w.acks === 0 || (w.error === undefined && w.answeredAtMs !== undefined))
    return outputs.length > Math.max(1, acknowledged.length)
  })
  const words = `${formatCount(twice.length)} of ${formatCount(accounts.length)} duplicated`
  if (twice.length === 0 || duplicatesAllowed)
    return pass({
      expected,
      seen: twice.length === 0 ? 'no duplicate' : words,
      occasions: duplicatesAllowed ? 0 : arrived(accounts),
    })
  return serviceFails('output-duplicated', twice.length, {
    expected,
    seen: words,
    lines: [...historiesOf(twice, seen), ...causesOf(twice, seen, whyRepeated)],
  })
}

const writesGoOn: AppCheck = ({seen, stoodMs}) => {
  const expected = 'the service resumes writing'
  if (stoodMs === undefined) return pass({expected, seen: 'it does', occasions: 1})
  if (allEnded(seen))
    return serviceFails('instance-exit', undefined, {expected, seen: 'no instance runs', lines: [cause(ALL_ENDED)]})
  return serviceFails('service-stalled', undefined, {
    expected,
    seen: `nothing arrived for ${Math.round(stoodMs / 1_000)} s`,
  })
}

export const WRITER_CHECKS: AppChecks = [
  {title: 'no instance ends by itself', check: staysUp},
  {title: 'every record arrives', check: everyRecordArrives},
  {title: 'no record arrives twice', check: noRecordArrivesTwice},
  {title: 'records in order for each key', check: inOrderForEachKey},
  {title: 'the program goes on', check: writesGoOn},
]
