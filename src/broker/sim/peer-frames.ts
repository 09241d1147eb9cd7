import {EMPTY, fromUtf8} from '../../base/bytes.ts'
import type {GroupAddress} from '../../base/ids.ts'
import {ProtobufReader} from '../../protocol/protobuf.ts'

/** The messages in the body of a Raft frame, still encoded. `group` is only decoded when it is asked for. */
export function eachRaftMessage(body: Uint8Array, use: (message: Uint8Array, group: () => GroupAddress) => void): void {
  const frame = new ProtobufReader(body)
  while (frame.next()) {
    const inner = new ProtobufReader(frame.view())
    let address: Uint8Array = EMPTY
    const group = (): GroupAddress => fromUtf8(address)
    while (inner.next())
      if (inner.field === 1) address = inner.view()
      else if (inner.field === 2) use(inner.view(), group)
      else inner.skip()
  }
}
