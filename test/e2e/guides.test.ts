// Follows each guide from top to bottom. A block with a file name is saved, an `sh` block is run, and a `console`
// block is run and compared with its output. Commands must exit 0, unless they end in `# exits N`. Blocks in other
// languages, such as `shell`, are not run.
import {spawn, spawnSync} from 'node:child_process'
import {cpSync, existsSync, readFileSync, writeFileSync} from 'node:fs'
import {homedir} from 'node:os'
import {join} from 'node:path'
import {describe, expect, it, onTestFinished} from 'vitest'
import {cacheDir} from '../../src/engines/releases.ts'
import {Home, outcome, projectRoot} from '../helpers/chronik.ts'
import {installedKafka} from '../helpers/installed-kafka.ts'

const rewrite = process.env.CHRONIK_REWRITE === '1'

/** Runs commands in an empty home directory, and keeps exported variables between them. */
class Shell {
  readonly home = new Home()
  readonly #env: NodeJS.ProcessEnv = {
    ...this.home.env,
    // Kafka is installed here.
    XDG_CACHE_HOME: process.env.XDG_CACHE_HOME ?? join(homedir(), '.cache'),
  }

  async run(command: string): Promise<string> {
    const variable = /^(?:export|unset) (\w+)(?:='([^']*)'|=(\S+))?$/.exec(command)
    if (variable) this.#env[variable[1]] = variable[2] ?? variable[3]
    const child = spawn('sh', ['-c', command], {cwd: this.home.dir, env: this.#env, stdio: ['ignore', 'pipe', 'pipe']})
    const {code, stdout, stderr} = await outcome(child)
    expect(code, `${command}\n${stdout}${stderr}`).toBe(Number(/# exits (\d+)$/.exec(command)?.[1] ?? 0))
    return stdout
      .replaceAll(this.home.dir, '~')
      .replaceAll(cacheDir(), '~/.cache/chronik')
      .replace(/^(this machine is busy| +these times leave out waits).*\n/gm, '')
  }
}

/** Removes what differs between runs: paths, seeds, numbers, column widths, and how elections end. */
function masked(text: string): string {
  return text
    .replace(/missed: it hit (n\d) as leader/, '$1 as candidate')
    .replace(/~?\/[\w./~-]+/g, 'PATH')
    .replace(/\bseed [0-9a-f]+/g, 'seed SEED')
    .replace(/\b[0-9a-f]{8}\b/g, 'CRC')
    .replace(/\d[\d,.]*( m?s\b)?/g, '0')
    .replace(/[ \t]+/g, ' ')
    .replace(/^ | $/gm, '')
    .replace(/(?:^n0 .*\n)+/gm, lines => `${lines.trimEnd().split('\n').sort().join('\n')}\n`)
}

/** The verdicts and the diagnosis of a crash search. Its trace and log depend on the program's version and on timing. */
function conclusions(output: string): string[] {
  return (
    output.match(
      /^(PASS|FAIL)( +[\d.]+|: \w+ findings?)|^ +(cause|fix|where) .*|^\d+ passed, \d+ failed, \d+ unknown/gm,
    ) ?? []
  )
}

/** With a heading, it follows only that section. */
async function follow(page: string, heading?: string): Promise<void> {
  const shell = new Shell()
  onTestFinished(() => shell.home.remove())
  cpSync(join(projectRoot, 'examples'), join(shell.home.dir, 'examples'), {recursive: true})
  const path = join(projectRoot, page)
  let text = readFileSync(path, 'utf8')
  const section = heading ? text.split(/^## /m).find(one => one.startsWith(`${heading}\n`)) : text
  const blocks = [...(section ?? '').matchAll(/^```(\w+) ?(\S*)\n(.*?)^```$/gms)]
  expect(blocks).not.toEqual([])
  for (const [, language, file, body] of blocks) {
    if (file) writeFileSync(join(shell.home.dir, file), body, {mode: 0o700})
    else if (language === 'sh') for (const command of body.trim().split(/(?<!\\)\n/)) await shell.run(command)
    else if (language === 'console') {
      let transcript = ''
      for (const [, command, shown] of body.matchAll(/^\$ (.*)\n((?:(?!\$ ).*\n)*)/gm)) {
        const output = await shell.run(command)
        transcript += `$ ${command}\n${output}`
        const stable = /verify crash-points|chronik crash /.test(command) ? conclusions : masked
        if (!rewrite) expect(stable(output), output).toEqual(stable(shown))
      }
      text = text.replace(body, () => transcript)
    }
  }
  if (rewrite) writeFileSync(path, text)
}

function hasGitWithFsync(): boolean {
  const [major, minor] = spawnSync('git', ['--version'], {encoding: 'utf8'}).stdout?.match(/\d+/g)?.map(Number) ?? []
  return major > 2 || (major === 2 && minor >= 36)
}

const isLinux = process.platform === 'linux'

describe('guides', {timeout: 900_000}, () => {
  it('README.md: a cluster', {tags: 'long'}, () => follow('README.md', 'Break a cluster'))
  it('README.md: Git', async ({skip}) => {
    skip(!isLinux || !hasGitWithFsync(), 'needs Linux and Git 2.36')
    await follow('README.md', 'Test a library')
  })
  it('README.md: etcd', {tags: 'long'}, async ({skip}) => {
    skip(!isLinux || !existsSync(join(cacheDir(), 'etcd-3.5.4')), 'needs Linux and `chronik engine install etcd@3.5.4`')
    await follow('README.md', 'A real bug in two commands')
  })
  it('break-a-cluster.md', () => follow('docs/break-a-cluster.md'))
  it('labs.md', {tags: 'long'}, () => follow('docs/labs.md'))
  it.runIf(isLinux)('your-program.md: a script', () => follow('docs/your-program.md', 'A script or a tool'))
  it.runIf(isLinux)('your-program.md: a server', {tags: 'long'}, () =>
    follow('docs/your-program.md', 'A single server'),
  )
  it('ci.md', {tags: 'long'}, () => follow('docs/ci.md'))
  it('kafka-config.md', {tags: 'long'}, async ({skip}) => {
    skip(!installedKafka() || !isLinux, 'needs Linux and `chronik engine install kafka`')
    await follow('docs/kafka-config.md')
  })
})
