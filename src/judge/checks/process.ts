import type {Check} from '../check.ts'
import {fail, pass, unknown} from '../verdict.ts'
import {count, nodeWords, some} from '../words.ts'
import {distinct} from './disk.ts'

export const faultLanded: Check = {
  id: 'P0',
  title: 'the injected faults took effect',
  needs: ['faults'],
  judge: ({faults}) => {
    const expected = 'every injected fault is confirmed'
    const missed = faults.filter(f => !f.landed)
    const cites = faults.flatMap(f =>
      f.event === undefined ? [] : [{kind: 'event' as const, event: f.event, note: f.what}],
    )
    if (missed.length > 0)
      return unknown({
        expected,
        seen: some(missed.map(f => `${f.what} ${nodeWords(f.nodes)}: ${f.why ?? 'not seen'}`)),
        because: 'a fault that did not take effect tests nothing',
        nodes: distinct(missed.flatMap(f => f.nodes)),
        cites,
      })
    return pass({
      expected,
      seen: faults.map(f => `${f.what} ${nodeWords(f.nodes)}`).join(', '),
      nodes: distinct(faults.flatMap(f => f.nodes)),
      cites,
    })
  },
}

export const nobodyDiedAlone: Check = {
  id: 'P5',
  title: 'no node exits unexpectedly',
  needs: ['exits'],
  judge: ({exits}) => {
    const expected = 'every process exit was requested'
    const alone = exits.filter(e => !e.asked)
    if (alone.length === 0) return pass({expected, seen: `${count(exits.length, 'exit')}, all requested`})
    if (alone.every(e => e.silent || e.portTaken))
      return unknown({
        expected,
        seen: some(alone.map(e => `n${e.node} ${e.how}`)),
        because: alone.some(e => e.portTaken)
          ? "another process is using one of the node's ports"
          : 'a node stopped responding, and chronik cannot see whether its process exited',
        nodes: distinct(alone.map(e => e.node)),
      })
    return fail({
      expected,
      seen: some(alone.map(e => `n${e.node} ${e.how}`)),
      because: 'a process exited unexpectedly',
      nodes: distinct(alone.map(e => e.node)),
      lines: alone.slice(0, 3).map(e => ({label: 'node', text: `n${e.node} ${e.how}`})),
      cites: alone.flatMap(e => (e.event === undefined ? [] : [{kind: 'event' as const, event: e.event}])),
    })
  },
}
