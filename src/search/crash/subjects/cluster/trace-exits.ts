// A node that exits by itself while it is traced fails the run at once, so that the search can go on.
import {mkdirSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {isWritten} from '../../../../base/finding/folder.ts'
import {knownSecrets} from '../../../../base/redaction/known-secrets.ts'
import {runCheck} from '../../../../checks/check.ts'
import {noUnexpectedExit} from '../../../../checks/definitions/process.ts'
import {type About, type ExitRecord, emptyEvidence} from '../../../../checks/evidence.ts'
import type {SearchHost} from '../../search.ts'

export interface TraceExit {
  exit: ExitRecord
  script: string
  /** All that the node has printed in this run. */
  output: string
}

type Host = Pick<SearchHost, 'judged' | 'runDir'> & {about(): About}

const FOLDER = 'crash-states'

export class TraceExits {
  readonly #host: Host
  readonly #errors = new Set<string>()

  constructor(host: Host) {
    this.#host = host
  }

  /** Many traces may meet one bug, so each error is reported once, whatever numbers and addresses it has. */
  report({exit, script, output}: TraceExit): void {
    const {about, judged, runDir} = this.#host
    const error = (exit.error?.[0] ?? exit.how).replace(/0x[\da-f]+|\d+/g, '#')
    if (this.#errors.has(error)) return
    this.#errors.add(error)
    const file = `${FOLDER}/exit-${this.#errors.size}-n${exit.node}.log`
    const hasLog = isWritten(() => {
      mkdirSync(join(runDir, FOLDER), {recursive: true, mode: 0o700})
      writeFileSync(join(runDir, file), knownSecrets.redactOutput(output), {mode: 0o600})
    })
    const exits = [{...exit, log: hasLog ? `RUN/${file}` : undefined}]
    const verdict = runCheck(noUnexpectedExit, {...emptyEvidence(), exits}, about(), '')
    const when = {label: 'when', text: `in the traced run of the script ${script}, without any crash`}
    judged(verdict.title, {...verdict, lines: [...verdict.lines, when]})
  }
}
