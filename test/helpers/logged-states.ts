import {stateOf} from '../../src/broker/sim/states.ts'

/** The states that the embedded broker reports in the log lines that contain `about`, as the simulator names them. */
export function statesIn(log: string, about = ''): string[] {
  const lines = log.split('\n').filter(line => line.includes(about))
  return lines.flatMap(line => stateOf(line.replace(/^.*?\b(INFO|WARN|ERROR) +/, '')) ?? [])
}
