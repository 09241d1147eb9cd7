// Follows each guide from top to bottom. A block with a file name is saved, and an `sh` block is run. A `console` block
// is run on a terminal, and compared with its output. Commands must exit 0, unless they end in `# exits N`. Blocks in
// other languages, such as `shell`, are not run. With CHRONIK_REWRITE=1, the output is written into the page instead.
import {spawn, spawnSync} from 'node:child_process'
import {cpSync, existsSync, readFileSync, writeFileSync} from 'node:fs'
import {homedir} from 'node:os'
import {join} from 'node:path'
import {expect, it, onTestFinished} from 'vitest'
import {describeCpuShare} from '../../src/base/units.ts'
import {cacheDir} from '../../src/engines/releases.ts'
import {Home, outcome, projectRoot} from '../helpers/chronik.ts'
import {installedKafka} from '../helpers/installed-kafka.ts'
import {hasPseudoTerminal, PseudoTerminal} from '../helpers/pseudo-terminal.ts'
import {sampled} from '../helpers/sized.ts'
import {abridged, masked, TRANSCRIPT_COLUMNS, turnsOf} from '../helpers/transcripts.ts'

const isLinux = process.platform === 'linux'
const [BUSY] = `${describeCpuShare(1, 1)}`.split(':')
const rewrite = process.env.CHRONIK_REWRITE === '1'

/** Runs commands in an empty home directory, and keeps exported variables between them. */
class Shell {
  readonly home = new Home()
  readonly #env: NodeJS.ProcessEnv = {
    ...this.home.env,
    // Kafka is installed here.
    XDG_CACHE_HOME: process.env.XDG_CACHE_HOME ?? join(homedir(), '.cache'),
  }

  async run(command: string): Promise<void> {
    this.#keepVariable(command)
    const child = spawn('sh', ['-c', command], {cwd: this.home.dir, env: this.#env, stdio: ['ignore', 'pipe', 'pipe']})
    const {code, stdout, stderr} = await outcome(child)
    expectExitCode(command, code, stdout + stderr)
  }

  /** Returns the standard output. chronik wraps its lines only on a terminal. */
  async runOnTerminal(command: string): Promise<string> {
    this.#keepVariable(command)
    const script = 'sh -c "$0" </dev/null 2>~/.stderr; echo $? >~/.exit-code'
    const terminal = new PseudoTerminal(['sh', '-c', script, command], {
      columns: TRANSCRIPT_COLUMNS,
      rows: 50,
      cwd: this.home.dir,
      env: this.#env,
    })
    onTestFinished(() => terminal.kill())
    await terminal.ended
    const stdout = terminal.output.replaceAll('\r\n', '\n').replace(/^PID \d+\.\n/, '')
    const read = (name: string): string => readFileSync(join(this.home.dir, name), 'utf8')
    expectExitCode(command, Number(read('.exit-code')), stdout + read('.stderr'))
    return stdout
      .replaceAll(this.home.dir, '~')
      .replaceAll(cacheDir(), '~/.cache/chronik')
      .replace(new RegExp(`^${BUSY}.*\n`, 'gm'), '')
  }

  #keepVariable(command: string): void {
    const variable = /^(?:export|unset) (\w+)(?:='([^']*)'|=(\S+))?$/.exec(command)
    if (variable) this.#env[variable[1]] = variable[2] ?? variable[3]
  }
}

