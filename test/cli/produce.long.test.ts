import {afterAll, beforeAll, describe, expect, it} from 'vitest'
import {Home, outcome} from '../helpers/chronik.ts'
import {until} from '../helpers/nodes.ts'

describe('with the only broker killed', {timeout: 120_000}, () => {
  const home = new Home()

  beforeAll(() => home.ok('cluster', 'up', '--new-ports', '-n', '1'), 60_000)
  afterAll(() => home.remove(), 60_000)

  it('load and produce say why they wait, and Ctrl-C ends them long before their timeout', async () => {
    const start = (...words: string[]) => {
      const child = home.start([...words, '--timeout', '10m'])
      const seen = {child, ended: outcome(child), stderr: ''}
      child.stderr?.on('data', text => (seen.stderr += text))
      return seen
    }
    const early = [start('load'), start('produce', 'lines')]
    early[1].child.stdin?.write('1\n')
    for (const topic of ['load', 'lines'])
      await until(
        async () => (await home.run(['consume', topic, '--from-beginning', '--max', '1'])).code === 0 || undefined,
        {what: `a record in ${topic}`, withinMs: 60_000},
      )
    await home.ok('kill', '1')
    early[1].child.stdin?.end('2\n')
    const all = [...early, start('load'), start('produce', 'lines')]
    for (const one of all) {
      await until(async () => one.stderr.includes('n1 is killed') || undefined, {what: 'the cause', withinMs: 30_000})
      one.child.kill('SIGINT')
    }
    expect(await Promise.all(all.map(async ({ended}) => (await ended).code))).toEqual([130, 130, 130, 130])
  })
})
