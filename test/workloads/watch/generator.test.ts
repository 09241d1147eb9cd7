import {describe, expect, it} from 'vitest'
import type {Call} from '../../../src/checks/evidence.ts'
import type {KeyChange, WatchClient, WatchEvent} from '../../../src/workloads/watch/client.ts'
import {watch} from '../../../src/workloads/watch/index.ts'
import {changesOf, deletionOf, isWrite, type WatchCall} from '../../../src/workloads/watch/keys.ts'
import {runWorkload} from '../calls/run-workload.ts'

const SPEED = 12

/** Every 13th write times out. It is applied at once, after the next write, or never. */
function store(bug?: string): () => WatchClient {
  const events: WatchEvent[] = []
  const leases = new Map<string, string[]>()
  let [revision, oldest, writes, grants] = [0, 1, 0, 0]
  let late: (() => unknown) | undefined
  const entries = (prefix: string, at = revision): KeyChange[] => {
    const latest = new Map(events.filter(one => one.revision <= at).map(({revision: _, ...one}) => [one.key, one]))
    return [...latest.values()].filter(({key, value}) => key.startsWith(prefix) && value !== null)
  }
  async function commit(changes: () => KeyChange[]): Promise<{revision: number}> {
    const apply = () => {
      const applied = changes()
      revision++
      events.push(...applied.map(change => ({...change, revision})))
      return {revision}
    }
    const turn = ++writes % 39
    const result = turn === 13 || turn === 26 ? undefined : apply()
    late?.()
    late = turn === 13 ? apply : undefined
    if (!result || turn === 0) throw new Error('timeout')
    return result
  }
  return () => ({
    async createMirror() {},
    async defragment() {},
    write({change, lease = ''}) {
      if (lease && !leases.has(lease)) return Promise.resolve({rejected: 'no such lease'})
      leases.get(lease)?.push(`${change.key} ${change.value}`)
      return commit(() => [change])
    },
    transact: ({changes}) => commit(() => changes.slice(bug === 'tears transactions' ? 1 : 0)),
    deleteRange: ({prefix}) => commit(() => entries(prefix).map(({key}) => deletionOf(key))),
    async grantLease() {
      const lease = `${++grants}`
      if (bug !== 'forgets leases') leases.set(lease, [])
      return {lease}
    },
    async revokeLease({lease}) {
      if (!leases.has(lease)) return {}
      return commit(() => {
        const leased = leases.get(lease) ?? []
        leases.delete(lease)
        return entries('').flatMap(({key, value}) => (leased.includes(`${key} ${value}`) ? deletionOf(key) : []))
      })
    },
    async watch({prefix, after, watcher}) {
      if (after + 1 < oldest) return {oldest}
      const isSilent = bug === 'goes silent' && watcher === 'watcher-n1'
      return {events: events.filter(one => one.revision > after && one.key.startsWith(prefix) && !isSilent)}
    },
    read: async ({prefix, at = revision}) =>
      at < oldest || at > revision ? {rejected: ''} : {revision: at, entries: entries(prefix, at)},
    async compact(request) {
      oldest = Math.max(oldest, request.revision)
    },
    close() {},
  })
}

/** Without a mix, its clock runs faster, so that a run has several subscriptions and compactions. */
const hurried: typeof watch = {
  ...watch,
  run(context) {
    const speed = context.mix ? 1 : SPEED
    return watch.run({...context, now: () => speed * context.now(), pause: ms => context.pause(Math.floor(ms / speed))})
  },
}
const methodsOf = (calls: Call[]) => new Set(calls.flatMap(call => (call.result === 'ok' && !call.final ? call.f : [])))
const optionsOf = (calls: Call[]) => new Set(calls.flatMap(call => Object.keys(call.request as object)))
const hasUsed = (names: readonly string[]) => (calls: Call[]) => {
  const used = [...methodsOf(calls), ...optionsOf(calls)]
  return names.every(name => used.includes(name))
}
const mixOf = (features: readonly string[] = []) => Object.fromEntries(features.map(name => [`watch.${name}`, 4]))
const usual = {until: hasWritten(30), failoverTimeoutMs: 2_000}
const mixed = {...usual, mix: mixOf(watch.features)}
const OPTIONS = ['readAt', 'asUser', 'lease', 'progress', 'isSlow']

