// The steps of `chronik verify app`: faults of the brokers, the network and the service's own instances.
import {lab, APP_STEPS as STEPS} from 'chronik/lab'

const WITHIN = {withinMs: 60_000}
/** How many inputs a step without faults waits for. */
const QUIET = 200
/** A fault lasts until the service has processed this many inputs, or until a timeout. */
const MEANWHILE = 30
const BRIEFLY = {withinMs: 10_000}
/** Longer than a client's retry backoff, and shorter than its timeouts. */
const CUT_MS = 3_000
const REFUSED_MS = 2_000
/** Long enough for a service to use up a few retries of its own. */
const REJECTED_MS = 10_000
const SLOW_MS = 25
const ACKS_ALL = -1

export default lab(
  {
    name: 'app',
    withinMs: 3_600_000,
    proves: 'Under broker, network and process faults, the service produces the same results as without them.',
  },
  async ({app, check, cluster, step}) => {
    let hasRun = false
    const judged = (id: keyof typeof STEPS, fault: () => Promise<unknown>, whyNot?: string | false): Promise<void> =>
      step({id, title: STEPS[id]}, async () => {
        if (whyNot) return check.notApplicable(STEPS[id], whyNot)
        hasRun = true
        return app.judge(fault)
      })
    const meanwhile = (): Promise<boolean> => app.done(MEANWHILE, BRIEFLY)

    await app.start()
    const {written, outageMs, nemesis} = app
    const count = app.instances.length
    const topic = app.output ?? app.input
    const partitions = topic ? [0, 1, 2].map(n => `${topic}/${n}`) : written.slice(0, 3).map(w => w.partition)
    const writesNothing = written.length === 0 && 'the service writes to no topic'

    await judged('quiet', () => app.done(QUIET, WITHIN))

    await judged('broker', async () => {
      const node = cluster.snapshot().controllers ? cluster.brokers[0] : await cluster.leader()
      await node.kill()
      await meanwhile()
      await node.start()
      await cluster.until(node.caughtUp, WITHIN)
    })

    await judged(
      'leaders',
      async () => {
        for (const partition of partitions) {
          const node = await cluster.leader(partition)
          await node.kill()
          await meanwhile()
          await node.start()
          await cluster.until(node.caughtUp, WITHIN)
        }
      },
      partitions.length === 0 && writesNothing,
    )

    // Clients still reach the isolated leader. It loses what it acknowledges without its followers.
    await judged(
      'isolate',
      async () => {
        const weak = written.filter(w => w.acks !== ACKS_ALL)
        for (const {partition} of weak.length > 0 ? weak.slice(0, 3) : written.slice(0, 1)) {
          // A partition with fewer replicas may get no other leader.
          if ((await cluster.replicas(partition)).length < 3) continue
          const node = await cluster.leader(partition)
          // The delay keeps writes in flight when the leader is cut off.
          const slow = await app.slow({byMs: SLOW_MS})
          const isolated = await node.isolate()
          await slow.undo()
          await cluster.leader(partition, [node])
          await isolated.undo()
          await cluster.until(node.caughtUp, WITHIN)
          await meanwhile()
        }
      },
      writesNothing || cluster.cannot.links || (cluster.brokers.length < 3 && 'needs 3 brokers'),
    )

    await judged('rolling', async () => {
      for (const node of cluster.nodes) {
        await node.stop()
        await node.start()
        await cluster.until(node.caughtUp, WITHIN)
      }
    })

    await judged('all', async () => {
      await cluster.kill({role: 'all'})
      const endMs = Date.now() + (outageMs ?? 0)
      if (outageMs) await cluster.seen(() => Date.now() >= endMs, {withinMs: outageMs})
      await cluster.start({role: 'all'})
    })

    await judged('cut', () => app.cut({forMs: outageMs ?? CUT_MS}))

    await judged('refuse', () => app.refuseWrites({forMs: outageMs ?? REFUSED_MS}), writesNothing)

    const noResponses = written.every(w => w.acks === 0) && 'writes with acks=0 have no response'
    await judged('retry', () => app.loseResponse(), writesNothing || noResponses)

    await judged('slow', async () => {
      const slow = await app.slow({byMs: SLOW_MS})
      await meanwhile()
      await slow.undo()
    })

    await judged('crash', async () => {
      for (const commit of ['before', 'after'] as const) {
        const instance = app.active
        await app.kill(instance, {commit})
        await app.add(instance)
        await meanwhile()
      }
    })

    await judged('sleep', async () => {
      const paused = await app.pause(app.active)
      if (app.instances.length > 1) await meanwhile()
      await paused.undo()
    })

    await judged('scale', () => app.add(count + 1), count === 1 && 'the service runs as one instance')

    await judged('first', () => app.crashBeforeFirstCommit(), app.cannot.crashBeforeFirstCommit)

    await judged('reject', () => app.rejectWrites({forMs: outageMs ?? REJECTED_MS}), app.cannot.rejectWrites)

    if (nemesis) await judged('random', () => cluster.nemesis(nemesis))

    await judged('again', () => app.done(QUIET, WITHIN))

    if (hasRun && app.aggregates.length > 0)
      await step({id: 'final', title: STEPS.final}, () => app.compareFinalValues())
  },
)
