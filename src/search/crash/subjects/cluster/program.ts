// Says how a cluster's nodes are started, so that a finding can be repeated without chronik.
import {existsSync, readdirSync, readFileSync} from 'node:fs'
import {join} from 'node:path'
import type {ClusterSnapshot} from '../../../../base/contracts/supervisor-protocol.ts'
import {scriptWord, template, templateFilter} from '../../../../base/finding/secret-variables.ts'
import {invariant} from '../../../../base/invariant.ts'
import {knownSecrets} from '../../../../base/redaction/known-secrets.ts'
import {redacted} from '../../../../base/secrets.ts'
import {shellWord} from '../../../../base/shell-word.ts'
import {nodeConfigs} from '../../../../cluster/supervisor/files/plan.ts'
import {readSpec} from '../../../../cluster/supervisor/files/spec.ts'
import {engineOf} from '../../../../engines/index.ts'
import type {Program} from '../../subject.ts'

/** In configuration files, it stands for the directory in which the script runs the nodes. */
const WORK = '@WORK@'

const INSTRUCTIONS = `\`./start.sh\` starts the program on copies of the disks, with the same ports and settings, and without chronik.

| File | Contents |
|---|---|
| \`nN/\` | The disk of node N after the crash |
| \`nN.log\` | Its whole output during the recovery that failed |
| \`history.jsonl\`, \`calls.jsonl\` | What the clients sent and received. The crash is at 0 ms. |
| \`config/\` | The configuration files, if the program has any. \`@NAME@\` stands for a secret, which the script reads from that environment variable. |`

/** The nodes must be down, because this writes their configuration files. */
export async function programOf({dir}: ClusterSnapshot): Promise<Program> {
  const spec = readSpec(dir)
  invariant(spec !== undefined, 'a temporary cluster has a specification', {dir})
  const engine = await engineOf(spec)
  const options = spec.engineOptions ?? {}
  const files: Record<string, string> = {}
  const nodes: StartedNode[] = []
  const secrets: string[] = []
  for (const config of nodeConfigs(dir, spec, dir)) {
    const launch = await engine.launch({...config, unsyncedDir: undefined}, {dir, options, plant: spec.plant})
    const variables = Object.entries(launch.env ?? {}).map(([name, value]) => `${name}=${value}`)
    const words = [...(variables.length > 0 ? ['env', ...variables] : []), launch.command, ...launch.args]
    const quote = (text: string): string => relocated(text, dir)
    const inCwd = (program: readonly string[]): string =>
      launch.cwd === undefined ? program.join(' ') : `(cd ${quote(launch.cwd)} && exec ${program.join(' ')})`
    const command = inCwd(words.map((word, at) => scriptWord(word, {before: `${words[at - 1] ?? ''} `, quote})))
    const shown = inCwd(knownSecrets.redactCommand(words).map(quote))
    nodes.push({id: config.node, command, shown, address: `${config.kafka.host}:${config.kafka.port}`})
    for (const name of configFiles(dir, `node${config.node}.conf`)) {
      const {text, variables} = template(readFileSync(join(dir, name), 'utf8').replaceAll(dir, WORK))
      files[`config/${name}`] = text
      secrets.push(...variables)
    }
  }
  const settings = Object.entries(options.properties ?? {}).map(([name, value]) => `${name}=${redacted(name, value)}`)
  const summary = [
    (await engine.availability(options)).found,
    ...nodes.map(({id, shown}) => `n${id}: ${shown}`),
    ...settings,
  ]
  files['start.sh'] = startScript(nodes, Object.keys(files), secrets)
  return {summary, files, instructions: INSTRUCTIONS, nodes: nodes.length - (spec.controllers?.length ?? 0)}
}

interface StartedNode {
  id: number
  command: string
  /** The command without its secrets. */
  shown: string
  address: string
}

function configFiles(dir: string, main: string): string[] {
  const further = existsSync(join(dir, `${main}.d`)) ? readdirSync(join(dir, `${main}.d`), {withFileTypes: true}) : []
  return [
    ...(existsSync(join(dir, main)) ? [main] : []),
    ...further.filter(one => one.isFile()).map(one => `${main}.d/${one.name}`),
  ]
}

/** A quoted word, with `$work` in place of the cluster's directory. */
function relocated(word: string, dir: string): string {
  return word.includes(dir)
    ? word
        .split(dir)
        .map(part => part && shellWord(part))
        .join('"$work"')
    : shellWord(word)
}

/** `secrets`: the variables that the configuration files need. */
function startScript(nodes: readonly StartedNode[], configs: readonly string[], secrets: readonly string[]): string {
  const withSecrets = secrets.length > 0 ? ` |\n    ${templateFilter(secrets)}` : ''
  const configure = `for file in ${configs.map(name => shellWord(name.slice('config/'.length))).join(' ')}; do
  mkdir -p "$(dirname "$file")"
  sed "s|${WORK}|$work|g" "$here/config/$file"${withSecrets} >"$file"
done
`
  const start = ({id, command, address}: StartedNode): string => `
cp -R "$here/n${id}" node${id}
echo 'n${id} serves clients at ${address}'
${command} <&4 3>/dev/null &
pids="$pids $!"
`
  return `#!/bin/sh
# Starts the program on copies of the disks beside this script. Ctrl-C stops it, and removes the copies.
set -eu
umask 077
here=$(cd "$(dirname "$0")" && pwd)
work=$(mktemp -d)
pids=
trap 'kill $pids 2>/dev/null || true; wait; rm -rf "$work"' EXIT
trap 'exit 130' INT TERM
cd "$work"
exec 4<&0
${configs.length > 0 ? configure : ''}${nodes.map(start).join('')}
status=0
for pid in $pids; do wait "$pid" || status=$?; done
pids=
exit $status
`
}
