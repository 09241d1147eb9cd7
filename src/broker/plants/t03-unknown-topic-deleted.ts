import type {Plant} from './plant.ts'

/** They are mistaken for leftovers. Seen in nats#7556 and #5382. */
export const t03: Plant = {
  id: 'T03',
  name: 'unknown-topic-deleted',
  change: 'at startup, topic directories that are not in the metadata are deleted',
  caughtBy: 'acknowledged-on-quorum',
  caughtInSim: ['acknowledged-on-quorum', 'damage-refused'],
  scenarios: ['newborn'],
  parts: {
    metadata: {
      unknownTopics: async (disk, dirs) => {
        for (const dir of dirs)
          for (const name of await disk.list(dir)) {
            // topic.json is next to the partitions.
            if (!/^\d+$/.test(name)) continue
            const inner = await disk.list(`${dir}/${name}`)
            for (const file of inner) if (file.endsWith('.log')) await disk.remove(`${dir}/${name}/${file}`)
          }
      },
    },
  },
}
