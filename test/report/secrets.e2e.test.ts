// Marked values go into every input, and programs print them. None may reach the terminal, the run folder or the bundle.
import {readdirSync, readFileSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {describe, expect, it} from 'vitest'
import {REDACTED} from '../../src/base/secrets.ts'
import {home, leaksOfRun, marksIn} from './secrets.setup.ts'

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

  it('in an error about the command line', async () => {
    const {code, stderr} = await home.run(['verify', 'recovery', '--set', 'ssl.password:LEAK-typo'])
    expect([code, marksIn(stderr)]).toEqual([2, []])
  })
})
