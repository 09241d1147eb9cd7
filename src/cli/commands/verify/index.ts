import {existsSync} from 'node:fs'
import {ACCEPTED_FILE} from '../../../base/contracts/accepted-findings.ts'
import type {ExitCode} from '../../../base/errors.ts'
import {CRASH_POINTS, isLabFile, isLabFolder} from '../../../run/suites.ts'
import {VerifyCommand} from '../../verify/command.ts'
import {requireQuotedCommands} from '../../verify/command-flags.ts'
import {type VerifyFlags, verifyFlags} from '../../verify/flags.ts'
import {selectedCalls} from '../../verify/plan.ts'

export default class Verify extends VerifyCommand {
  static override summary =
    'Run test suites that inject faults and check for data loss. Uses a temporary cluster unless -c NAME is given.'
  static override description = "--timeout limits each run. By default, that is the suite's own limit."
  static override usage = 'SUITE|FILE|DIR|all... [FLAGS]'
  static override examples = [
    'chronik verify recovery',
    'chronik verify recovery --plant guess-payload-kind',
    'chronik verify durability --engine kafka@3.9.1 --config server.properties',
    'chronik verify upgrade --engine kafka@3.9.1 --to kafka@4.3.1',
    'chronik verify ./my-lab.ts',
    'chronik verify crash-tests',
    'chronik verify all --engine ./mine.ts --for 10m',
    'chronik verify all --shard 1/4 --out shard-1',
  ]
  static override strict = false
  static override flags = verifyFlags

  protected async execute(given: VerifyFlags): Promise<ExitCode> {
    const {words} = this
    const areFolders = words.length > 0 && words.every(isLabFolder)
    const flags = areFolders ? this.#withAcceptedList(given) : given
    if (words[0] === CRASH_POINTS)
      requireQuotedCommands(
        flags,
        words.slice(1).filter(word => !isLabFile(word)),
      )
    const calls = await selectedCalls(words, flags, this.placeTyped)
    // A regression test has workers of its own, so the tests of a folder run one at a time.
    return this.runSuites(calls, flags, {isSequential: areFolders})
  }

  /** The project's accepted list applies to a folder of tests, unless a flag names another. */
  #withAcceptedList(flags: VerifyFlags): VerifyFlags {
    const usesList = (flags.accepted ?? flags['write-accepted']) === undefined && existsSync(ACCEPTED_FILE)
    if (usesList) this.inform([`The findings in ${ACCEPTED_FILE} are accepted.`])
    return usesList ? {...flags, accepted: ACCEPTED_FILE} : flags
  }
}
