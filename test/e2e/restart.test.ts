import {readFileSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {afterAll, expect, it} from 'vitest'
import {verdictsOf} from '../../src/report/report.ts'
import {Home, projectRoot} from '../helpers/chronik.ts'
import {reportSchema} from '../report/report-schema.ts'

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
  const command = (server: string): string =>
    `command: node => [process.execPath, ${JSON.stringify(server)}, node.dir, node.listen.client.port]`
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
