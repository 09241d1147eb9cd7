// All nodes are killed, and every log ends with an incomplete write. That write was never acknowledged, so the cluster
// must recover.
import {checkClients, expectCaughtUp, lab, startWithBackground} from 'chronik/lab'

const WITHIN = {withinMs: 10_000}

export default lab(
  {name: 'torn-ends', proves: 'A node truncates a torn write and continues.', cluster: {nodesMin: 3}, damages: true},
  async t => {
    const {cluster, load, check, note} = t
    await startWithBackground(t, {acks: 'all', partitions: 1, rate: 100})
    await load.acknowledged(10, {...WITHIN, what: 'before any fault'})
    await cluster.kill({role: 'all'})
    let torn = 0
    for (const {files} of cluster.nodes)
      for (const group of new Set(files.records().map(r => r.group))) if (await files.tear(group, 100)) torn++
    await cluster.disks()
    await cluster.start({role: 'all'})
    await expectCaughtUp({cluster})
    await load.acknowledged(10, {...WITHIN, what: 'after the full restart'})
    await check('fault-happened', 'leader-elected', 'hard-state-recovered', 'entries-recovered', 'writes-resume')
    note(`${torn} logs torn`)
    await checkClients(t)
  },
)
