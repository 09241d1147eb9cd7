import {once} from 'node:events'
import net from 'node:net'
import {afterAll, describe, expect, it, onTestFinished} from 'vitest'
import {Home} from '../helpers/chronik.ts'

const home = new Home()
afterAll(() => home.remove())

async function up(...words: string[]): Promise<string[]> {
  return JSON.parse((await home.ok('cluster', 'up', '--json', ...words)).stdout).bootstrap
}

describe('the ports of a stored cluster', () => {
  it('stay while they are free; when one is taken, --new-ports moves the cluster with its records', async () => {
    const before = await up('--new-ports')
    await home.ok('topic', 'create', 'orders')
    await home.run(['produce', 'orders'], {input: 'kept\n'})
    await home.ok('cluster', 'down')
    expect(await up('--new-ports')).toEqual(before)
    await home.ok('cluster', 'down')

    const other = net.createServer(socket => socket.destroy()).listen(Number(before[1].split(':')[1]), '127.0.0.1')
    onTestFinished(() => void other.close())
    await once(other, 'listening')
    expect(await home.run(['cluster', 'up'])).toMatchObject({code: 4, stderr: expect.stringContaining('--new-ports')})
    expect(await up('--new-ports')).not.toContain(before[1])
    expect((await home.ok('consume', 'orders', '--from-beginning', '--max', '1')).stdout).toContain('kept')
  })
})
