import {existsSync} from 'node:fs'
import {oneLine} from '../../base/one-line.ts'
import {tracerPath} from './tracer-path.ts'

export {tracerPath}

const PROBE_MS = 30_000
const HOW_TO_PERMIT =
  'set the sysctl kernel.yama.ptrace_scope to 0 or 1; in a container, also allow ptrace with --cap-add SYS_PTRACE'

let isPermitted = false

/** Why this process cannot trace its children; undefined if it can. Without arguments, the tracer tests that. */
export async function whyNoTracing(): Promise<string | undefined> {
  if (isPermitted) return undefined
  if (!existsSync(tracerPath())) return `there is no tracer for ${process.arch}`
  const {execa} = await import('execa')
  const probe = await execa(tracerPath(), {
    extendEnv: false,
    env: {},
    stdin: 'ignore',
    reject: false,
    timeout: PROBE_MS,
  })
  isPermitted = !probe.failed
  const output = probe.stderr?.replace(/^chronik-tracer: /, '') || probe.shortMessage
  const advice = /^ptrace: (Operation not permitted|Permission denied)/.test(output ?? '') ? `; ${HOW_TO_PERMIT}` : ''
  return isPermitted ? undefined : `tracing is not available here (${oneLine(output ?? '')})${advice}`
}
