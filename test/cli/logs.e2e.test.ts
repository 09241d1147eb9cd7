import {readFileSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {afterEach, beforeEach, expect, it} from 'vitest'
import {Home} from '../helpers/chronik.ts'

const PROGRAM = `
import {writeSync} from 'node:fs'
import net from 'node:net'
process.on('SIGUSR1', () => writeSync(1, 'signalled\\r\\n'))
process.on('SIGUSR2', () => {
  writeSync(1, 'more than a pipe holds\\n'.repeat(50_000))
  writeSync(2, 'panic without a line end')
  process.exit(2)
})
writeSync(1, 'pid ' + process.pid + '\\n')
net.createServer(socket => socket.on('error', () => {}).resume()).listen(Number(process.argv[2]), '127.0.0.1')
`
const ENGINE = `
import {defineEngine} from 'chronik/engine'
export default defineEngine({
  command: ({listen}) => [process.execPath, './node.mjs', listen.client.port],
  durability: {acknowledged: 'fsynced'},
  workloads: {kv: () => ({get: async () => null, put: async () => undefined, close() {}})},
})
`

let home: Home
beforeEach(() => {
  home = new Home()
})
afterEach(() => home.remove())

async function logs(...flags: string[]): Promise<Array<{node?: number; text?: string; mark?: string}>> {
  const {stdout} = await home.ok('logs', '--json', ...flags)
  return stdout.split('\n').flatMap(line => (line ? JSON.parse(line) : []))
}

it('merges the output of a program that prints no times, which never waits for the supervisor', async () => {
  writeFileSync(join(home.dir, 'node.mjs'), PROGRAM)
  writeFileSync(join(home.dir, 'engine.ts'), ENGINE)
  await home.ok('cluster', 'up', '--new-ports', '--nodes', '2', '--engine', './engine.ts')
  const file = (name: string): string => readFileSync(join(home.clusters, 'default', name), 'utf8')
  const [pid1, pid2] = ['node1.log', 'node2.log'].map(name => Number(/^pid (\d+)$/m.exec(file(name))?.[1]))

  await home.ok('mark', 'first')
  process.kill(pid2, 'SIGUSR1')
  await expect.poll(() => file('node2.log'), {timeout: 30_000}).toContain('signalled')
  await home.ok('mark', 'second')

  const supervisor: number = JSON.parse(file('supervisor.json')).pid
  process.kill(supervisor, 'SIGSTOP')
  try {
    process.kill(pid1, 'SIGUSR2')
    await expect.poll(() => file('node1.log').includes('panic'), {timeout: 30_000}).toBe(true)
  } finally {
    process.kill(supervisor, 'SIGCONT')
  }

  expect(await logs('--since', 'first', '--grep', '^(pid|signalled$|panic)')).toMatchObject([
    {mark: 'first'},
    {node: 2, text: 'signalled'},
    {mark: 'second'},
    {node: 1, text: 'panic without a line end'},
  ])
  expect((await home.ok('logs', '--tail', '1')).stdout).toMatch(
    /^n1 {2}\d\d:\d\d:\d\d\.\d{3} panic without a line end\n$/,
  )
})
