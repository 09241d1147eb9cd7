import {join} from 'node:path'
import {afterAll, describe, expect, it} from 'vitest'
import {Home, projectRoot} from '../helpers/chronik.ts'
import {commandsOf} from '../helpers/cluster-commands.ts'

const home = new Home()
afterAll(() => home.remove(), 60_000)
const {rows, snapshot} = commandsOf(home)

describe('faults on single requests', {timeout: 180_000}, () => {
  it('a held request is listed, journalled, and delivered by heal', async () => {
    await rows('cluster up -n 1 --new-ports')
    await rows('request hold CreateTopics')
    const created = rows('topic create orders')
    const held = {state: 'in force', proof: expect.stringContaining('CreateTopics')}
    await expect.poll(async () => (await snapshot()).faults, {timeout: 60_000}).toMatchObject([held])
    await rows('heal')
    await created
    const kinds = (await rows('events')).map(({kind}) => kind)
    expect(kinds.filter(kind => ['fault', 'proven', 'healed'].includes(kind))).toEqual(['fault', 'proven', 'healed'])
  })

  it('a lab cannot pass on a fault that matched nothing', async () => {
    const lab = join(projectRoot, 'test/labs/user-labs/request-faults.ts')
    const {code, stdout} = await home.run(['verify', lab, '-n', '1', '--json'])
    expect(JSON.parse(stdout).steps).toMatchObject([{result: 'pass'}, {result: 'unknown'}])
    expect(code).toBe(3)
  })
})
