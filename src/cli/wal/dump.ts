// `wal dump`.
import type {ExitCode} from '../../base/errors.ts'
import {DumpOutput} from './dump-output.ts'
import type {DumpOptions, Inspection, Inspector} from './inspector.ts'

export async function dump(inspector: Inspector, inspection: Inspection, options: DumpOptions): Promise<ExitCode> {
  const output = new DumpOutput(inspection.asJson)
  const exitCode = await inspector.dump(inspection, options, output)
  await output.flush()
  return exitCode
}
