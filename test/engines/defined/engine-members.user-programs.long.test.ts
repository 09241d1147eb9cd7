// `cluster add`, `remove` and `replace` on an engine file.
import {cpSync, readFileSync} from 'node:fs'
import {join} from 'node:path'
import {afterEach, beforeEach, expect, it} from 'vitest'
import {Home, projectRoot} from '../../helpers/chronik.ts'

let home: Home
beforeEach(() => {
  home = new Home()
  cpSync(join(projectRoot, 'test/servers/replicated'), home.dir, {recursive: true})
})
afterEach(() => home.remove())

const ok = async (command: string): Promise<string> => (await home.ok(...command.split(' '))).stdout
const json = async (command: string) => JSON.parse(await ok(`${command} --json`))

it('a new node has proxied links, and the members survive a restart', async () => {
  const {dir} = await json('cluster up -e ./members.ts --new-ports')
  expect((await json('cluster add')).did).toMatchObject([{node: 4, effect: 'added'}])
  expect((await json('partition 4')).did).toMatchObject([{node: 4, outcome: 'applied'}])
  expect((await ok('link ls --json')).match(/"cut"/g)).toHaveLength(6)
  await ok('heal')
  expect((await json('cluster remove 1')).did).toMatchObject([{node: 1, effect: 'removed'}])
  await ok('cluster down')
  expect((await json('cluster up')).nodes).toMatchObject([{id: 2}, {id: 3}, {id: 4}])
  expect((await json('cluster replace 2 --yes')).did).toMatchObject([{node: 2, effect: 'replaced'}])
  expect(readFileSync(join(dir, 'shared/requests'), 'utf8')).toBe(
    'add node-4\nremove node-1\nremove node-2\nadd node-2\n',
  )
})

it('an engine without `membership` refuses', async () => {
  await ok('cluster up -e ./engine.ts -n 1 --new-ports')
  expect(await home.run(['cluster', 'add', '--json'])).toMatchObject({code: 5})
})
