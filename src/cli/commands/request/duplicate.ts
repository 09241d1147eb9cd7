import {RequestCommand} from '../../request-fault.ts'

export default class RequestDuplicate extends RequestCommand {
  static override summary = 'Deliver the next Kafka request or response of an API twice.'
  static override examples = ['chronik request duplicate Produce', 'chronik request duplicate OffsetCommit --skip 10']
  protected override readonly how = 'duplicate'
}
