// What must be equal in two runs for their coverage to add up. It has no secrets, ports or paths.
import {basename, dirname, join} from 'node:path'
import type {ClusterSnapshot} from '../../../../base/contracts/supervisor-protocol.ts'
import {invariant} from '../../../../base/invariant.ts'
import {packageRoot, packageVersion} from '../../../../base/package-root.ts'
import {knownSecrets} from '../../../../base/redaction/known-secrets.ts'
import {redacted} from '../../../../base/secrets.ts'
import {nodeConfigs} from '../../../../cluster/supervisor/files/plan.ts'
import {readSpec} from '../../../../cluster/supervisor/files/spec.ts'
import {engineOf, releaseOf} from '../../../../engines/index.ts'
import type {Identity} from '../../continuation/progress-file.ts'
import {digestsOf, filesOfCommand, withDependencies} from '../program-files.ts'

/** The nodes must be down. `flags`: those of the run that change what a crash may lose. */
export async function identityOf(
  snapshot: ClusterSnapshot,
  flags: Partial<Identity>,
  workloadFiles: readonly string[] = [],
): Promise<Identity> {
  const {dir} = snapshot
  const spec = readSpec(dir)
  invariant(spec !== undefined, 'a temporary cluster has a specification', {dir})
  const engine = await engineOf(spec)
  const options = spec.engineOptions ?? {}
  const [config] = nodeConfigs(dir, spec, dir)
  const {
    command,
    args,
    env = {},
  } = await engine.launch({...config, unsyncedDir: undefined}, {dir, options, plant: spec.plant})
  const named = filesOfCommand(command, [...args, options.binary ?? '', options.file?.path ?? '']).filter(
    path => !path.startsWith(`${dir}/`),
  )
  const ofProgram = named.some(isBuiltProgram) ? named.flatMap(withBundle) : withDependencies(named)
  const files = [...new Set([...ofProgram, ...withDependencies(workloadFiles)])]
  const variables = Object.entries(env).map(([name, value]) => `${name}=${value}`)
  const settings = Object.entries({...snapshot.settings, ...options.properties})
  const parts = {
    "chronik's version": packageVersion(),
    'the engine': snapshot.engine,
    'the release': await releaseOf(spec).catch(() => options.release),
    'the number of nodes': String(snapshot.nodes.length),
    '--controllers': spec.controllers?.length.toString(),
    '--plant': spec.plant,
    ...flags,
    ...Object.fromEntries(settings.map(([name, value]) => [`the setting ${name}`, redacted(name, String(value))])),
    // An engine file may derive it from the environment.
    'the command': options.file && portable([...variables, command, ...args], snapshot),
    ...Object.fromEntries([...(await digestsOf(files))].map(([name, digest]) => [`the contents of ${name}`, digest])),
  }
  return Object.fromEntries(Object.entries(parts).filter((part): part is [string, string] => part[1] !== undefined))
}

function isBuiltProgram(path: string): boolean {
  return dirname(path) === join(packageRoot(), 'dist')
}

/** A program of chronik's own build is started by a loader, beside which its bundle lies. */
function withBundle(path: string): string[] {
  const stem = join(dirname(path), basename(path).replace(/\.[cm]?js$/, ''))
  return filesOfCommand(path, [`${stem}.js`, `${stem}.cjs`])
}

/** Without directories, numbers that may be ports, and the cluster's id and name. */
function portable(words: string[], {dir, clusterId, cluster}: ClusterSnapshot): string {
  return knownSecrets
    .redactCommand(words)
    .map(word => word.replaceAll(dir, '').replaceAll(clusterId, 'ID').replaceAll(cluster, 'NAME'))
    .map(word => word.replace(/\/[^\s:=,]*\//g, '').replace(/\b\d{4,5}\b/g, 'N'))
    .join(' ')
}
