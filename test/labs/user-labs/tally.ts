// A user's workload for the test store. Two variables stand for edits of this file after the run.
import {defineWorkload} from 'chronik/lab'

const LOG = {topic: 'tally', partition: 0}

export default defineWorkload({
  name: process.env.TALLY_NAME ?? 'tally',
  title: 'every acknowledged addition is counted',
  client: ([{host, port}]) => {
    const post = async (path: string, body: object, signal: AbortSignal) => {
      const response = await fetch(`http://${host}:${port}/${path}`, {
        method: 'POST',
        body: JSON.stringify(body),
        signal,
      })
      return (await response.json()) as {end: number}
    }
    return {
      create: (_: object, {signal}: {signal: AbortSignal}) => post('create', LOG, signal),
      add: (_: object, {signal}: {signal: AbortSignal}) => post('append', {...LOG, value: 'one'}, signal),
      count: async (_: object, {signal}: {signal: AbortSignal}) => (await post('read', {...LOG, from: 0}, signal)).end,
      close() {},
    }
  },
  async run({process, pause, signal}) {
    await process('adder').retry('create', {})
    for (; !signal.aborted; await pause(20)) await process('adder').call('add', {})
  },
  finalRead: ({process}) => process('reader').retry('count', {}),
  check(calls) {
    const added = calls.filter(call => call.f === 'add' && call.result === 'ok').length
    const read = calls.findLast(call => call.f === 'count')
    const seen = `${read?.value} after ${added} additions`
    if (read?.result !== 'ok') return {anomalies: [], seen, unknown: 'the tally was not read'}
    const isShort = read.value < added + Number(process.env.TALLY_MISSING ?? 0)
    return {anomalies: isShort ? [{kind: 'lost', text: seen, calls: [read]}] : [], seen}
  },
})
