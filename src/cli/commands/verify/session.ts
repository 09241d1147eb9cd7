import type {Interfaces} from '@oclif/core'
import type {ExitCode} from '../../../base/errors.ts'
import {notUp} from '../../../cluster/supervisor/registry.ts'
import {requireSession} from '../../../cluster/supervisor/session/files.ts'
import {placeOptions} from '../../../run/resolved-run.ts'
import {SESSION_LAB} from '../../../run/suites.ts'
import {requireAttachedForPromise} from '../../verify/command.ts'
import {outputFlags, runFlags} from '../../verify/flags.ts'
import {acceptedOf, acceptedPathOf} from '../../verify/plan.ts'
import {RunCommand} from '../../verify/run-command.ts'

export default class VerifySession extends RunCommand {
  static override summary = 'Check the faults and the load of a running cluster so far, and write a report. Read-only.'
  static override description =
    'A session begins with cluster up. Its writes are those of chronik load and chronik produce. The result is unknown without a fault or an acknowledged write, and while a fault is in force or a node is down.'
  static override usage = '[-c NAME] [--promise NAME] [--accepted FILE] [--keep failed|always] [--out DIR]'
  static override examples = ['chronik verify session', 'chronik verify session -c staging --out ./failover']
  static override flags = {promise: runFlags.promise, accepted: runFlags.accepted, ...outputFlags}

  protected async execute(flags: Interfaces.InferredFlags<typeof VerifySession.flags>): Promise<ExitCode> {
    const entry = this.existing()
    if (entry.state !== 'up') throw notUp(entry)
    const cluster = this.place()
    requireSession(cluster)
    requireAttachedForPromise(flags, cluster)
    const request = {
      suite: SESSION_LAB.typed,
      ...placeOptions(cluster),
      promise: flags.promise,
      accepted: acceptedPathOf({accepted: flags.accepted}),
      seed: entry.spec.seed,
    }
    const accepted = await acceptedOf({accepted: flags.accepted}, entry.spec.engine)
    const run = {request, lab: SESSION_LAB, cluster, accepted, out: flags.out, keepAlways: flags.keep === 'always'}
    return (await this.runOne(run)).report.exitCode
  }
}
