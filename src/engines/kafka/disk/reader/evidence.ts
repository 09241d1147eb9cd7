import type {GroupName, Index} from '../../../../base/ids.ts'
import {nodeFiles} from '../../../../base/io/node/read-only-files.ts'
import {BatchValues} from '../../../disk/batch-values.ts'
import type {ChecksumsAbove, EvidenceReader} from '../../../disk/evidence-reader.ts'
import {namer} from '../../../wal/node.ts'
import {readKafkaNode, readKafkaRecords} from '../node.ts'

export const kafkaEvidence: EvidenceReader = {
  logs: (nodeDir, only) => readKafkaNode(nodeFiles, nodeDir, namer(nodeDir), {only}),

  logsAndRecords(nodeDir, above, codecs) {
    const values = new BatchValues(codecs)
    // Kafka's logs start at offset 0 and Raft logs at index 1, so the position before Kafka's first record is -1.
    const last: ChecksumsAbove = (...log) => above(...log) || -1
    const records = readKafkaRecords(nodeFiles, nodeDir, namer(nodeDir), undefined, last, values)
    const groups = readKafkaNode(nodeFiles, nodeDir, namer(nodeDir), {sums: above})
    return {groups, records, undecoded: values.undecoded}
  },

  recordsByLog(nodeDir, codecs) {
    const values = new BatchValues(codecs)
    return (group, {from, to}, begin) => {
      const above = (other: GroupName): Index => (other === group ? from - 1 : Number.POSITIVE_INFINITY)
      const take = begin()
      for (const record of readKafkaRecords(nodeFiles, nodeDir, namer(nodeDir), undefined, above, values))
        if (record.index <= to) take(record)
    }
  },
}
