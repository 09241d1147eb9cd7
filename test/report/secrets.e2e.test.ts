// Marked values go into every input, and programs print them. None may reach the terminal, the run folder or the bundle.
import {readdirSync, readFileSync, writeFileSync} from 'node:fs'
import {dirname, join} from 'node:path'
import {describe, expect, it} from 'vitest'
import {REDACTED} from '../../src/base/secrets.ts'
import {programs} from '../helpers/released.ts'
import {home, leaksIn, leaksOfRun, marksIn} from './secrets.setup.ts'

/** Its node prints everything that it is given, and then runs the shell command `next`. */
function engineWithSecrets(next: string): string {
  const script = `echo start $START_TOKEN $DB_PASSWORD $X LEAK-named LEAK-config LEAK-url LEAK-flag; ${next} # --api-key LEAK-flag`
  return readFileSync(join(programs, 'user-engine.ts'), 'utf8').replace(
    /command: .*/,
    () => `config: () => 'requirepass LEAK-config\\nupstream postgres://app:LEAK-url@db/x',
      env: () => ({DB_PASSWORD: 'LEAK-env', START_TOKEN: 'LEAK-start' + Math.random(), X: process.env.MY_TOKEN}),
      command: node => ['sh', '-c', ${JSON.stringify(script)}, './named.toml',
        process.execPath, ${JSON.stringify(join(programs, 'user-server.mjs'))}, node.dir, node.listen.client.port],`,
  )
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

  it('of an engine file, which differ by node and by start', async () => {
    writeFileSync(join(home.dir, 'named.toml'), 'admin_password = "LEAK-named"\n')
    writeFileSync(join(home.dir, 'engine.ts'), engineWithSecrets('exec "$@"'))
    writeFileSync(
      join(home.dir, 'lab.mjs'),
      `import {lab} from 'chronik/lab'
      export default lab('fails', async ({check, cluster}) => {
        await cluster.kill({nodes: [1]})
        await cluster.start()
        check.equal('a reply', 'denied: LEAK-env', 'ok')
      })`,
    )
    const out = join(home.dir, 'engine')
    const args = ['verify', './lab.mjs', '--engine', './engine.ts', '--json', '--out', out]
    const {code, stdout, stderr} = await home.run(args, {env: {MY_TOKEN: 'LEAK-inherited'}})
    expect(code, stderr).toBe(1)
    expect(readFileSync(join(out, 'nodes', 'n1.log'), 'utf8').split(`start ${REDACTED} `)).toHaveLength(3)
    expect([...marksIn(stdout + stderr), ...(await leaksOfRun(out))]).toEqual([])
  })

  it.each([
    ['verify', 'recovery', '--brief', '--engine'],
    ['engine', 'check'],
  ])('of a node that does not start in %s %s', async (...command) => {
    writeFileSync(join(home.dir, 'named.toml'), 'admin_password = "LEAK-named"\n')
    writeFileSync(join(home.dir, 'exits.ts'), engineWithSecrets('exit 1'))
    const {code, stdout, stderr} = await home.run([...command, './exits.ts'], {env: {MY_TOKEN: 'LEAK-inherited'}})
    expect([code, (stdout + stderr).includes(REDACTED)]).toEqual([4, true])
    expect([...marksIn(stdout + stderr), ...leaksIn(dirname(home.runs))]).toEqual([])
  })

  it('of a command, whose regression test reads them from the environment', async () => {
    const check = 'login() { [ "$2" = LEAK-flag ] || exit 0; }; login --api-key LEAK-flag; : LEAK-env; test -s f'
    const out = join(home.dir, 'command')
    const command = ['--setup', 'echo old >f', '--run', 'echo new >f', '--check', check]
    const found = await home.run(['crash', ...command, '--fail-fast', '--jobs', '1', '--out', out], {
      env: {DB_PASSWORD: 'test', MY_TOKEN: 'LEAK-env'},
    })
    expect([found.code, ...marksIn(found.stdout + found.stderr), ...(await leaksOfRun(out))]).toEqual([1])

    const {file, needsEnv} = JSON.parse((await home.ok('finding', 'save', out, '2.1', '--json')).stdout)
    expect(needsEnv).toEqual(['API_KEY', 'MY_TOKEN'])
    const codeWith = async (env: NodeJS.ProcessEnv) => (await home.run(['verify', file, '--fail-fast'], {env})).code
    expect(await codeWith({API_KEY: '', MY_TOKEN: 'LEAK-env'})).toBe(2)
    expect(await codeWith({API_KEY: 'LEAK-flag', MY_TOKEN: 'LEAK-env'})).toBe(1)
  })

  it('in an error about the command line', async () => {
    const {code, stderr} = await home.run(['verify', 'recovery', '--set', 'ssl.password:LEAK-typo'])
    expect([code, marksIn(stderr)]).toEqual([2, []])
  })
})
