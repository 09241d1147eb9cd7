import {readdirSync} from 'node:fs'
import {join} from 'node:path'
import {execa} from 'execa'
import {expect, it} from 'vitest'
import {actionlint} from '../../scripts/toolchains.ts'
import {onPath} from '../../src/base/io/node/on-path.ts'
import {projectRoot} from '../helpers/chronik.ts'

it.for(['.github/workflows', 'examples/ci'])('actionlint accepts the workflows in %s', async (folder, {skip}) => {
  skip(!onPath('micromamba'), 'needs micromamba')
  const files = readdirSync(join(projectRoot, folder)).map(name => join(folder, name))
  expect(files.length).toBeGreaterThan(0)
  const done = await execa('actionlint', files, {cwd: projectRoot, env: await actionlint(), all: true, reject: false})
  expect(done.exitCode, done.all).toBe(0)
})

it('the nightly workflow gets the name of every part as JSON', async () => {
  const {stdout} = await execa('node', ['scripts/test-long.mjs', '--list', '--json'], {cwd: projectRoot})
  const {PARTS} = await import(join(projectRoot, 'scripts/testing/long-parts.mjs'))
  expect(JSON.parse(stdout)).toEqual(Object.keys(PARTS))
})
