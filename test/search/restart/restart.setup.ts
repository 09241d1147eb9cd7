import {writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {afterAll} from 'vitest'
import {Home, projectRoot} from '../../helpers/chronik.ts'

export const home = new Home()
afterAll(() => home.remove(), 60_000)
const EXAMPLE = join(projectRoot, 'examples/server/calls.ts')

/** It serves an empty value, but does not store it. */
export const PLANTED = `import {existsSync, readFileSync, writeFileSync} from 'node:fs'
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

export function command(server: string): string {
  return `command: node => [process.execPath, ${JSON.stringify(server)}, node.dir, node.listen.client.port]`
}

export function engineFile(name: string, fields: string): string {
  const file = join(home.dir, name)
  const calls = 'generatedCalls: () => ({...example.generatedCalls(), sequencesPerServer: 6, quietMs: 30})'
  writeFileSync(
    file,
    `import example from ${JSON.stringify(EXAMPLE)}\nexport default {...example, ${calls}, ${fields}}`,
  )
  return file
}
