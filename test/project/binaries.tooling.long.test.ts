import {cpSync, readFileSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {execa} from 'execa'
import {beforeEach, expect, it} from 'vitest'
import {BUILDS, rebuild} from '../../scripts/binaries/builds.ts'
import {onPath} from '../../src/base/io/node/on-path.ts'
import {projectRoot} from '../helpers/chronik.ts'
import {tempDir} from '../helpers/temp-dir.ts'

const INSTALLERS = ['python3', 'micromamba', 'java', 'mvn']
/** These are inputs of tests, and pictures. */
const NOT_PROGRAMS = [':!test/fixtures', ':!docs']

beforeEach(({skip}) => skip(!INSTALLERS.every(name => onPath(name)), 'needs Python, micromamba, Java and Maven'))

it('every committed binary is what its sources give with the pinned tools', async () => {
  const done = await execa('npm', ['run', '--silent', 'binaries'], {cwd: projectRoot, all: true, reject: false})
  expect(done.exitCode, done.all).toBe(0)

  const compared = [...done.stdout.matchAll(/^same +(.*)$/gm)].map(([, file]) => file)
  const binaries = await committedBinaries()
  expect(binaries).toContain('native/tracer-x64')
  expect(binaries.filter(file => !compared.includes(file))).toEqual([])
})

it('one changed byte is reported, and is replaced only on request', async () => {
  const root = tempDir()
  cpSync(join(projectRoot, 'java'), join(root, 'java'), {recursive: true})
  const build = BUILDS.find(({folder}) => folder === 'java')!
  const file = 'java/warm-nodes.jar'
  const changed = readFileSync(join(root, file))
  changed[1_000] ^= 1
  writeFileSync(join(root, file), changed)

  expect(await rebuild(build, root)).toEqual([{file, isSame: false}])
  expect(readFileSync(join(root, file)).equals(changed)).toBe(true)

  await rebuild(build, root, {write: true})
  expect(await rebuild(build, root)).toEqual([{file, isSame: true}])
})

/** The files that Git does not take for text. */
async function committedBinaries(): Promise<string[]> {
  const {stdout} = await execa('git', ['ls-files', '--eol', '--', ...NOT_PROGRAMS], {cwd: projectRoot, lines: true})
  return stdout.filter(line => line.startsWith('i/-text')).map(line => line.split('\t')[1])
}
