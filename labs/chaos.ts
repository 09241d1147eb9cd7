// Random faults from the seed, one after another, under a steady load. The history must have no anomaly, and the
// cluster must recover soon after the last fault.
import {DISK_CHECKS, expectCaughtUp, HISTORY_CHECKS, lab} from 'chronik/lab'

const FAULTS = ['kill', 'stop', 'pause', 'restart', 'partition', 'link', 'clock', 'disk', 'crash-point'] as const
const FAULTS_DRAWN = 15
/** The time between two faults, as a share of the failover timeout: 2 s with the embedded broker. */
const PACE = 0.4
/** A single node holds no election, so it only needs the time to restart. */
const SINGLE_NODE_EVERY_MS = 4_000
/** With fewer faults that took effect, the run proves nothing. */
const APPLIED_MIN = 5

export default lab(
  {
    name: 'chaos',
    typicalMs: 40_000,
    continueOnFailure: true,
    withinMs: 600_000,
    claims: ['kill', 'raft-rules', 'replicas', 'recovery'],
    cluster: {testsDiskFaults: 'if-possible', tracesLogs: true},
    proves:
      'Random faults under load cause no lost, duplicated, reordered or phantom records, and the cluster recovers soon after the last one.',
  },
  async ({cluster, load, check, step, note, time, now, fitting, incident}) => {
    /**
     * After healing, how long it may take until every node has everything committed, and writes are acknowledged on
     * every partition.
     */
    const within = {withinMs: 2 * cluster.failoverTimeoutMs}
    await load.start({
      acks: cluster.acks,
      producers: 2,
      rate: 300,
      background: true,
      workloads: cluster.isTemporary ? 'all' : [],
    })
    await load.acknowledged(60, {...within, what: 'before any fault'})

    await step('random faults under load', async () => {
      const pacedMs = PACE * cluster.failoverTimeoutMs
      const everyMs = cluster.nodes.length > 1 ? pacedMs : Math.min(pacedMs, SINGLE_NODE_EVERY_MS)
      const drawn = fitting(FAULTS_DRAWN, everyMs)
      const {faults, healed} = await cluster.nemesis({faults: FAULTS, everyMs, forMs: drawn * everyMs})
      const applied = faults.filter(f => f.applied)
      const kinds = new Set(applied.map(f => f.fault))
      // A shortened run is partial anyway.
      if (drawn === FAULTS_DRAWN)
        check.that('enough faults took effect', applied.length >= APPLIED_MIN && kinds.size > 1 ? true : undefined, {
          expected: `${APPLIED_MIN} faults or more, of at least two kinds`,
          seen: `${applied.length} of ${faults.length}: ${faults.map(f => `${f.command.replace('chronik ', '')}${f.applied ? '' : ' (not seen)'}`).join(', ')}`,
        })
      const healedMs = now()
      const {acceptsWrites} = await incident([])
      if (acceptsWrites) await load.acknowledged(60, {...within, what: 'after healing'})
      await cluster.topics()
      await check('same-topics')
      note(
        `${applied.length} faults of ${kinds.size} kinds, recovered ${((now() - healedMs) / 1_000).toFixed(1)} s after healing`,
      )
      time('healedMs', now() - healed.atMs)
    })

    await step({title: 'all killed, all restarted', needsLeader: false}, async () => {
      await cluster.kill({role: 'all'})
      await cluster.disks()
      await check('fault-happened', ...DISK_CHECKS)
      await cluster.start({role: 'all'})
      await expectCaughtUp({cluster})
      await load.acknowledged(40, {...within, what: 'after the full restart'})
      await check(
        'hard-state-recovered',
        'entries-recovered',
        'leader-elected',
        'writes-resume',
        'one-leader-per-term',
        'term-monotonic',
        'commit-monotonic',
      )
    })

    await step({title: 'every acknowledged write', needsLeader: false, isFinalRead: true}, async () => {
      const history = await load.stop()
      await check(...HISTORY_CHECKS, ...history.backgroundChecks)
      check.workloads()
      note(history.summary)
    })
  },
)
