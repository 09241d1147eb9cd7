import {given} from '../io/node/given-time.ts'

const BEGIN_WITHIN_MS = 10_000
const AGAIN_MS = 50

/** On a busy machine a broker may answer a new client too late: nothing has been written yet, so another one begins. */
export async function begun<T>(make: () => Promise<T>): Promise<T> {
  let why: unknown
  const made = await given.until(
    async () => {
      try {
        return {client: await make()}
      } catch (error) {
        why = error
        return undefined
      }
    },
    {withinMs: BEGIN_WITHIN_MS, everyMs: AGAIN_MS},
  )
  if (!made) throw why
  return made.client
}
