// Describes an adapter, and a failed conversation with it, for the folder of a finding.

import type {CrashAdapter} from '../../../../base/contracts/crash-search.ts'
import {scriptWord} from '../../../../base/finding/secret-variables.ts'
import type {Program} from '../../subject.ts'
import {NODE} from '../directory/command-timeline.ts'
import {withRelativePrograms} from '../directory/portable.ts'
import {summaryOf} from '../directory/program.ts'
import {TEMPORARY, WORK} from '../directory/traced-directory.ts'
import {type Call, concurrentWith, isRead, requestText, responseText} from './protocol.ts'

const HISTORY = 'history.txt'
const REQUESTS = 'requests.txt'
const RESPONSE = 'response.txt'

const INSTRUCTIONS = `The adapter is a small program that makes one call to the library for each line of its input. Run \`start.sh\` from the directory in which the adapter's command works. It sends the requests to a copy of the store, without chronik, and exits 1 if the last response is as wrong as before. It sends one request at a time and injects no error, so it may not repeat harm that the running store has shown after concurrent requests or an error.

| File | Contents |
|---|---|
| \`n${NODE}/${WORK}/\` | The store's directory after the crash. If the bug needs no fault, it is the directory before the first request. |
| \`${HISTORY}\` | The requests and responses before and after the crash |
| \`${REQUESTS}\` | The requests after the crash, up to the one that shows the bug |
| \`n${NODE}.log\` | What the program printed besides its responses |`

export function programOfAdapter(adapter: CrashAdapter): Program {
  return {
    summary: summaryOf(adapter),
    files: {'start.sh': startScript(adapter.adapter)},
    instructions: INSTRUCTIONS,
    nodes: 1,
    command: withRelativePrograms(adapter, process.cwd()),
  }
}

/** `failed`: the last of `calls` that matters. */
export function evidenceOf(
  earlier: readonly Call[],
  calls: readonly Call[],
  failed = calls[calls.length - 1],
): Record<string, string> {
  const sent = calls.filter(({number}) => number <= failed.number)
  const lineOf = (call: Call): string => `${String(call.number).padStart(4)}  ${exchangeText(call)}\n`
  const {response} = failed
  // An error's message may name the directory, which differs in each run.
  const last = response?.is === 'ok' ? ['ok', ...response.words].join(' ').trimEnd() : (response?.is ?? '')
  return {
    [HISTORY]: [...earlier.map(lineOf), earlier.length > 0 ? '----  crash\n' : '', ...sent.map(lineOf)].join(''),
    [REQUESTS]: sent.map(({request}) => `${request.join(' ')}\n`).join(''),
    [RESPONSE]: `${Buffer.from(last)
      .toString()
      .replace(/[^ -~]+/g, '')}\n`,
  }
}

/** The calls that precede the failed one, without reads, and then that one. */
export function linesUntil(failed: Call, calls: readonly Call[]): string[] {
  return [...calls.filter(({number, request}) => number < failed.number && !isRead(request)), failed].map(exchangeText)
}

function exchangeText(call: Call): string {
  const {request, response} = call
  const text = `${requestText(request)} -> ${response ? responseText(response) : 'no response'}`
  const first = concurrentWith(call)
  return first ? `${text}   (concurrent with ${first})` : text
}

function startScript(adapter: string): string {
  return `#!/bin/sh
# Sends ${REQUESTS} to the adapter, on a copy of the store. Exits 1 if the last response equals ${RESPONSE}.
set -eu
export LC_ALL=C
here=$(cd "$(dirname "$0")" && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
trap 'exit 130' INT TERM
cp -a "$here/n${NODE}/." "$work"
mkfifo "$work/responses"
# The next request waits for the response, because an adapter may carry out requests concurrently.
sed "s|^open$|open $work/${WORK}|" "$here/${REQUESTS}" | {
  exec 3<"$work/responses"
  while IFS= read -r request; do
    : >"$work/last"
    printf '%s\\n' "$request"
    while IFS= read -r line <&3; do
      case $line in ok | ok[!a-z]* | error* | unsupported*) printf '%s\\n' "$line" >"$work/last" && continue 2 ;; esac
    done
    exit
  done
} | TMPDIR="$work/${TEMPORARY}" /bin/sh -c ${scriptWord(adapter)} >"$work/responses" || true
last=$(tr -cd ' -~' <"$work/last")
echo "request:  $(tail -n 1 "$here/${REQUESTS}" | cut -c 1-200)"
echo "response: $(printf '%s\\n' "\${last:-none}" | cut -c 1-200)"
[ "$(printf '%s\\n' "$last" | sed 's/^error .*/error/; s/ *$//')" != "$(cat "$here/${RESPONSE}")" ]
`
}
