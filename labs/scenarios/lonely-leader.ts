// Clients reach a leader, but other nodes do not. What it acknowledges alone is lost when it is back.
import {checkClients, expectCaughtUp, lab, startWithBackground} from 'chronik/lab'

const WITHIN = {withinMs: 20_000}

export default lab(
  {
    name: 'lonely-leader',
    proves: 'An isolated leader acknowledges no writes.',
    cluster: {nodesMin: 3, settings: {timing: 'calm'}},
  },
  async t => {
    const {cluster, load, check} = t
    await startWithBackground(t, {acks: 'all', partitions: 1, producers: 2, rate: 200})
    await load.acknowledged(20, {...WITHIN, what: 'before any fault'})
    const old = await cluster.leader(load.group())
    const cut = await old.isolate()
    await cluster.leader(load.group(), [old])
    await load.acknowledged(20, {...WITHIN, what: 'under the new leader'})
    await cut.undo()
    await expectCaughtUp({cluster}, {nodes: [old]})
    await checkClients(t)
    await check('fault-happened', 'writes-resume')
  },
)
