import type {TransactionProtocol} from '../../checks/late-request.ts'

export type LateApi = 'EndTxn' | 'Produce'

/** The operations of one transactional producer on two partitions. */
export interface Script {
  add(partition: number): Promise<void>
  write(partition: number): Promise<void>
  end(how: 'commit' | 'abort'): Promise<void>
  /** The proxy holds the request, and the producer gives up on it. */
  heldWrite(partition: number): Promise<void>
  /** The proxy holds the request, and the producer's retry on another connection succeeds. */
  heldEnd(how: 'commit' | 'abort'): Promise<void>
  /** Delivers the held request, and waits for the broker's response. */
  release(): Promise<void>
}

export interface LateCase {
  name: string
  api: LateApi
  only?: TransactionProtocol
  run(script: Script): Promise<void>
}

export const LATE_CASES: readonly LateCase[] = [
  {
    name: 'a late commit',
    api: 'EndTxn',
    async run(s) {
      await s.write(0)
      await s.heldEnd('commit')
      await s.write(0)
      await s.release()
      await s.end('abort')
    },
  },
  {
    name: 'a late abort',
    api: 'EndTxn',
    async run(s) {
      await s.write(0)
      await s.heldEnd('abort')
      await s.write(0)
      await s.release()
      await s.write(1)
      await s.end('commit')
    },
  },
  {
    name: 'a write after its abort',
    api: 'Produce',
    async run(s) {
      await s.write(0)
      await s.heldWrite(0)
      await s.end('abort')
      await s.release()
    },
  },
  {
    // This partition gets no marker with the new epoch, so only the coordinator can reject the write.
    name: 'a first write after its abort',
    api: 'Produce',
    only: 'KIP-890',
    async run(s) {
      await s.write(0)
      await s.heldWrite(1)
      await s.end('abort')
      await s.write(0)
      await s.release()
      await s.end('commit')
    },
  },
  {
    name: 'a write in the next transaction',
    api: 'Produce',
    async run(s) {
      await s.write(0)
      await s.heldWrite(0)
      await s.end('abort')
      await s.write(1)
      await s.add(0)
      await s.release()
      await s.end('commit')
    },
  },
]
