import {KafkaCommand} from '../../kafka.ts'
import {columns} from '../../terminal.ts'

export default class TopicLs extends KafkaCommand {
  static override summary = 'List the topics of the cluster.'
  static override usage = ''
  static override examples = ['chronik topic ls']

  protected async execute(): Promise<void> {
    const snapshot = await this.anyCluster()
    const reported = (await this.ownClient(snapshot))?.reported()
    const topics = reported
      ? [...new Set(reported.map(p => p.topic))].map(name => ({
          name,
          partitions: reported.filter(p => p.topic === name),
        }))
      : await this.withClient(snapshot, cluster => this.topics(cluster, undefined))
    const rows = topics
      .map(t => ({name: t.name, partitions: t.partitions.length, replicas: t.partitions[0]?.replicas.length ?? 0}))
      .sort((a, b) => (a.name < b.name ? -1 : 1))
    if (this.asJson) for (const row of rows) this.json(row)
    else if (rows.length === 0) this.note('No topics yet.')
    else
      this.out(
        columns(
          [['NAME', 'PARTITIONS', 'REPLICAS'], ...rows.map(r => [r.name, String(r.partitions), String(r.replicas)])],
          new Set([1, 2]),
        ),
      )
  }
}
