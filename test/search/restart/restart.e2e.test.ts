import {readFileSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {afterAll, expect, it} from 'vitest'
import {verdictsOf} from '../../../src/report/report.ts'
import {Home, projectRoot} from '../../helpers/chronik.ts'
import {reportSchema} from '../../report/report-schema.ts'

const home = new Home()
afterAll(() => home.remove(), 60_000)
const EXAMPLE = join(projectRoot, 'examples/server/calls.ts')

/** It serves an empty value, but does not store it. */
const PLANTED = `import {existsSync, readFileSync, writeFileSync} from 'node:fs'
import {createServer} from 'node:http'
import {text} from 'node:stream/consumers'
const [dir, port] = process.argv.slice(2)
const values = new Map()
createServer(async (request, response) => {
  const file = dir + request.url
  if (request.method === 'PUT') {
    values.set(file, await text(request))
    if (values.get(file)) writeFileSync(file, values.get(file), {flush: true})
  }
  const value = values.get(file) ?? (existsSync(file) ? readFileSync(file) : undefined)
  response.writeHead(value === undefined ? 404 : 200).end(value)
}).listen(port, '127.0.0.1')`

function command(server: string): string {
  return `command: node => [process.execPath, ${JSON.stringify(server)}, node.dir, node.listen.client.port]`
}

function engineFile(name: string, fields: string): string {
  const file = join(home.dir, name)
  const calls = 'generatedCalls: () => ({...example.generatedCalls(), sequencesPerServer: 6, quietMs: 30})'
  writeFileSync(
    file,
    `import example from ${JSON.stringify(EXAMPLE)}\nexport default {...example, ${calls}, ${fields}}`,
  )
  return file
}

it('finds a planted bug, with a test that passes on the correct server', {timeout: 180_000}, async () => {
  writeFileSync(join(home.dir, 'planted.mjs'), PLANTED)
  const planted = engineFile('planted.ts', command(join(home.dir, 'planted.mjs')))
  const correct = engineFile('correct.ts', command(join(projectRoot, 'examples/server/store.mjs')))
  const out = join(home.dir, 'run')
  const found = await home.run(['verify', 'restart', '-e', planted, '--seed', '1', '--fail-fast', '--out', out])
  expect(found.code, found.stdout + found.stderr).toBe(1)
  const report = JSON.parse(readFileSync(join(out, 'report.json'), 'utf8'))
  expect(reportSchema.safeParse(report).error).toBeUndefined()
  expect(verdictsOf(report).flatMap(one => one.restart ?? [])).toMatchObject([
    {restarts: ['stop'], steps: [{call: 'put', args: {value: ''}}]},
  ])
  const [junit, page] = ['xml', 'html'].map(type => readFileSync(join(out, `report.${type}`), 'utf8'))
  expect(junit).toMatch(/<failure[^<]*^calls: put .*\n {2}\/\/ a clean restart$/m)
  expect(page).toMatch(/Regression test: <code>[^<]*restart-1\.ts/)
  expect(page).not.toMatch(/href="#timeline"|report check/)
  expect(readFileSync(join(out, 'findings/restart-1/report.md'), 'utf8')).not.toContain(home.dir)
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
export default lab({name: 'generated', proves: 'It recovers.', needs: ['power-loss'], damages: true}, ({crashStates}) =>
  crashStates.check({script: 'generated calls', file: 'empty', fault: 'kill'}))`,
  )
  const engine = engineFile('counting.ts', command(server))
  const run = await home.run(['verify', lab, '-e', engine, '--out', out])
  expect(run.code, run.stdout + run.stderr).toBe(1)
  const report = JSON.parse(readFileSync(join(out, 'report.json'), 'utf8'))
  expect(verdictsOf(report).flatMap(one => one.crash ?? [])).toMatchObject([
    {file: 'empty', selector: {script: 'generated calls'}},
  ])
})
