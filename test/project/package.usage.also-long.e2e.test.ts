import {execFileSync, spawnSync} from 'node:child_process'
import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import {homedir} from 'node:os'
import {join} from 'node:path'
import {beforeAll, describe, expect, it} from 'vitest'
import {projectRoot} from '../helpers/chronik.ts'
import {sampled, sized} from '../helpers/sized.ts'
import {tempDir} from '../helpers/temp-dir.ts'

const dir = tempDir()
const home = join(dir, 'home')
let tarball = ''
let sizes = new Map<string, number>()
let names: string[] = []

/** CI does what npm would do, and the long tier lets npm do it. */
const ways = sized<Record<string, (into: string) => void>>({
  ci: {'beside the packages that it depends on': unpack},
  long: {
    'from a tarball': into => npm(['install', tarball], into),
    'from a git URL': into => {
      execFileSync('git', ['clone', '-q', projectRoot, join(dir, 'clone')])
      npm(['install', `git+file://${join(dir, 'clone')}`], into)
    },
  },
})

function npm(args: string[], cwd: string): string {
  const env = {
    ...process.env,
    npm_config_loglevel: 'error',
    npm_config_cache: process.env.npm_config_cache ?? join(homedir(), '.npm'),
    npm_config_prefer_offline: 'true',
  }
  const done = spawnSync('npm', args, {cwd, encoding: 'utf8', env})
  if (done.status !== 0) throw new Error(`npm ${args.join(' ')} exited ${done.status}\n${done.stdout}\n${done.stderr}`)
  return done.stdout
}

function filesIn(folder: string): string[] {
  return readdirSync(join(projectRoot, folder), {recursive: true})
    .map(name => `${folder}/${name}`)
    .filter(path => statSync(join(projectRoot, path)).isFile())
}

function unpack(into: string): void {
  const lock = JSON.parse(readFileSync(join(projectRoot, 'package-lock.json'), 'utf8'))
  for (const [path, {dev}] of Object.entries<{dev?: boolean}>(lock.packages))
    if (path && !dev && existsSync(join(projectRoot, path)))
      cpSync(join(projectRoot, path), join(into, path), {recursive: true})
  const packages = join(into, 'node_modules')
  execFileSync('tar', ['-xzf', tarball, '-C', packages])
  renameSync(join(packages, 'package'), join(packages, 'chronik'))
  mkdirSync(join(packages, '.bin'))
  symlinkSync('../chronik/bin/run.js', join(packages, '.bin', 'chronik'))
}

beforeAll(() => {
  // What is packed is what was built: building again would pull the programs from under tests that run beside this one.
  const packed = JSON.parse(npm(['pack', '--json', '--ignore-scripts', '--pack-destination', dir], projectRoot))
  const entry = Array.isArray(packed) ? packed[0] : (Object.values(packed)[0] as typeof packed)
  tarball = join(dir, entry.filename)
  sizes = new Map(entry.files.map((f: {path: string; size: number}) => [f.path, f.size]))
  names = [...sizes.keys()].sort()
  mkdirSync(home)
}, 180_000)

