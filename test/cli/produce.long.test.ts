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
      await until(async () => /\bn1\b.*killed/.test(one.stderr) || undefined, {what: 'the cause', withinMs: 30_000})
      one.child.kill('SIGINT')
    }
    expect(await Promise.all(all.map(async ({ended}) => (await ended).code))).toEqual([130, 130, 130, 130])
  })
})

describe('no line is lost or changed on its way in', {timeout: 60_000}, () => {
  const home = new Home()
  beforeAll(() => home.ok('cluster', 'up', '--new-ports'), 60_000)
  afterAll(() => home.remove(), 60_000)

  const create = (topic: string) => home.ok('topic', 'create', topic, '--partitions', '1')
  const read = async (topic: string, max: number): Promise<string[]> => {
    const {stdout} = await home.ok('consume', topic, '--from-beginning', '--max', `${max}`, '--timeout', '20s')
    return stdout.trimEnd().split('\n')
  }

  it('batches are as large as the topic takes them, whatever the number of lines', async () => {
    const line = 'x'.repeat(3_000)
    const {code, stdout} = await home.run(['produce', 'long', '--json'], {input: `${line}\n`.repeat(1_000)})
    expect([code, JSON.parse(stdout).records]).toEqual([0, 1_000])
  })

  it('a line that alone is too long is named, with the limit and how many were written before it', async () => {
    await create('short')
    const input = `a\nb\n${'x'.repeat(2_000_000)}\nc\n`
    const {code, stdout, stderr} = await home.run(['produce', 'short'], {input})
    expect([code, stdout]).toEqual([5, ''])
    expect(stderr).toMatch(/ 3 .*2,000,000 .*max\.message\.bytes.* 2\b/s)
    expect(await read('short', 2)).toEqual(['a', 'b'])
  })

  it('with acks=0 every line that is said to be sent is there', async () => {
    await create('told')
    const {code, stdout} = await home.run(['produce', 'told', '--acks', '0', '--json'], {input: 'a\nb\nc\n'})
    expect([code, JSON.parse(stdout).records]).toEqual([0, 3])
    expect(await read('told', 3)).toEqual(['a', 'b', 'c'])
  })
})
