import {spawnSync} from 'node:child_process'
import {copyFileSync, mkdirSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {beforeEach, describe, expect, it} from 'vitest'
import {sh} from '../../../src/engines/remedies/commands.ts'
import {printedLines} from './printed.ts'
import {NODE} from './recorded.ts'
import {give, isRoot, NOBODY} from './shell.ts'
import {
  block,
  dir,
  expectFound,
  expectRefusal,
  idleServer,
  script,
  start,
  stopAll,
  stubs,
  WAIT,
  work,
} from './users.setup.ts'

const canUnshare = spawnSync('unshare', ['--mount', '--pid', '--fork', '--mount-proc', 'true']).status === 0

it('finds a mapping without a descriptor', async () => {
  const program = join(dir, 'mapped')
  copyFileSync('/bin/sh', program)
  await expectFound(await start(program, '-c', WAIT))
})

it('does not mind a shell whose working directory is there', async () => {
  await start('sh', '-c', `cd "$0"; ${WAIT}`, dir)
  expect(stubs.run(script).code).toBe(0)
})

describe('an idle NATS server', () => {
  const config = (text: string): string => {
    writeFileSync(join(work, 'server.conf'), text)
    return 'server.conf'
  }

  it.each<[string, () => string[]]>([
    ['a relative path', () => [`--store_dir=${NODE}/jetstream`]],
    ['its configuration', () => ['-c', config(`# store_dir: /tmp\njetstream {store_dir: "${dir}", max_mem: 1G}`)]],
  ])('is found by %s', async (_, args) => {
    await expectFound(await idleServer(...args()))
  })

  it.each(['%s', '"%s"', "'%s'"])('with another store, written as %s, is no obstacle', async form => {
    const pid = await idleServer('--config', config(`jetstream { store_dir = ${form.replace('%s', work)} }`))
    expect(stubs.run(script, {env: {NODE_IS_STOPPED: undefined}}).stderr).not.toContain(` ${pid}`)
    expect((await printedLines(dir))[0]).not.toContain(`${pid}`)
  })

  it.each(['include ./jetstream.conf', 'jetstream {store_dir: $DIR}'])('with `%s` needs a confirmation', async text => {
    const pid = await idleServer('-c', config(text))
    expect(expectRefusal({env: {NODE_IS_STOPPED: undefined}})).toContain(` ${pid}`)
    expect(stubs.run(script, {env: {NODE_IS_STOPPED: 'yes'}}).code).toBe(0)
  })
})

describe.skipIf(!isRoot)('a process of another user (skipped: needs root)', () => {
  beforeEach(() => give(join(dir, '..'), stubs.dir))

  it('is found by its lock', async () => {
    await start('sh', '-c', `exec 3< "$0"; flock 3; ${WAIT}`, block)
    expectRefusal({uid: NOBODY})
    await stopAll()
    expect(stubs.run(script, {uid: NOBODY}).code).toBe(0)
  })

  it('is found by its arguments', async () => {
    const pid = await idleServer('-sd', dir)
    expect(expectRefusal({uid: NOBODY})).toContain(` ${pid}`)
  })
})

describe.skipIf(!canUnshare)('in a container (skipped: needs namespaces)', () => {
  it('a broker is found although it has the files under another path', async () => {
    mkdirSync(join(work, 'data'))
    const inside = sh`mount --bind ${dir} data && exec 3< ${block.replace(dir, 'data')} && ${sh`echo ready; read _`}`
    await expectFound(await start('unshare', '--mount', 'sh', '-c', inside.text))
  })

  it('a script finds a broker outside by what it writes', () => {
    stubs.add('sleep', sh`echo message >> ${block}`.text)
    expectRefusal({shell: ['unshare', '--pid', '--fork', '--mount-proc', 'sh']})
    expect(stubs.takeCalls()).toEqual(['sleep 6'])
  })
})
