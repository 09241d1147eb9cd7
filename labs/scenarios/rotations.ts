// Power is lost while every write begins a new segment. On every disk and at any moment, a sealed segment must have a
// successor.
import {checkClients, expectCaughtUp, lab, startWithBackground} from 'chronik/lab'

const WITHIN = {withinMs: 20_000}
/** Different for each disk, so that their logs are at different steps when the power fails. */
const SLOW_MS = [50, 80, 130]
const ROUNDS = 4

export default lab(
  {
    name: 'rotations',
    proves: 'A segment is sealed only after the header of the next one is fsynced. Needs --power-loss.',
    // Space for a header and one batch, so that each write rolls the segment.
    cluster: {nodesMin: 3, settings: {'segment.bytes': 1_024}},
  },
  async t => {
    const {cluster, load, check} = t
    await startWithBackground(t, {acks: 'all', partitions: 2, producers: 6, rate: 300})
    await load.acknowledged(20, {...WITHIN, what: 'before any fault'})
    for (let round = 1; round <= ROUNDS; round++) {
      // During one sync of each rotation, the old segment is sealed and the new one has no batch yet.
      await Promise.all(cluster.nodes.map((n, i) => cluster.slowDisks({nodes: [n.id]}, SLOW_MS[i % SLOW_MS.length])))
      await load.acknowledged(4, {...WITHIN, what: 'with slow disks'})
      await cluster.kill({role: 'all'}, {losesAll: true})
      await cluster.disks()
      await cluster.start({role: 'all'})
      await expectCaughtUp({cluster})
      // A rejected log ends the scenario: with two of them, no write can commit.
      if ((await load.acknowledged(20, {...WITHIN, what: 'after the power loss'})) < 20) break
    }
    await check(
      'fault-happened',
      'records-valid',
      'log-without-holes',
      'hard-state-fits-log',
      'one-vote-per-term',
      'acknowledged-on-quorum',
      'writes-resume',
    )
    await checkClients(t)
  },
)
