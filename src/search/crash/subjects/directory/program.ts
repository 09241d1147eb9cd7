// Describes a command for the folder of a finding, and for a later run that continues the search.

import {basename, resolve} from 'node:path'
import type {CrashCommand, CrashProgram} from '../../../../base/contracts/crash-search.ts'
import {scriptWord} from '../../../../base/finding/secret-variables.ts'
import {some} from '../../../../base/lists.ts'
import {packageVersion} from '../../../../base/package-root.ts'
import {knownSecrets} from '../../../../base/redaction/known-secrets.ts'
import {COMMAND_PARTS} from '../../../../lab/request.ts'
import type {Identity} from '../../continuation/progress-file.ts'
import type {Program} from '../../subject.ts'
import {digestsOf, filesOfCommand, withDependencies} from '../program-files.ts'
import {NODE} from './command-timeline.ts'
import {withRelativePrograms} from './portable.ts'
import {programsOf} from './shell-programs.ts'
import {TEMPORARY, WORK} from './traced-directory.ts'

export const INPUT_FILE = 'printed.txt'

const JARS_MAX = 20

const INSTRUCTIONS = `\`./start.sh\` runs the check on a copy of the directory, without chronik.

| File | Contents |
|---|---|
| \`n${NODE}/${WORK}/\` | The directory after the crash |
| \`${INPUT_FILE}\` | What the run had printed by then, which is the input of the check |
| \`n${NODE}.log\` | The output of the check that failed |`

/** Without their secrets. */
function partsOf(command: CrashProgram): Array<[part: string, text: string]> {
  return COMMAND_PARTS.flatMap(part =>
    command[part] === undefined ? [] : [[part, knownSecrets.redact(command[part])]],
  )
}

export function summaryOf(command: CrashProgram): string[] {
  const parts = partsOf(command)
  const jars = new Set(parts.flatMap(([, text]) => jarsOf(text)))
  return [...(jars.size > 0 ? [`jars: ${some([...jars], JARS_MAX)}`] : []), ...parts.map(pair => pair.join(': '))]
}

/** Their names have the versions, which the frames of a JVM lack. */
function jarsOf(command: string): string[] {
  const words = command.replace(/['"\\]/g, '').split(/\s+/)
  const absolute = words.map(word => (word.startsWith('-') ? word : word.replace(/[^:]+/g, path => resolve(path))))
  return filesOfCommand('', absolute).flatMap(path => (path.endsWith('.jar') ? basename(path) : []))
}

export function programOf(command: CrashCommand): Program {
  return {
    summary: summaryOf(command),
    files: {'start.sh': startScript(command.check)},
    instructions: INSTRUCTIONS,
    nodes: 1,
    command: withRelativePrograms(command, process.cwd()),
  }
}

function startScript(check: string): string {
  return `#!/bin/sh
# Runs the check on a copy of the directory beside this script, and exits with its status.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
trap 'exit 130' INT TERM
cp -a "$here/n${NODE}/." "$work"
cd "$work/${WORK}"
TMPDIR="$work/${TEMPORARY}" /bin/sh -c ${scriptWord(check)} <"$here/${INPUT_FILE}"
`
}

/** Without directories, which differ between machines. */
export async function identityOf(command: CrashProgram, flags: Identity): Promise<Identity> {
  const parts = partsOf(command)
  const programs = parts.flatMap(([, text]) => programsOf(text)).flatMap(({name}) => filesOfCommand(name, []))
  const digests = await digestsOf(withDependencies(programs))
  return {
    "chronik's version": packageVersion(),
    ...Object.fromEntries(parts.map(([part, text]) => [`--${part}`, text.replace(/(?<![\w.])\/[^\s:=,]*\//g, '')])),
    ...flags,
    ...Object.fromEntries([...digests].map(([name, digest]) => [`the contents of ${name}`, digest])),
  }
}