function expectExitCode(command: string, code: number | null, output: string): void {
  expect(code, `${command}\n${output}`).toBe(Number(/# exits (\d+)$/.exec(command)?.[1] ?? 0))
}

/**
 * The verdicts and the diagnosis of a crash search. Its trace and log depend on the program's version and on timing, and
 * so does whether a finding is printed early and named again at the end.
 */
function conclusions(output: string): string[] {
  const conclusion =
    /^(PASS|FAIL)( +[\d.]+|: \w+ findings?)|^ +(cause|fix|where) .*|\d+ passed, \d+ failed, \d+ unknown/gm
  return [...new Set(output.match(conclusion))].sort()
}

/** The result and the title of each step of a suite. What a step has measured depends on timing. */
function steps(output: string): string[] {
  return output.match(/^(PASS|FAIL) +\d+ +\S+( \S+)*/gm) ?? []
}

/** Returns the part of a command's output that is the same in every run. */
function stablePart(command: string, output: string): string | string[] {
  if (/verify crash-(points|tests)|chronik crash /.test(command)) return conclusions(output)
  return command.includes('verify recovery') ? steps(output) : masked(output)
}

interface Part {
  /** Only the sections with these headings are followed, in this order and without their subsections. */
  headings?: string[]
  /** The transcripts leave out the lines that this matches. */
  omitted?: RegExp
}

async function follow(page: string, {headings, omitted}: Part = {}): Promise<void> {
  const shell = new Shell()
  onTestFinished(() => shell.home.remove())
  cpSync(join(projectRoot, 'examples'), join(shell.home.dir, 'examples'), {recursive: true})
  const path = join(projectRoot, page)
  let text = readFileSync(path, 'utf8')
  const sections = text.split(/^#{2,} /m)
  const parts = headings?.map(heading => sections.find(one => one.startsWith(`${heading}\n`)) ?? '') ?? [text]
  const blocks = parts.flatMap(part => {
    const found = [...part.matchAll(/^```(\w+) ?(\S*)\n(.*?)^```$/gms)]
    expect(found).not.toEqual([])
    return found
  })
  for (const [, language, file, body] of blocks) {
    if (file) writeFileSync(join(shell.home.dir, file), body, {mode: 0o700})
    else if (language === 'sh') for (const command of body.trim().split(/(?<!\\)\n/)) await shell.run(command)
    else if (language === 'console') {
      let transcript = ''
      for (const {command, shown} of turnsOf(body)) {
        const output = abridged(await shell.runOnTerminal(command), omitted)
        transcript += `$ ${command}\n${output}`
        if (!rewrite) expect(stablePart(command, output), output).toEqual(stablePart(command, shown))
      }
      text = text.replace(`\`\`\`console\n${body}`, () => `\`\`\`console\n${transcript}`)
    }
  }
  if (rewrite) writeFileSync(path, text)
}

function hasGitWithFsync(): boolean {
  const [major, minor] = spawnSync('git', ['--version'], {encoding: 'utf8'}).stdout?.match(/\d+/g)?.map(Number) ?? []
  return major > 2 || (major === 2 && minor >= 36)
}

/** The lines of a crash search that count its work, name its files, or repeat a finding. */
const BOOKKEEPING = /^(NOTE |report |rerun:)|^ +(files|see|next) |\(see above\)$/

interface Guide extends Part {
  title: string
  page: string
  needs?: [what: string, isThere: () => boolean]
}

const GUIDES: Guide[] = [
  {title: 'README.md: a cluster', page: 'README.md', headings: ['The four commands']},
  {title: 'break-a-cluster.md', page: 'docs/break-a-cluster.md'},
  {title: 'labs.md', page: 'docs/labs.md'},
  {
    title: 'README.md: Git',
    page: 'README.md',
    headings: ['Test a library or a script'],
    needs: ['Linux and Git 2.36', () => isLinux && hasGitWithFsync()],
  },
  {
    title: 'your-program.md: a server',
    page: 'docs/your-program.md',
    headings: ['A single server'],
    omitted: BOOKKEEPING,
    needs: ['Linux', () => isLinux],
  },
  {
    title: 'your-program.md: a script',
    page: 'docs/your-program.md',
    headings: ['A script or a tool', 'Fix the bug and keep the test'],
    needs: ['Linux', () => isLinux],
  },
  {
    title: 'README.md: etcd',
    page: 'README.md',
    headings: ['Watch it find one'],
    omitted: BOOKKEEPING,
    needs: [
      'Linux and `chronik engine install etcd@3.5.4`',
      () => isLinux && existsSync(join(cacheDir(), 'etcd-3.5.4')),
    ],
  },
  {title: 'ci.md', page: 'docs/ci.md'},
  {
    title: 'kafka-config.md',
    page: 'docs/kafka-config.md',
    needs: ['Linux and `chronik engine install kafka`', () => isLinux && Boolean(installedKafka())],
  },
]

for (const {title, page, needs, ...part} of sampled(GUIDES))
  it(title, {timeout: 900_000}, async ({skip}) => {
    skip(!hasPseudoTerminal, 'needs script or Python 3 for a pseudo-terminal')
    if (needs) skip(!needs[1](), `needs ${needs[0]}`)
    await follow(page, part)
  })
