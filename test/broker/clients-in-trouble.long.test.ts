import {describe, expect, it} from 'vitest'
import {outcome} from '../helpers/chronik.ts'
import {until} from '../helpers/nodes.ts'
import {home} from './clients-in-trouble.setup.ts'

describe('clients of a cluster in trouble', {timeout: 240_000}, () => {
  let marks = 0

  it('one node that is cut off is named by status, and stops no command: another one is asked', async () => {
    for (const node of ['1', '2']) {
      await home.ok('partition', node)
      // It may have led the metadata group: then the others need a moment to elect another leader.
      const {health, nodes} = await until(
        async () => {
          const status = JSON.parse((await home.ok('status', '--json')).stdout)
          return status.health === 'NO LEADER' ? undefined : status
        },
        {what: 'a leader among the others', withinMs: 10_000},
      )
      const cutOff = nodes.filter((n: {detail?: string}) => n.detail === 'cut off')
      expect([health, cutOff.map((n: {id: number}) => `${n.id}`)]).toEqual(['DEGRADED', [node]])
      const shown = (await home.run(['status'], {env: {COLUMNS: '80'}})).stdout
      expect(shown).toMatch(new RegExp(`DEGRADED[^]*^n${node} .*cut off`, 'm'))
      expect((await home.ok('topic', 'ls')).stdout).toContain('orders')
      expect((await home.ok('topic', 'describe', 'orders', '--json')).stdout.trim().split('\n')).toHaveLength(3)
      expect(JSON.parse((await home.run(['produce', 'orders', '--json'], {input: 'd\n'})).stdout).records).toBe(1)
      await home.ok('topic', 'create', `made-${node}`, '--partitions', '1')
      const {acked, missing} = JSON.parse((await home.ok('load', '--for', '5s', '--json')).stdout)
      expect([acked > 0, missing]).toEqual([true, 0])
      await home.ok('heal')
    }
  })

  it.each([
    'partition',
    'pause',
  ])('%s --leader: a load and a member of a group go on with the next leader', async verb => {
    const mark = `${verb}-${++marks}`
    await home.ok('mark', mark)
    const load = home.start(['load', '--json'])
    const totals = outcome(load)
    const told = (what: string, name: string, withinMs: number) =>
      until(
        async () => {
          const lines = (await home.ok('events', '--json', '--since', mark)).stdout.trim().split('\n')
          return lines.map(line => JSON.parse(line)).find(({kind, data}) => kind === 'load' && data[name] > 0)
        },
        {what, withinMs, everyMs: 200},
      )
    // This wait includes the start of the command, whose speed is not tested here.
    await told('the first writes', 'acked', 60_000)
    const member = home.start(['consume', 'load', '--group', mark])
    try {
      const partitions = new Set<string>()
      // `load-3f2a.PARTITION.NUMBER`
      member.stdout?.on('data', text => {
        for (const [, partition] of `${text}`.matchAll(/\.(\d)\.\d+$/gm)) partitions.add(partition)
      })
      const reads = () => until(async () => partitions.size === 3 || undefined, {what: 'records', withinMs: 25_000})
      await reads()
      await home.ok(verb, '--leader', '-t', 'load')
      await told('writes go on before the fault is healed', 'stoodMs', 10_000)
      partitions.clear()
      await reads()
    } finally {
      member.kill('SIGINT')
      load.kill('SIGINT')
    }
    expect(JSON.parse((await totals).stdout)).toMatchObject({missing: 0, whole: true})
  })
})
