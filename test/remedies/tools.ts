// The brokers' own tools, which are installed like the brokers.
import {mkdirSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {packageRoot} from '../../src/base/package-root.ts'
import {ETCD} from '../../src/engines/etcd/program.ts'
import {type GoProgram, installProgram} from '../../src/engines/go-program.ts'
import {NATS_SERVER} from '../../src/engines/nats/program.ts'
import {sh} from '../../src/engines/remedies/commands.ts'

/** `go install` refuses etcd's own modules, whose go.mod files have replace directives. */
function etcdTool(name: string): GoProgram {
  const module = `go.etcd.io/etcd/${name}/v3`
  const source: GoProgram['source'] = release => ({
    args: ['-mod=mod', '-buildvcs=false', module],
    files: {'go.mod': `module tool\n\ngo 1.21\n\nrequire ${module} v${release}\n`},
  })
  return {...ETCD, engine: `tool-${name}`, title: name, executable: name, source}
}

export const ETCD_TOOLS = ['etcdctl', 'etcdutl'].map(etcdTool)

export const NATS_CLI: GoProgram = {
  ...NATS_SERVER,
  engine: 'tool-nats',
  title: 'nats',
  executable: 'nats',
  latest: '0.5.1',
  oldest: {release: '0.5.1', lack: 'has other commands for backups'},
  source: release => ({args: [`github.com/nats-io/natscli/nats@v${release}`]}),
}

/** Returns a PATH that begins with these programs. */
export async function installed(programs: readonly GoProgram[]): Promise<string> {
  const homes: string[] = []
  for (const program of programs) homes.push((await installProgram(program, {options: {}, log() {}})).home)
  return [...homes, process.env.PATH].join(':')
}

/** Returns a PATH that also has the chronik of this checkout. */
export function withChronik(work: string, path: string): string {
  const bin = join(work, 'bin')
  mkdirSync(bin)
  const command = sh`exec ${process.execPath} ${join(packageRoot(), 'bin/run.js')} "$@"`
  writeFileSync(join(bin, 'chronik'), `#!/bin/sh\n${command.text}\n`, {mode: 0o755})
  return `${bin}:${path}`
}
