import {writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {expect, it, onTestFinished} from 'vitest'
import {Home} from '../../helpers/chronik.ts'

const SERVER = `
import {createServer} from 'node:http'
let armed = process.env.CRASH_AT
const point = name => name === armed && process.kill(process.pid, 'SIGKILL')
point('recovery')
setInterval(() => point('tick'), 20)
createServer((request, response) => {
  const url = new URL(request.url, 'http://localhost')
  if (url.pathname === '/arm') armed = url.searchParams.get('point')
  response.end()
}).listen(Number(process.argv[2]), '127.0.0.1')
`

const ENGINE = `
import {defineEngine} from 'chronik/engine'
export default defineEngine({
  durability: {acknowledged: 'fsynced'},
  maxNodes: 1,
  command: node => [process.execPath, './server.mjs', node.listen.client.port],
  env: node => ({CRASH_AT: node.crashAt ?? ''}),
  workloads: {kv: () => ({})},
  crashPoints: {
    points: [
      {name: 'recovery', means: 'before it listens'},
      {name: 'tick', means: 'in its timer'},
      {name: 'never', means: 'in dead code'},
    ],
    arm: (node, name = '', {signal}) => fetch(\`http://\${node.listen.client}/arm?point=\${name}\`, {signal}),
  },
})
`

it('an engine file names crash points, which are listed, and at which its node dies', async () => {
  const home = new Home()
  onTestFinished(() => home.remove(), 60_000)
  const file = join(home.dir, 'mine.ts')
  writeFileSync(join(home.dir, 'server.mjs'), SERVER)
  writeFileSync(file, ENGINE)
  const run = async (words: string, code = 0): Promise<string> => {
    const done = await home.run(words.split(' '))
    expect(done.code, `${words}: ${done.stdout}${done.stderr}`).toBe(code)
    return done.stdout
  }
  await run(`cluster up --new-ports --engine ${file}`)

  const listed = (await run('fault points --json')).trim().split('\n')
  expect(listed.map(line => JSON.parse(line).name)).toEqual(['recovery', 'tick', 'never'])
  await run('kill 1 --at peer.receive', 2)
  await run('kill 1 --at never --timeout 1s', 3)
  for (const point of ['tick', 'recovery']) {
    const {did, lines} = JSON.parse(await run(`kill 1 --at ${point} --json`))
    expect([did, lines.join()]).toMatchObject([[{node: 1, outcome: 'applied'}], expect.stringContaining(point)])
  }
  await run('start')
  await run('repair 1', 5)
})
