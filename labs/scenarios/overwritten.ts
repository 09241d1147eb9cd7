// Two of five nodes follow a leader that is cut off from the others. Their entries are overwritten later, on one of
// them first, and none may remain.
import {checkClients, expectCaughtUp, lab, startWithBackground} from 'chronik/lab'

const WITHIN = {withinMs: 20_000}

export default lab(
  {
    name: 'overwritten',
    proves: 'Entries that a new leader overwrites never reappear, nor do the entries after them.',
    cluster: {nodesMin: 5, nodes: 5, settings: {timing: 'calm'}},
  },
  async t => {
    const {cluster, load, check, note} = t
    await startWithBackground(t, {acks: '1', partitions: 1, producers: 4, replicas: 5, rate: 300})
    await load.acknowledged(20, {...WITHIN, what: 'before any fault'})
    const group = load.group()
    const old = await cluster.leader(group)
    const [beside] = (await cluster.replicas(group)).filter(n => n !== old)
    const rest = cluster.nodes.filter(n => n !== old && n !== beside)
    await cluster.partition([rest.map(n => n.id), [old.id, beside.id]])
    const next = await cluster.leader(group, [old, beside])
    await load.stopTopicClients()
    // They have entries that no other node has, and more of them than the new leader has written since.
    const tail = await cluster.until(s => {
      const [a, b, c] = [old, beside, next].map(n => s.of(n.id, group)?.lastIndex ?? 0)
      return c > 0 && Math.min(a, b) > c + 1 && Math.min(a, b)
    }, WITHIN)
    await beside.kill()
    await beside.disk()
    await cluster.heal()
    await cluster.until(s => {
      const [own, led] = [s.of(old.id, group), s.of(next.id, group)]
      return own && led && own.term === led.term && own.commit === led.commit && led.commit === led.lastIndex
    }, WITHIN)
    await cluster.kill({role: 'all'})
    await cluster.disks()
    await check('fault-happened', 'records-valid', 'log-without-holes', 'logs-match')
    await cluster.start({role: 'all'})
    await expectCaughtUp({cluster}, {nodes: [old]})
    await check('hard-state-recovered', 'entries-recovered')
    note(`entries up to ${tail} were only on n${old.id} and n${beside.id}`)
    await checkClients(t)
  },
)
