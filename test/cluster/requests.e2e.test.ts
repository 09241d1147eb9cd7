import {join} from 'node:path'
import {afterAll, describe, expect, it} from 'vitest'
import {Home, projectRoot} from '../helpers/chronik.ts'
import {until} from '../helpers/nodes.ts'

const home = new Home()
afterAll(() => home.remove(), 60_000)
const printed = async (line: string): Promise<string> => (await home.ok(...line.split(' '))).stdout

describe('faults on single requests', {timeout: 180_000}, () => {
  it('a held request is listed, journalled, and delivered by heal', async () => {
    await printed('cluster up -n 1')
    expect(await printed('request hold CreateTopics')).toContain('hold one CreateTopics request from a client to n1')
    const created = printed('topic create orders')
    await until(async () => (await printed('fault ls')).includes('in force: held the CreateTopics'), {
      what: 'the request is held',
      withinMs: 60_000,
    })
    expect(await printed('heal')).toContain('released, and the node responded')
    await created
    expect(await printed('events')).toMatch(/confirmed: held the CreateTopics[\s\S]*released/)
  })

  it('a lab cannot pass on a fault that matched nothing', async () => {
    const {stdout} = await home.run(['verify', join(projectRoot, 'test/labs/user-labs/request-faults.ts'), '-n', '1'])
    expect(stdout).toMatch(/^PASS +1 +matched.*\nUNKNOWN +2 +not matched .* 1 unknown$/m)
  })
})
