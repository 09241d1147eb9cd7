import {readFileSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {expect, it} from 'vitest'
import {edit, home} from './engine-file.setup.ts'

it('engine new writes a file that loads, and overwrites nothing', async () => {
  await home.ok('engine', 'new', 'mine')
  expect((await home.run(['engine', 'new', 'mine'])).code).toBe(2)
  // One node fails while the others are never ready.
  writeFileSync(
    join(home.dir, 'mine'),
    '#!/bin/sh\n[ "$2" = 2 ] || exec cat\necho "fatal: bad flag $3"; seq 20; exit 7',
    {
      mode: 0o700,
    },
  )
  const {code, stderr} = await home.run(['engine', 'check', './mine.ts'])
  expect(code).toBe(4)
  const [, log] = /n2 .*exit 7.*\((\S+)@0\):\n {2}fatal: bad flag --data-dir\n.*\/mine --id 2 /.exec(stderr) ?? []
  expect(log, stderr).toBeDefined()
  expect(readFileSync(log, 'utf8')).toContain('bad flag')
})

it('engine check tries every part', async () => {
  edit("damage: ['log']", "damage: ['*.blk']")
  const {code, stdout} = await home.run(['engine', 'check', './full.ts', '--json'])
  const parts = Object.fromEntries(JSON.parse(stdout).parts.map((p: {part: string}) => [p.part, p]))
  for (const part of ['client', 'proxies', 'state', 'pause', 'restart', 'disk'])
    expect(parts[part]).toMatchObject({result: 'ok'})
  expect(parts.damage).toMatchObject({result: 'fail', detail: expect.stringContaining('data/*.blk')})
  expect(code).toBe(1)
})
