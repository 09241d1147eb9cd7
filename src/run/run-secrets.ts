// The secrets that are known before a run starts anything. The supervisors add those of their nodes.
import {secretsGiven, secretsInShell} from '../base/redaction/collect.ts'
import {knownSecrets} from '../base/redaction/known-secrets.ts'
import type {Secret} from '../base/secrets.ts'
import {followSecretsOf} from '../cluster/supervisor/files/secrets-file.ts'
import {readSpecFile, specPath} from '../cluster/supervisor/files/spec.ts'
import {COMMAND_PARTS, redactRequest} from '../lab/request.ts'
import type {ResolvedRun} from './resolved-run.ts'

/** A suite host tells its parent of the secrets that it learns. Unlike an event, this is neither shown nor stored. */
export interface SecretsLine {
  say: 'secrets'
  secrets: readonly Secret[]
}

/** `hostEnv`: the environment of the suite host, which its nodes may inherit. */
export function learnSecretsOf(run: ResolvedRun, hostEnv: NodeJS.ProcessEnv): void {
  const {request, cluster, engineOptions, app, commandEnv} = run
  const cwd = process.cwd()
  const spec = cluster && readSpecFile(specPath(cluster.dir))
  const {properties, attached} = (cluster ? spec?.engineOptions : engineOptions) ?? {}
  const login = {'sasl.password': attached?.credentials?.login?.password}
  // The service's options may come from its configuration file instead of the request.
  const named = [properties, login, app?.env, app?.extraEnv, ...(app?.kinds.map(kind => kind.headers) ?? [])]
  const ofApp = [app?.feed, app?.done, app?.sent, app?.reset, app?.registry]
  const commands = [...COMMAND_PARTS.map(part => request[part]), ...ofApp]
  knownSecrets.setEnvironment({...hostEnv, ...commandEnv})
  knownSecrets.add([
    ...redactRequest(request).secrets,
    ...secretsGiven({words: app?.command, cwd}),
    ...named.flatMap(values => secretsGiven({values})),
    ...commands.flatMap(command => secretsInShell(command ?? '', cwd)),
  ])
  if (cluster && spec?.engineOptions?.file) followSecretsOf(cluster.dir)
}
