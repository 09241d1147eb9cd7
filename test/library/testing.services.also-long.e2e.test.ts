import {spawn, spawnSync} from 'node:child_process'
import {mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {afterAll, describe, expect, it} from 'vitest'
import {Home, outcome, projectRoot} from '../helpers/chronik.ts'
import {sampled, sized} from '../helpers/sized.ts'

const home = new Home()
afterAll(() => home.remove(), 60_000)

/** How an example is run, by the end of its name, and what it prints when it went well. */
const RUN: Record<string, {command: (file: string) => string[]; says: RegExp}> = {
  '.test.ts': {command: file => ['node_modules/.bin/vitest', 'run', file], says: /1 passed/},
  '.test.cjs': {command: file => [process.execPath, '--test', file], says: /pass 1\b/},
  '.py': {command: file => ['python3', file], says: /SIGKILL/},
  '.java': {command: file => ['java', file], says: /SIGKILL/},
  '.go': {command: file => ['go', 'run', file], says: /SIGKILL/},
}

/** A project that has chronik and what the examples use beside it installed. */
function project(): string {
  const dir = join(home.dir, 'project')
  mkdirSync(join(dir, 'node_modules'), {recursive: true})
  writeFileSync(join(dir, 'package.json'), '{"type": "module"}')
  for (const name of ['.bin', 'kafkajs', 'vitest'])
    symlinkSync(join(projectRoot, 'node_modules', name), join(dir, 'node_modules', name))
  symlinkSync(projectRoot, join(dir, 'node_modules', 'chronik'))
  return dir
}

describe('docs/test-clusters.md', {timeout: 180_000}, () => {
  const text = readFileSync(join(projectRoot, 'docs', 'test-clusters.md'), 'utf8')
  const examples = [...text.matchAll(/^```\w+ (\S+)\n([\s\S]*?)^```$/gm)].map(([, name, code]) => ({name, code}))
  const cwd = project()
  const tmp = join(home.dir, 'tmp')
  mkdirSync(tmp)

  it('has an example for each language', () => {
    expect(examples.map(e => e.name.replace(/^orders/i, ''))).toEqual(Object.keys(RUN))
  })

  const quickest = examples.filter(({name}) => name.endsWith('.cjs'))
  for (const {name, code} of sized({ci: quickest, long: sampled(examples)}))
    it(`${name} runs, and leaves nothing behind`, async () => {
      const end = Object.keys(RUN).find(e => name.endsWith(e)) as string
      const [program, ...args] = RUN[end].command(name)
      if (spawnSync('which', [program], {cwd}).status !== 0) return
      writeFileSync(join(cwd, name), code)
      // Compilers keep their caches in the user's own home.
      const env = {...home.env, HOME: process.env.HOME, XDG_STATE_HOME: home.dir, TMPDIR: tmp}
      const done = await outcome(spawn(program, args, {cwd, env}))
      expect(`${done.stdout}${done.stderr}`).toMatch(RUN[end].says)
      expect(done.code).toBe(0)
      const left = (): string[] => readdirSync(tmp).filter(folder => folder.startsWith('chronik-scratch-'))
      await expect.poll(left, {timeout: 30_000}).toEqual([])
    })
})
