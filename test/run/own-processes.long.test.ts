// The death of one of chronik's own processes gives no verdict. The same death of the program is a failure.
import {writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {describe, expect, it, onTestFinished} from 'vitest'
import {Home, projectRoot} from '../helpers/chronik.ts'
import {canTrace} from '../search/crash/subjects/programs/search.ts'

async function outcomeOf(args: string[], files: Record<string, string> = {}) {
  const home = new Home()
  onTestFinished(() => home.remove())
  for (const [name, text] of Object.entries(files)) writeFileSync(join(home.dir, name), text)
  const {code, stdout} = await home.run([...args, '--json', '--fail-fast'])
  const {counts, error} = JSON.parse(stdout)
  return {code, hasFailed: counts.failed > 0, error: error?.code}
}

const FAILED = {code: 1, hasFailed: true, error: undefined}
const TRACER_DIED = {code: 3, hasFailed: false, error: 'CHRONIK_TRACER_DIED'}

describe.runIf(canTrace)('a lab', () => {
  it.for([
    ['the tracer', 'TracerPid', TRACER_DIED],
    ['the supervisor', 'PPid', {code: 5, hasFailed: false, error: 'CHRONIK_SUPERVISOR_GONE'}],
    ['the node itself', 'Pid', FAILED],
  ] as const)('that kills %s', async ([, field, expected]) => {
    const lab = `import {readFileSync} from 'node:fs'
      import {lab} from 'chronik/lab'
      export default lab('kills', async ({check, cluster, load}) => {
        await load.start({rate: 20})
        await load.acknowledged(2, {withinMs: 10_000})
        const status = readFileSync('/proc/' + cluster.snapshot().nodes[0].pid + '/status', 'utf8')
        process.kill(Number(/^${field}:\\s+([1-9]\\d*)/m.exec(status)[1]), 'SIGKILL')
        await cluster.until(({snapshot}) => snapshot.nodes[0].state !== 'up', {withinMs: 10_000}).catch(() => {})
        check.that('the node is still there', false)
      })`
    const engine = join(projectRoot, 'test/servers/store/engine.ts')
    expect(await outcomeOf(['verify', './lab.mjs', '-e', engine, '--power-loss'], {'lab.mjs': lab})).toEqual(expected)
  })
})

describe.runIf(canTrace)('a crash search', () => {
  const TRACER = `$(sed -n 's/^TracerPid:[^0-9]*//p' /proc/$$/status)`
  const command = (run: string, check: string) => ['crash', '--run', run, '--check', check, '--jobs', '1']

  it.for([
    ['check kills the tracer', command('echo > f', `test -s f || { kill -9 ${TRACER}; sleep 60; }`), TRACER_DIED],
    ['check kills itself', command('echo > f', 'test -s f || test ! -e f || kill -9 $$'), FAILED],
    ['background process kills the tracer', command(`t=${TRACER}; (echo > f; kill -9 $t) &`, 'true'), TRACER_DIED],
    ['adapter kills the tracer', ['crash', '--adapter', `read -r _; kill -9 ${TRACER}; sleep 60`], TRACER_DIED],
  ] as const)('whose %s', async ([, args, expected]) => {
    expect(await outcomeOf([...args])).toEqual(expected)
  })
})
