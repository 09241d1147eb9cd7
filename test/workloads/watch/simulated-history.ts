// Random calls to a correct store, without any real time. Some have an unknown outcome, and take effect late or never.
import {oneOf, type Random, shuffled} from '../../../src/base/random.ts'
import type {Call} from '../../../src/checks/evidence.ts'
import type {LostWrite} from '../../../src/checks/promise/lost-write.ts'
import type {KeyChange, WatchEvent} from '../../../src/workloads/watch/client.ts'
import {deletionOf, markerChange} from '../../../src/workloads/watch/keys.ts'

interface StoreKind {
  /** Each change has a revision of its own. */
  isConsecutive: boolean
  /** It sometimes loses its last writes. */
  isLossy: boolean
}

interface Entry {
  sentAtMs: number
  revision: number
  events: Array<WatchEvent & {lease?: string}>
  granted?: string
  revoked?: string
}

const KEYS = ['x.1', 'x.2', 'x.3', 'y.1', 'y.2', 'y.3'].map(name => `b.${name}`)
const PREFIXES = ['b.', 'b.x.', 'b.y.']

/** `lossPeriods` permits only the loss of what was written since the first write that is really gone. */
export function simulate(random: Random, {isConsecutive, isLossy}: StoreKind) {
  const calls: Call[] = []
  const log: Entry[] = []
  const losses: Array<{sinceMs: number; atMs: number}> = []
  const late: Array<() => unknown> = []
  const leases: string[] = []
  const watchers = new Map<string, {prefix: string; after: number}>()
  let [nowMs, values, oldest, isFinal] = [0, 0, 1, false]
  const newest = () => log.at(-1)?.revision ?? 0
  const events = () => log.flatMap(entry => entry.events)
  const stateAt = (at: number) =>
    [...new Map(events().flatMap(one => (one.revision <= at ? [[one.key, one]] : []))).values()].filter(
      one => one.value !== null,
    )
  const hasLease = (lease: string) => log.some(one => one.granted === lease) && !log.some(one => one.revoked === lease)
  const put = (key = oneOf(random, KEYS)): KeyChange => ({key, value: `v${++values}`, bytes: 9})
  const pastRevision = () => oneOf(random, log.slice(-8))?.revision ?? 0

  function append(sentAtMs: number, changes: KeyChange[], {lease, ...rest}: Partial<Entry> & {lease?: string} = {}) {
    const exists = (key: string) => stateAt(newest()).some(one => one.key === key)
    const made = changes
      .filter(({key, value}) => value !== null || exists(key))
      .map((change, n) => ({...change, lease, revision: newest() + 1 + (isConsecutive ? n : 0)}))
    log.push({sentAtMs, events: made, revision: made.at(-1)?.revision ?? newest(), ...rest})
    return {revision: newest()}
  }

  /** `apply` returns undefined to refuse it. */
  function call(f: string, request: object, apply: (sentAtMs: number) => object | undefined) {
    nowMs += 10
    const invokedAtMs = nowMs
    const fate = isFinal || f === 'watch' || f === 'read' ? -1 : random.below(20)
    if (fate === 0) late.push(() => apply(invokedAtMs))
    const value = fate === 0 || fate === 1 ? undefined : apply(invokedAtMs)
    const outcome = fate >= 0 && fate <= 2 ? {result: 'info'} : value ? {result: 'ok', value} : {result: 'fail'}
    const times = {invokedAtMs, endedAtMs: invokedAtMs + 1, final: isFinal || undefined}
    const about = {workload: 'watch', process: 'p', number: calls.length + 1, node: 1 + random.below(3)}
    calls.push({...about, f, request: {bucket: 'b', ...request}, ...outcome, ...times} as Call)
    return outcome.value
  }

  const write = (change: KeyChange, lease?: string) =>
    call('write', {change, lease}, ms => (lease && !hasLease(lease) ? undefined : append(ms, [change], {lease})))
  const deletions = (has: (one: Entry['events'][0]) => boolean) =>
    stateAt(newest()).flatMap(one => (has(one) ? deletionOf(one.key) : []))
  const revoke = (lease: string) =>
    call('revokeLease', {lease}, ms =>
      hasLease(lease)
        ? append(
            ms,
            deletions(one => one.lease === lease),
            {revoked: lease},
          )
        : {},
    )

  function read(prefix: string, revision: number) {
    const entries = stateAt(revision).flatMap(({key, value, bytes}) =>
      key.startsWith(prefix) ? {key, value, bytes} : [],
    )
    call('read', {prefix}, () => (revision < oldest ? undefined : {revision, entries}))
  }

  function watch(watcher: string, {prefix, after}: {prefix: string; after: number}) {
    const due = events().filter(({key, revision}) => revision > after && key.startsWith(prefix))
    const isCompacted = after + 1 < oldest
    call('watch', {watcher, prefix, after}, () => (isCompacted ? {oldest} : {events: due}))
    watchers.set(watcher, {prefix, after: isCompacted ? oldest - 1 : (due.at(-1)?.revision ?? after)})
  }

  const actions = [
    () => write(put()),
    () => write(put()),
    () => write(deletionOf(oneOf(random, KEYS))),
    () => leases.length > 0 && write(put(), oneOf(random, leases.slice(-2))),
    () => leases.length > 0 && random.below(2) === 0 && revoke(oneOf(random, leases.slice(-2))),
    () => {
      const lease = `${calls.length}`
      if (random.below(3) === 0 && call('grantLease', {}, ms => append(ms, [], {granted: lease}) && {lease}))
        leases.push(lease)
    },
    () => {
      const keys = shuffled(random, KEYS).slice(0, 3)
      const changes = keys.map(key => (random.below(3) === 0 ? deletionOf(key) : put(key)))
      call('transact', {changes}, ms => append(ms, changes))
    },
    () => {
      const prefix = oneOf(random, PREFIXES)
      call('deleteRange', {prefix}, ms =>
        append(
          ms,
          deletions(({key}) => key.startsWith(prefix)),
        ),
      )
    },
    () => read(oneOf(random, PREFIXES), newest()),
    () => read(oneOf(random, PREFIXES), pastRevision()),
    () => {
      const name = `w${random.below(4)}`
      watch(name, watchers.get(name) ?? {prefix: oneOf(random, PREFIXES), after: pastRevision()})
    },
    () => {
      const revision = oneOf(random, log.slice(-3))?.events[0]?.revision
      if (!revision) return
      call('compact', {revision}, () => {
        oldest = Math.max(oldest, revision)
        return {}
      })
    },
    () => late.shift()?.(),
    () => {
      const lost = isLossy && random.below(3) === 0 ? log.splice(-1 - random.below(6)) : []
      if (lost.length > 0) losses.push({sinceMs: Math.min(...lost.map(one => one.sentAtMs)), atMs: nowMs + 5})
      oldest = Math.min(oldest, newest() + 1)
    },
  ]
  while (calls.length < 60) oneOf(random, actions)()
  isFinal = true
  for (const lease of leases) revoke(lease)
  write(markerChange('b'))
  watch('replay', {prefix: 'b.', after: 0})
  watch('replay', watchers.get('replay') as {prefix: string; after: number})
  read('b.', newest())

  const lossPeriods = ({write, missedBy, lastSeenBy}: LostWrite) =>
    losses
      .filter(({sinceMs, atMs}) => sinceMs <= write.endedAtMs && atMs < missedBy.endedAtMs)
      .filter(({atMs}) => Math.max(write.endedAtMs, lastSeenBy?.invokedAtMs ?? 0) < atMs)
      .map(({atMs}) => ({fromMs: atMs, toMs: atMs}))
  return {calls, lossPeriods}
}
