// `kill`, `start` and `restart` wait for their effect for `timeoutMs`. Released labs and schedules call that field
// `patienceMs`, and so does the supervisor's protocol.

interface WithTimeout {
  do: string
  timeoutMs?: number | undefined
  patienceMs?: number | undefined
}

export function timeoutOf({timeoutMs, patienceMs}: WithTimeout): number | undefined {
  return timeoutMs ?? patienceMs
}

/** The action in the form that the supervisor of every release accepts. */
export function inProtocolForm(action: WithTimeout): object {
  const {timeoutMs, ...others} = action
  return timeoutMs === undefined ? others : {...others, patienceMs: timeoutMs}
}
