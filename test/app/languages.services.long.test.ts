import {execFileSync, spawnSync} from 'node:child_process'
import {mkdirSync, symlinkSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {afterAll, describe, expect, it} from 'vitest'
import type {KafkaInstall} from '../../src/engines/kafka/find.ts'
import type {Report} from '../../src/report/report.ts'
import {Home, projectRoot} from '../helpers/chronik.ts'
import {installedKafka} from '../helpers/installed-kafka.ts'

const home = new Home()
afterAll(() => home.remove(), 60_000)

const programs = join(projectRoot, 'test', 'app', 'programs')
const hasPython = spawnSync('python3', ['-c', 'import kafka']).status === 0
const kafka = installedKafka()

/** One instance bills orders while `steps` happen. Gives what its report does not let pass, with the reasons. */
async function trial(steps: string, program: readonly string[], cwd = home.dir): Promise<string[]> {
  const flags = ['--input', 'orders', '--output', 'invoices', '--duplicates', 'allowed', '--instances', '1']
  const done = await home.run(['verify', 'app', ...flags, '--steps', steps, '--json', '--', ...program], {cwd})
  if (done.stdout === '') return [done.stderr]
  const report = JSON.parse(done.stdout) as Report
  const checks = report.steps.flatMap(s => s.checks)
  expect(checks.filter(c => c.result === 'pass').length).toBeGreaterThan(3)
  return checks
    .filter(c => c.result === 'fail' || c.result === 'unknown')
    .map(c => `${c.number} ${c.title}: ${c.lines.map(l => l.text).join('; ')}`)
}

describe('programs on trial, however they are started', {timeout: 400_000}, () => {
  it('npm start, a shell script and the service behind it: killed, started again and ended as one', async () => {
    const dir = join(home.dir, 'billing')
    mkdirSync(dir)
    symlinkSync(join(projectRoot, 'node_modules'), join(dir, 'node_modules'))
    writeFileSync(join(dir, 'package.json'), '{"type": "module", "scripts": {"start": "sh service.sh"}}')
    // Not by exec: the shell stays, and the service is its child.
    writeFileSync(join(dir, 'service.sh'), `node ${join(projectRoot, 'examples', 'sound.js')} ${dir}\necho it ended\n`)
    expect(await trial('crash', ['npm', 'start'], dir)).toEqual([])
    const left = execFileSync('ps', ['-eo', 'args'], {encoding: 'utf8'})
      .split('\n')
      .filter(args => args.includes(dir))
    expect(left).toEqual([])
  })

  it.skipIf(!hasPython)(`Python${hasPython ? '' : ' (skipped: no kafka-python)'}`, async () => {
    expect(await trial('broker', ['python3', join(programs, 'billing.py')])).toEqual([])
  })

  it.skipIf(!kafka)(`Java${kafka ? '' : ' (skipped: no Java, or no Kafka)'}`, async () => {
    const {java, jars} = kafka as KafkaInstall
    const classes = ['-cp', join(jars, '*'), join(programs, 'Billing.java'), '{bootstrap}']
    expect(await trial('broker', [java, ...classes])).toEqual([])
  })
})