function hasWritten(writes: number) {
  return (calls: Call[]) =>
    calls.filter(({f}) => f === 'write').length >= writes &&
    calls.some(({f, value}) => f === 'watch' && (value as {events?: unknown[]} | undefined)?.events?.length)
}

function withUsers(connect = store()) {
  return (): WatchClient => ({...connect(), async setAuthentication() {}, async setPermission() {}})
}

describe.each([
  ['without a mix', usual],
  ['with a mix', mixed],
])('%s', (_, options) => {
  it('passes a correct store', async () => {
    const {verdict} = await runWorkload(hurried, withUsers(), options)
    expect(verdict.result, verdict.because).toBe('pass')
  })

  it('passes a store that has only the required methods', async () => {
    const connect = store()
    const required = () => {
      const {write, watch, close} = connect()
      return {write, watch, close}
    }
    const {verdict, calls} = await runWorkload(hurried, required, options)
    expect(verdict.result, verdict.because).toBe('pass')
    expect(optionsOf(calls)).not.toContain('asUser')
  })

  it('fails a store that tears transactions', async () => {
    const connect = store('tears transactions')
    // A compaction could remove all signs of it.
    const {verdict} = await runWorkload(hurried, () => ({...connect(), compact: undefined}), options)
    expect(verdict.result).toBe('fail')
  })
})

describe('without a mix', () => {
  it('uses every method but those of users, follows the mirror, and writes a large record', async () => {
    const methods = Object.keys(store()()).filter(name => name !== 'close')
    const {calls} = await runWorkload(hurried, withUsers(), {...usual, until: hasUsed(methods)})
    expect(methodsOf(calls)).toEqual(new Set(methods))
    const ofMirror = calls.filter(({f, request}) => f === 'watch' && 'mirror' in (request as object))
    expect(new Set(ofMirror.map(call => call.final))).toEqual(new Set([undefined, true]))
    const sizes = (calls as WatchCall[]).flatMap(call => (isWrite(call) ? changesOf(call).map(({bytes}) => bytes) : []))
    expect(Math.max(...sizes)).toBeGreaterThan(64_000)
  })

  it('finds a forgotten lease in the final read', async () => {
    const options = {...usual, until: hasUsed(['grantLease'])}
    const {findings} = await runWorkload(hurried, store('forgets leases'), options)
    expect(findings().anomalies.map(({kind}) => kind)).toEqual(['lost'])
  })

  it.each([true, false])('a subscription goes silent, healed %s', async isHealed => {
    const options = {...usual, failoverTimeoutMs: 1, finalReadMs: 2_000, isHealed}
    const hasOverdue = hasUsed(['isOverdue'])
    const until = (calls: Call[]) => usual.until(calls) && (!isHealed || hasOverdue(calls))
    const {calls} = await runWorkload(hurried, store('goes silent'), {...options, until})
    const overdue = calls.filter(call => call.process === 'watcher-n1' && 'isOverdue' in (call.request as object))
    expect(new Set(overdue.map(call => call.final))).toEqual(new Set(isHealed ? [undefined, true] : []))
  })
})

describe('with a mix', () => {
  it('uses every feature, and turns authentication off at the end', async () => {
    const mix = {...mixed.mix, 'watch.defragment': 32, 'watch.revokeLease': 16}
    const until = hasUsed([...watch.updates, ...OPTIONS])
    const {calls} = await runWorkload(hurried, withUsers(), {...usual, mix, until})
    expect(calls.at(-1)).toMatchObject({f: 'setAuthentication', request: {isOn: false}})
  })

  it('leaves out the features that are not in the mix', async () => {
    const until = (calls: Call[]) => usual.until(calls) && hasUsed(['compact'])(calls)
    const {calls} = await runWorkload(hurried, withUsers(), {...mixed, until, mix: mixOf(['compact'])})
    expect(methodsOf(calls)).toEqual(new Set(['write', 'watch', 'compact']))
    expect(OPTIONS.filter(name => optionsOf(calls).has(name))).toEqual([])
  })
})
