// The store, with `alone`, so that its crash states are screened.
import {defineEngine} from 'chronik/engine'
import {httpClient} from './client.ts'
import store from './engine.ts'

const LOG = {topic: 'crash-states', partition: 0}

export default defineEngine({
  ...store,
  alone: {
    async read({listen}, {signal}) {
      const client = await httpClient([{id: 1, ...listen.client}])
      const records: Array<{offset: number; value: string}> = []
      for (;;) {
        const read = await client.read(LOG, (records.at(-1)?.offset ?? -1) + 1, {signal})
        if ('missing' in read) return []
        if (read.records.length === 0) return [{name: LOG.topic, end: read.end, records, unapplied: []}]
        records.push(...read.records)
      }
    },
  },
})