describe('package', () => {
  it('holds what is needed and no more', () => {
    const kinds = new Set(
      names.map(name =>
        name
          .replace(/\.map$/, '')
          .replace(/^dist\/chunks\/.*\.mjs$/, 'dist/chunks/*.mjs')
          .replace(/^dist\/commands\/.*\.mjs$/, 'dist/commands/*.mjs')
          .replace(/^dist\/labs\/.*\.mjs$/, 'dist/labs/*.mjs')
          .replace(/^dist\/nats-.*client\.mjs$/, 'dist/nats-client.mjs')
          .replace(/^dist\/hooks\/.*\.mjs$/, 'dist/hooks/*.mjs')
          .replace(/^dist\/types\/(.*\.d\.ts|package\.json)$/, 'dist/types/**'),
      ),
    )
    expect([...kinds].sort()).toEqual(
      [
        'CHANGELOG.md',
        'LICENSE',
        'NOTICE',
        'README.md',
        'THIRD-PARTY.txt',
        'bin/package.json',
        'bin/run.js',
        'dist/chunks/*.mjs',
        'dist/cli.mjs',
        'dist/commands/*.mjs',
        'dist/hooks/*.mjs',
        'dist/index.cjs',
        'dist/index.d.cts',
        'dist/index.d.ts',
        'dist/index.mjs',
        'dist/lab.d.ts',
        'dist/lab.mjs',
        'dist/labs/*.mjs',
        'dist/labs/index.json',
        'dist/node-planted.cjs',
        'dist/node-planted.js',
        'dist/node.cjs',
        'dist/node.js',
        'dist/certificates.mjs',
        'dist/patterns.mjs',
        'dist/nats-client.mjs',
        'dist/avro.mjs',
        'dist/protobuf.mjs',
        'dist/protobuf-descriptor.mjs',
        'dist/rabbitmq-client.mjs',
        'dist/engine.d.ts',
        'dist/engine.mjs',
        'dist/report/page.css',
        'dist/report/page.js',
        'dist/second-client.cjs',
        'dist/second-client.js',
        'dist/sim-worker.mjs',
        'dist/suite-host.js',
        'dist/suite-host.cjs',
        'dist/supervisor.js',
        'dist/supervisor.cjs',
        'dist/types/**',
        'dist/yaml.cjs',
        'dist/protojson.mjs',
        // Whatever the manual tells a user to run or read.
        ...filesIn('docs'),
        ...filesIn('examples'),
        ...filesIn('hooks'),
        ...filesIn('starters'),
        ...readdirSync(join(projectRoot, 'java')).map(name => `java/${name}`),
        'native/SHA256SUMS',
        'native/build.sh',
        ...filesIn('native/dwarf'),
        ...filesIn('native/highway'),
        ...readdirSync(join(projectRoot, 'native')).flatMap(name =>
          /\.(c|h|lds)$/.test(name) ? `native/${name}` : [],
        ),
        'native/tracer-arm64',
        'native/tracer-x64',
        'native/unsynced-arm64.so',
        'native/unsynced-x64.so',
        'oclif.manifest.json',
        'package.json',
      ].sort(),
    )
    expect(statSync(tarball).size).toBeLessThan(12_300_000)
    // A compiler that slips into the bundle of every command is 7 MB to read at each start.
    expect([...sizes].filter(([name, size]) => name.startsWith('dist/chunks/') && size > 1_500_000)).toEqual([])
  })

  it('has the source map of every bundle', () => {
    const bundles = names.filter(name => /^dist\/(chunks\/.*|cli|node|supervisor|suite-host)\.[cm]?js$/.test(name))
    expect(bundles.filter(name => !sizes.has(`${name}.map`))).toEqual([])
  })

  it('names no path of the machine that built it', () => {
    for (const name of names.filter(n => /\.([cm]?js|json|map)$/.test(n)))
      expect(readFileSync(join(projectRoot, name), 'utf8').includes(projectRoot), name).toBe(false)
  })

  it('credits the packages whose code it contains', () => {
    const credits = readFileSync(join(projectRoot, 'THIRD-PARTY.txt'), 'utf8')
    for (const name of ['@oclif/core', '@platformatic/kafka', 'execa', 'ink', 'kafkajs', 'react', 'tree-kill', 'zod']) {
      const {version} = JSON.parse(readFileSync(join(projectRoot, 'node_modules', name, 'package.json'), 'utf8'))
      expect(credits).toContain(`\n${name} ${version}\n`)
    }
  })
})

