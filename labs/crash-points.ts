// Crashes a broker or a command at each of its file operations, and one with chronik's WAL also at its named points.
import {lab} from 'chronik/lab'
import {crashAtNamedPoints, NAMED_POINT_SETTINGS} from './parts/named-points.ts'

export default lab(
  {
    name: 'crash-points',
    typicalMs: 240_000,
    withinMs: 900_000,
    proves:
      'A program that crashes or meets an I/O error at any file operation recovers, and loses no acknowledged write.',
    cluster: {settings: NAMED_POINT_SETTINGS},
    needs: ['acks-all', 'power-loss'],
    damages: true,
  },
  async t => {
    const {cluster, crashStates, step} = t
    if (!crashStates.command) {
      if (cluster.has('crash-points') && cluster.has('wal-format') && cluster.has('failover'))
        await crashAtNamedPoints(t)
      // `crashStates` has clusters of its own, which need the CPUs.
      await cluster.act({do: 'kill', who: {role: 'all'}, timeoutMs: 0})
    }
    let isTraced = false
    await step({id: 'trace', title: 'file operations traced'}, async () => {
      isTraced = await crashStates.trace()
    })
    if (isTraced) await step({id: 'crash-states', title: 'a crash at each of them'}, () => crashStates.check())
  },
)
