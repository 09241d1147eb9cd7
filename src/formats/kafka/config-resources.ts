// Kafka's numbers for the types of resources that have configurations.
export const TOPIC = 2
export const BROKER = 4
export const GROUP = 32
