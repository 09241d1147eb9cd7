/**
 * The partition of an internal topic that stores a group or a transactional id: Kafka's
 * `Utils.abs(name.hashCode()) % partitions`.
 */
export function coordinatorPartition(name: string, partitions: number): number {
  let hash = 0
  for (let i = 0; i < name.length; i++) hash = (Math.imul(31, hash) + name.charCodeAt(i)) | 0
  return hash === -(2 ** 31) ? 0 : Math.abs(hash) % partitions
}
