// Kafka's numbers for the types of resources that have configurations.
export const TOPIC = 2
export const BROKER = 4
export const GROUP = 32

/** The operations of IncrementalAlterConfigs. */
export const CONFIG_OPERATIONS = {set: 0, delete: 1} as const
