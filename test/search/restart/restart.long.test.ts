import {readFileSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {expect, it} from 'vitest'
import {verdictsOf} from '../../../src/report/report.ts'
import type {StoredReport} from '../../../src/report/stored-form.ts'
import {projectRoot} from '../../helpers/chronik.ts'
import {command, engineFile, home, PLANTED} from './restart.setup.ts'

it('the test of a finding fails with its bug, and the correct server passes it and the search', {
  timeout: 180_000,
}, async () => {
  writeFileSync(join(home.dir, 'planted.mjs'), PLANTED)
  const planted = engineFile('planted.ts', command(join(home.dir, 'planted.mjs')))
  const correct = engineFile('correct.ts', command(join(projectRoot, 'examples/server/store.mjs')))
  const out = join(home.dir, 'run')
  const found = await home.run(['verify', 'restart', '-e', planted, '--seed', '1', '--fail-fast', '--out', out])
  expect(found.code, found.stdout + found.stderr).toBe(1)
  const test = join(out, 'findings/restart-1.ts')
  const runs = await Promise.all([
    home.run(['verify', test, '-e', planted]),
    home.run(['verify', test, '-e', correct]),
    home.run(['verify', 'restart', '-e', correct, '--seed', '1']),
  ])
  expect(
    runs.map(run => run.code),
    runs.map(run => run.stdout + run.stderr).join('\n'),
  ).toEqual([1, 0, 0])
})

it('crashes at a file operation that only a generated call reaches', {timeout: 180_000}, async () => {
  const [server, lab, out] = ['counting.mjs', 'generated.ts', 'crashes'].map(name => join(home.dir, name))
  // It counts empty values in a file that it rewrites in place, and parses at its start.
  const store = `writeFileSync(file, values.get(file), {flush: true})
    if (!values.get(file)) writeFileSync(dir + '/empty', String(++empty), {flush: true})`
  const count = "let empty = existsSync(dir + '/empty') ? JSON.parse(readFileSync(dir + '/empty')) : 0\ncreateServer("
  writeFileSync(server, PLANTED.replace(/if \(values.get.*/, store).replace('createServer(', count))
  writeFileSync(
    lab,
    `import {lab} from 'chronik/lab'
export default lab({name: 'generated', proves: 'It recovers.', needs: ['power-loss'], damages: true, skipsIdleTime: true}, ({crashStates}) =>
  crashStates.check({script: 'generated calls', file: 'empty', fault: 'kill'}))`,
  )
  const engine = engineFile('counting.ts', command(server))
  const run = await home.run(['verify', lab, '-e', engine, '--out', out])
  expect(run.code, run.stdout + run.stderr).toBe(1)
  const report: StoredReport = JSON.parse(readFileSync(join(out, 'report.json'), 'utf8'))
  expect(verdictsOf(report).flatMap(one => one.crash ?? [])).toMatchObject([
    {file: 'empty', selector: {script: 'generated calls'}},
  ])
})
