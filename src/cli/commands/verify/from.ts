import {Flags, type Interfaces} from '@oclif/core'
import {type ExitCode, UsageError} from '../../../base/errors.ts'
import {LiveRun} from '../../live-run.ts'
import {outputFlags} from '../../verify/flags.ts'
import {RunCommand} from '../../verify/run-command.ts'

const EXAMPLE = 'chronik verify from BEFORE AFTER --node-log 1=node1.log'

export default class VerifyFrom extends RunCommand {
  static override summary = "Check copies of an external cluster's data directories, taken before and after a restart."
  static override description = [
    'BEFORE holds the data directories (node1, node2, …) as they were after a crash, and AFTER holds them as they were after the restart. The command checks that the files are intact, and that nothing committed has disappeared. With --node-log, it also checks that the node has recovered what its disk held.',
    'It reads the files of the embedded broker, Apache Kafka and chronik-server. To examine a single copy of a directory, use wal verify.',
  ].join('\n\n')
  static override usage = 'BEFORE AFTER [--node-log N=PATH]... [--keep failed|always] [--out DIR]'
  static override examples = [EXAMPLE]
  static override strict = false
  static override flags = {
    'node-log': Flags.string({
      helpValue: 'N=PATH',
      multiple: true,
      multipleNonGreedy: true,
      summary: 'log of node N since its restart',
    }),
    ...outputFlags,
  }

  protected async execute(flags: Interfaces.InferredFlags<typeof VerifyFrom.flags>): Promise<ExitCode> {
    if (this.words.length !== 2) throw new UsageError('Expected two folders, each containing node1, node2, …', EXAMPLE)
    if (this.placeTyped) throw new UsageError('verify from only reads directories, so -c and --dir do not apply')
    // This module is imported lazily: for a lab, the suite host process reads the disks and runs the checks.
    const {checkImportedRun, parseLog} = await import('../../../run/imported-run.ts')
    const logs = new Map((flags['node-log'] ?? []).map(parseLog))
    const [before, after] = this.words
    const {out} = flags
    const live = new LiveRun(this.screen, {suite: 'recovery', seed: '0', out}, {several: false, beside: false})
    const report = checkImportedRun(
      {before, after, logs, out, keepAlways: flags.keep === 'always'},
      dir => {
        live.dir = dir
      },
      line => live.report(line),
    )
    live.end(report)
    return report.exitCode
  }
}
