// A daemon like that of a container tool. The servers are its children, so no signal of chronik reaches them.
import {type ChildProcess, spawn} from 'node:child_process'
import {once} from 'node:events'
import {createServer, type Socket} from 'node:net'
import {createInterface} from 'node:readline'

/** It runs a client's command, or attaches the client to it if it still runs. Returns the function that stops all. */
export async function startDaemon(path: string): Promise<() => Promise<void>> {
  const running = new Map<string, ChildProcess>()
  const clients = new Set<Socket>()

  function start(line: string): ChildProcess {
    const [program, ...args] = JSON.parse(line)
    const child = spawn(program, args, {stdio: 'ignore'}).once('exit', () => running.delete(line))
    running.set(line, child)
    return child
  }

  const server = createServer(client => {
    let child: ChildProcess | undefined
    clients.add(client.on('error', () => undefined))
    createInterface({input: client})
      .on('error', () => undefined)
      .on('line', line => {
        if (line === 'stop') child?.kill()
        else child = (running.get(line) ?? start(line)).once('exit', () => client.end())
      })
  })
  await once(server.listen(path), 'listening')

  return async () => {
    server.close()
    for (const client of clients) client.destroy()
    await Promise.all([...running.values()].map(child => child.kill('SIGKILL') && once(child, 'exit')))
  }
}
