import type {SupervisorResponses} from '../../base/contracts/supervisor-protocol.ts'
import {ChronikError, EXIT} from '../../base/errors.ts'
import {formatDuration} from '../../base/units.ts'
import type {SupervisorClient} from './client.ts'

/** Shuts the supervisor down, and waits for its exit, so that its ports and files are free. */
export async function takeDown(
  client: SupervisorClient,
  mode: 'stop' | 'kill',
  timeoutMs: number,
): Promise<SupervisorResponses['shutdown']> {
  let timer: NodeJS.Timeout | undefined
  const late = new Promise<never>((_, reject) => {
    timer = setTimeout(() => {
      const {pid, cluster} = client.hello
      reject(
        new ChronikError(
          'CHRONIK_TIMEOUT',
          EXIT.unknown,
          `${cluster} did not stop within ${formatDuration(timeoutMs)} (supervisor pid ${pid})`,
          {
            next: 'chronik doctor',
          },
        ),
      )
    }, timeoutMs)
  })
  try {
    const response = await Promise.race([client.shutdown(mode), late])
    await Promise.race([client.closed, late])
    return response
  } finally {
    clearTimeout(timer)
    client.close()
  }
}