describe.each(sampled(Object.entries(ways)))('installed %s', {timeout: 180_000}, (way, install) => {
  const installed = join(dir, `Übung ${way}`)

  function chronik(...args: string[]): {code: number | null; stdout: string; stderr: string} {
    const done = spawnSync(join(installed, 'node_modules', '.bin', 'chronik'), args, {
      cwd: installed,
      encoding: 'utf8',
      env: {
        PATH: process.env.PATH,
        HOME: home,
        SHELL: '/bin/bash',
        NO_COLOR: '1',
        CHRONIK_TEST_RUN: process.env.CHRONIK_TEST_RUN,
      },
    })
    return {code: done.status, stdout: done.stdout, stderr: done.stderr}
  }

  beforeAll(() => {
    mkdirSync(installed)
    writeFileSync(join(installed, 'package.json'), JSON.stringify({name: 'elsewhere', private: true}))
    install(installed)
  }, 600_000)

  it('it shows its help and its version', () => {
    expect(chronik('--version').stdout).toBe(
      `chronik ${JSON.parse(readFileSync(join(projectRoot, 'package.json'), 'utf8')).version}\n`,
    )
    const help = chronik('help')
    expect(help.code).toBe(0)
    expect(help.stdout).toContain('chronik cluster up')
    const kill = chronik('kill', '-h')
    expect(kill.code).toBe(0)
    expect(kill.stdout).toContain('--leader')
  })

  it.each(sized({ci: [], long: ['3']}))('it starts a cluster of %s nodes, kills its leader and removes it', nodes => {
    const here = ['--dir', join(dir, 'cluster')]
    const up = chronik('cluster', 'up', '--new-ports', '-n', nodes, ...here)
    expect(up.stderr + up.stdout).toContain('LEADER')
    expect(up.code).toBe(0)
    expect(chronik('kill', '--leader', ...here).code).toBe(0)
    expect(chronik('cluster', 'purge', '--yes', ...here).code).toBe(0)
    expect(existsSync(join(dir, 'cluster'))).toBe(false)
  })

  it('it judges a lab in TypeScript, which finds its types', () => {
    expect(chronik('lab', 'new', 'first').code).toBe(0)
    const compiler = sized({ci: 'typescript-native', long: 'typescript'})
    const types = spawnSync(process.execPath, [join(projectRoot, 'node_modules', compiler, 'bin/tsc'), '-p', '.'], {
      cwd: installed,
      encoding: 'utf8',
    })
    expect(types.stdout).toBe('')
    expect(types.status).toBe(0)
    const verified = chronik('verify', './first.ts', '--json')
    expect(verified.code, verified.stdout + verified.stderr).toBe(0)
    expect(JSON.parse(verified.stdout).counts).toMatchObject({passed: 3, failed: 0, unknown: 0})
  })

  it.each(sized({ci: [], long: ['server/engine.ts']}))('it runs an example from its own folder', example => {
    const checked = chronik('engine', 'check', `node_modules/chronik/examples/${example}`)
    expect(checked.code, checked.stdout + checked.stderr).toBe(0)
  })

  it('the library loads without ES modules, as in Jest, and has CommonJS types', () => {
    const source = "import {startCluster} from 'chronik'\nstartCluster({nodes: 1, topics: ['a']}).then(c => c.end())\n"
    writeFileSync(join(installed, 'library.cts'), source)
    const node = (...args: string[]) => spawnSync(process.execPath, args, {cwd: installed, encoding: 'utf8'})
    const tsc = join(projectRoot, 'node_modules/typescript-native/bin/tsc')
    expect(node(tsc, '--ignoreConfig', '--module', 'node16', '--strict', '--skipLibCheck', 'library.cts').stdout).toBe(
      '',
    )
    expect(node('--no-experimental-require-module', 'library.cjs')).toMatchObject({status: 0, stderr: ''})
    expect(readFileSync(join(projectRoot, 'dist/index.cjs'), 'utf8').match(/(?<![.\w$])import\(.{40}/g)).toBeNull()
  })

  it('it completes its commands in a shell', () => {
    const shell = chronik('autocomplete', 'script', 'bash')
    expect(shell.stderr).toBe('')
    expect(shell.code).toBe(0)
    expect(shell.stdout).toContain('chronik')
    expect(chronik('autocomplete', '--refresh-cache').code).toBe(0)
  })
})
