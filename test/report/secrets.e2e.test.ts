// Marked values go into every input, and programs print them. None may reach the terminal, the run folder or the bundle.
import {readdirSync, readFileSync, statSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {gunzipSync} from 'node:zlib'
import {afterAll, describe, expect, it} from 'vitest'
import {REDACTED} from '../../src/base/secrets.ts'
import {Home} from '../helpers/chronik.ts'
import {released, unpack} from '../helpers/released.ts'

const home = new Home()
afterAll(() => home.remove())

const marksIn = (text: string): string[] => text.match(/LEAK-[a-z]+/g) ?? []

/** The marks in each file below this folder. */
function leaksIn(dir: string): string[] {
  return readdirSync(dir, {recursive: true, encoding: 'utf8'}).flatMap(name => {
    if (!statSync(join(dir, name)).isFile()) return []
    const bytes = readFileSync(join(dir, name))
    return marksIn((name.endsWith('.gz') ? gunzipSync(bytes) : bytes).toString()).map(mark => `${name}: ${mark}`)
  })
}

async function leaksOfRun(dir: string): Promise<string[]> {
  await home.ok('report', 'bundle', dir, '--out', `${dir}.tgz`)
  await unpack(`${dir}.tgz`, `${dir}.bundle`)
  return [...leaksIn(dir), ...leaksIn(`${dir}.bundle`)]
}

describe('secrets', {timeout: 120_000}, () => {
  it('of a service', async () => {
    const out = join(home.dir, 'app')
    writeFileSync(join(home.dir, 'service.mjs'), 'console.error(process.env, process.argv.join(" ")); process.exit(1)')
    const env = ['DB_PASSWORD=LEAK-env', 'REDIS=redis://:LEAK-redis@db', 'JDBC=jdbc:mysql://db/x?password=LEAK-jdbc']
    const {stdout, stderr} = await home.run(
      [
        ...'verify app --input in --output out --steps quiet -n 1 --instances 1'.split(' '),
        ...env.flatMap(pair => ['--env', pair]),
        ...['--out', out, '--header', 'Authorization=Bearer LEAK-header', '--reset', 'PGPASSWORD=LEAK-reset true'],
        ...['--', process.execPath, 'service.mjs', 'postgres://app:LEAK-url@db/x', '--api-key', 'LEAK-flag'],
      ],
      {env: {INHERITED_TOKEN: 'LEAK-inherited'}},
    )
    const [log] = readdirSync(join(out, 'service'))
    expect(readFileSync(join(out, 'service', log), 'utf8')).toContain(`DB_PASSWORD: '${REDACTED}'`)
    expect([...marksIn(stdout + stderr), ...(await leaksOfRun(out))]).toEqual([])
  })

  it('of a broker, which rerun-failed asks for again', {tags: 'long'}, async () => {
    const server = join(released, '455a41d8', 'user-server.mjs')
    const engine = readFileSync(join(released, '455a41d8', 'user-engine.ts'), 'utf8').replace(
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
    const again = await home.run(['verify', '--rerun-failed', '--json', ...set])
    expect(JSON.parse(again.stdout).request).toEqual({...request, rate: 20})
  })

  it('in an error about the command line', async () => {
    const {code, stderr} = await home.run(['verify', 'recovery', '--set', 'ssl.password:LEAK-typo'])
    expect([code, marksIn(stderr)]).toEqual([2, []])
  })
})
