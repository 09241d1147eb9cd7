// The script that repeats a finding with Node.js and the broker alone.
import type {StandaloneScript} from '../../../base/contracts/generated-calls.ts'
import type {ServerPlan} from '../../../base/contracts/restart-case.ts'
import {literal, SECRET_READER, secretsOfLab} from '../../../base/finding/lab-file.ts'
import {isDistinctive} from '../../../base/redaction/echoes.ts'
import {knownSecrets} from '../../../base/redaction/known-secrets.ts'
import {hasTimer} from '../../../workloads/generated/arguments.ts'
import type {SequenceRun} from '../sequence-run.ts'
import type {NodeLaunch} from '../server.ts'

/**
 * Its names begin with `$`, so that they differ from those of the engine's prelude. It has no dynamic import, because
 * the build renames those, also in strings.
 */
const HARNESS = `const $fs = process.getBuiltinModule('node:fs')
const $path = process.getBuiltinModule('node:path')
const {spawn: $spawn} = process.getBuiltinModule('node:child_process')
const {setTimeout: $sleep} = process.getBuiltinModule('node:timers/promises')
const $dir = $fs.mkdtempSync($path.join(process.getBuiltinModule('node:os').tmpdir(), 'restart-'))
const $here = $path.dirname(process.getBuiltinModule('node:url').fileURLToPath(import.meta.url))
for (const [at, node] of $nodes.entries()) {
  const place = text => text.replaceAll('{dir}', $dir)
  for (const [file, text] of Object.entries(node.files)) {
    $fs.mkdirSync($path.dirname(place(file)), {recursive: true})
    $fs.writeFileSync(place(file), place(text))
  }
  $fs.mkdirSync(place(node.dataDir), {recursive: true})
  const formatted = $path.join($here, \`n\${at + 1}\`)
  if ($fs.existsSync(formatted)) $fs.cpSync(formatted, place(node.dataDir), {recursive: true})
  node.command = node.command.map(place)
  node.cwd &&= place(node.cwd)
  node.env = JSON.parse(place(JSON.stringify(node.env)))
}
process.on('SIGINT', () => process.exit(130))
process.on('exit', () => {
  for (const {child} of $nodes) if (child) process.kill(-child.pid, 'SIGKILL')
  $fs.rmSync($dir, {recursive: true, force: true, maxRetries: 5})
})

async function $retry(work) {
  for (const until = Date.now() + 90_000; ; await $sleep(200))
    try {
      return await work()
    } catch (error) {
      if (Date.now() > until) throw error
    }
}

async function $start() {
  for (const node of $nodes.filter(({child}) => !child)) {
    const stdio = ['ignore', ...Array(2).fill(process.env.VERBOSE ? 'inherit' : 'ignore')]
    node.child = $spawn(node.command[0], node.command.slice(1), {cwd: node.cwd, env: {...process.env, ...node.env}, stdio, detached: true})
    node.exited = new Promise(resolve => node.child.on('exit', resolve)).then(code => {
      node.child = undefined
      if (node.isEnding) return
      console.log(\`A node has exited with code \${code}. VERBOSE=1 shows its output.\`)
      process.exit(1)
    })
    node.isEnding = false
  }
  await $retry(connect)
}

async function $end(signal, nodes = $nodes.filter(({child}) => child)) {
  for (const node of nodes) {
    node.isEnding = true
    process.kill(-node.child.pid, signal)
  }
  await Promise.all(nodes.map(node => node.exited))
}

function $leaves(value, path = '') {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return [[path, JSON.stringify(value)]]
  return Object.entries(value).flatMap(([key, field]) => $leaves(field, path ? \`\${path}/\${key}\` : key))
}

// A state with another layout than the report's is compared as a whole.
function $compare(...states) {
  const [before, after] = states.map(state => new Map($leaves(state)))
  const all = [...new Set([...before.keys(), ...after.keys()])]
  const named = all.filter(path => $paths.some(one => \`\${path}/\`.startsWith(\`\${one}/\`)))
  const hasLayout = $paths.some(path => states.some(state => path.split('/')[0] in Object(state)))
  const changed = (hasLayout ? named : all).filter(path => before.get(path) !== after.get(path))
  for (const path of changed) console.log(\`\${path}: \${before.get(path) ?? 'absent'} before, \${after.get(path) ?? 'absent'} after\`)
  if (changed.length === 0) console.log('The state is the same.')
  process.exit(changed.length > 0 ? 1 : 0)
}`

/** It exits with 2, because 0 and 1 are the script's verdicts. */
const READ_SECRET = `function ${SECRET_READER}(name) {
  if (process.env[name]) return process.env[name]
  console.error(\`Set the environment variable \${name} to its secret.\`)
  process.exit(2)
}`

/** Why no script can repeat a finding, if none can. */
export function whyNoScript(
  script: StandaloneScript | undefined,
  {restarts}: ServerPlan,
  run: SequenceRun,
): string | undefined {
  if (!script) return 'the engine has no `script`'
  if (restarts.includes('power loss')) return 'it needs a power loss'
  if (run.failure?.isOfCopy) return 'it compares a copy with its origin'
  return run.failure?.across === 'replica' ? 'it compares replicas' : undefined
}

/** Undefined if the engine's own code has a secret, which cannot be replaced in it. */
export function scriptOf(
  script: StandaloneScript,
  {restarts, nodes}: ServerPlan,
  {made, scope, failure}: SequenceRun,
  launches: readonly NodeLaunch[],
): string | undefined {
  const paths = failure?.differences.map(({path}) => path) ?? []
  // The script does not read until the state is quiet, so it waits for work that a broker does once a second.
  const waitMs = (made.some(({args}) => hasTimer(args)) ? 4_000 : 3_000) + (nodes > 1 ? 5_000 : 0)
  const rounds = restarts.flatMap((restart, round) => [
    '',
    ...(restart === 'absence'
      ? ["await $end('SIGTERM', $nodes.slice(-1))", 'await $sleep(15_000)', 'await $retry(connect)']
      : []),
    ...made.filter(call => call.round === round).flatMap(call => call.statements.map(statement => `${statement};`)),
    `await $sleep(${waitMs})`,
    ...(round === restarts.length - 1 ? ['const $before = await $retry($state)'] : []),
    `await $end('${restart === 'kill' ? 'SIGKILL' : 'SIGTERM'}')`,
    'await $start()',
  ])
  const portable = launches.map(({dir, client: _, ...launch}) =>
    JSON.parse(JSON.stringify(launch).replaceAll(dir, '{dir}')),
  )
  const ofEngine = [script.prelude, script.state(scope, paths), ...rounds]
  if (ofEngine.some(code => knownSecrets.spansIn(code).some(({value}) => isDistinctive(value)))) return undefined
  const started = literal(portable)
  return `${[
    '// Run it with Node.js 20.16 or later. It exits with 1 if the restart changes the state. The calls are at the end.',
    ...(secretsOfLab(started).length > 0 ? [READ_SECRET] : []),
    `const $nodes = ${started}`,
    `const $paths = ${JSON.stringify(paths)}`,
    `const {host, port} = ${JSON.stringify(launches[0].client)}`,
    HARNESS,
    '',
    script.prelude,
    `const $state = async () => (${script.state(scope, paths)})`,
    '',
    'await $start()',
    ...rounds,
    `await $sleep(${waitMs})`,
    '$compare($before, await $retry($state))',
  ].join('\n')}\n`
}
