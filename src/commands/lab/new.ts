import {existsSync, writeFileSync} from 'node:fs'
import {createRequire} from 'node:module'
import {join, relative, resolve} from 'node:path'
import {EXIT, type ExitCode, UsageError} from '../../base/errors.ts'
import {oneLine} from '../../base/one-line.ts'
import {packageRoot} from '../../base/package-root.ts'
import {BaseCommand} from '../../cli/base.ts'

export default class LabNew extends BaseCommand {
  static override summary =
    'Create a lab (a custom test) in the current directory, and a tsconfig.json if there is none.'
  static override usage = 'NAME'
  static override examples = ['chronik lab new lost-follower', 'chronik verify ./lost-follower.ts']
  static override strict = false

  protected async execute(): Promise<ExitCode> {
    if (this.words.length !== 1) throw new UsageError('Specify one lab name.', 'chronik lab new lost-follower')
    const [name] = this.words
    if (!/^[a-z0-9][a-z0-9-]{0,62}$/.test(name))
      throw new UsageError(
        `Invalid lab name "${oneLine(name.slice(0, 80))}": use 1 to 63 lowercase letters, digits or hyphens; do not start with a hyphen.`,
      )
    const file = resolve(`${name}.ts`)
    if (existsSync(file)) throw new UsageError(`${name}.ts already exists and was not changed.`)
    writeFileSync(file, starter(name), {flag: 'wx'})
    const config = resolve('tsconfig.json')
    const fresh = !existsSync(config)
    if (fresh) writeFileSync(config, `${JSON.stringify(tsconfig(), null, 2)}\n`, {flag: 'wx'})
    if (this.asJson) this.json({file, tsconfig: fresh ? config : null})
    else {
      this.out(`${name}.ts`)
      this.out(fresh ? 'tsconfig.json' : 'tsconfig.json already exists and was not changed')
    }
    this.next(`chronik verify ./${name}.ts`)
    return EXIT.ok
  }
}

function tsconfig() {
  return {
    compilerOptions: {
      target: 'es2022',
      module: 'esnext',
      moduleResolution: 'bundler',
      strict: true,
      noEmit: true,
      skipLibCheck: true,
      ...pathsFromHere(),
    },
    include: ['*.ts'],
  }
}

/** Where the types of `chronik/lab` lie, unless chronik is installed beside the lab, where every tool finds them. */
function pathsFromHere(): {paths?: Record<string, string[]>} {
  try {
    createRequire(resolve('x.js')).resolve('chronik/lab')
    return {}
  } catch {
    const types = join(packageRoot(), 'dist', 'lab.d.ts')
    const near = relative(process.cwd(), types)
    return {paths: {'chronik/lab': [near.startsWith('..') ? types : `./${near}`]}}
  }
}

function starter(name: string): string {
  return `import {lab} from 'chronik/lab'

// Run it:  chronik verify ./${name}.ts      Reference: docs/labs.md and the types of 'chronik/lab'.
export default lab('${name.replaceAll('-', ' ')}', async ({cluster, load, check, note}) => {
  await load.start({rate: 50, acks: 'all'})

  // A node has an id, and the methods kill, stop, start, pause and resume. cluster.node(1) is n1.
  const leader = await cluster.leader()
  const follower = await cluster.follower()
  note(\`n\${leader.id} leads, n\${follower.id} is paused\`)

  // Inject a fault, and require that writes are still acknowledged.
  // To see the lab fail, also pause the leader (await leader.pause()), which leaves no majority.
  await follower.pause()
  await load.acknowledged(50, {withinMs: 10_000})
  await follower.resume()
  await cluster.until(follower.caughtUp, {withinMs: 10_000})

  // Check the outcome. A lab without checks is reported as unknown.
  check.equal('same log as the leader', await follower.logHash(), await (await cluster.leader()).logHash())
  check.history('nothing lost', await load.stop())
})
`
}
