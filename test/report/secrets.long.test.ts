import {readFileSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {describe, expect, it} from 'vitest'
import {REDACTED} from '../../src/base/secrets.ts'
import {programs} from '../helpers/released.ts'
import {home, leaksOfRun, marksIn} from './secrets.setup.ts'

describe('secrets', {timeout: 120_000}, () => {
  it('of a broker, which rerun-failed asks for again', async () => {
    const server = join(programs, 'user-server.mjs')
    const engine = readFileSync(join(programs, 'user-engine.ts'), 'utf8').replace(
      /command: .*/,
      `accepts: ['properties'], command: node => ['sh', '-c', 'echo "$0"; exec "$@"', JSON.stringify(node),
        process.execPath, ${JSON.stringify(server)}, node.dir, node.listen.client.port],`,
    )
    writeFileSync(join(home.dir, 'engine.ts'), engine)
    writeFileSync(
      join(home.dir, 'lab.mjs'),
      `import {lab} from 'chronik/lab'
      export default lab('fails', async ({check}) => {
        console.log('LEAK-block')
        check.equal('a reply', 'denied: LEAK-ek', 'ok')
      })`,
    )
    const set = ['--set', 'jetstream.ek=LEAK-ek', '--set', 'authorization={user: a, password: LEAK-block}']
    const first = await home.run(['verify', './lab.mjs', '--engine', './engine.ts', '--rate', '20/s', ...set])
    const dir = join(home.runs, 'latest')
    expect(first.code, first.stderr).toBe(1)
    expect(readFileSync(join(dir, 'nodes', 'n1.log'), 'utf8')).toContain(`"jetstream.ek":"${REDACTED}"`)
    expect([...marksIn(first.stdout + first.stderr), ...(await leaksOfRun(dir))]).toEqual([])

    const {request} = JSON.parse(readFileSync(join(dir, 'report.json'), 'utf8'))
    expect((await home.run(['verify', 'rerun-failed'])).code).toBe(2)
    const again = await home.run(['verify', 'rerun-failed', '--json', ...set])
    expect(JSON.parse(again.stdout).request).toEqual({...request, rate: 20})
  })
})
