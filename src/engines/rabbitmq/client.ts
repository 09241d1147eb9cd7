// Quorum queues over AMQP 0-9-1, with publisher confirms and manual acknowledgements.
import {type ConfirmChannel, connect, type Message} from 'amqplib'
import type {Broker, Delivery, QueueClient, Rejected} from '../api.ts'
import {QUEUE_PREFIX} from './names.ts'
import {askAgent} from './state.ts'

const CONNECT_MS = 10_000
/** Each message needs a request, so a batch ends after this long. */
const BATCH_MS = 200
/** RabbitMQ requeues the messages of a channel as soon as it has closed. */
const REDELIVERY_MS = 2_000

export async function connectQueue({host, port, ports}: Broker & {ports: {agent: number}}): Promise<QueueClient> {
  const socket = new AbortController()
  const socketOptions = {noDelay: true, timeout: CONNECT_MS, signal: socket.signal}
  const connection = await connect({hostname: host, port}, socketOptions)
  // The pending call, or the next one, fails too.
  connection.on('error', () => {})
  const channel = await connection.createConfirmChannel()
  channel.on('error', () => {})
  let subscription: Promise<() => Delivery[]> | undefined
  return {
    async create({queue, replicas}) {
      const quorum = {'x-queue-type': 'quorum', 'x-quorum-initial-group-size': replicas, 'x-delivery-limit': -1}
      await channel.assertQueue(queue, {durable: true, arguments: {...quorum, 'x-queue-leader-locator': 'balanced'}})
      return {redeliveryMs: REDELIVERY_MS}
    },
    publish: ({queue, value, bytes = 0}) => publish(channel, queue, value.padEnd(bytes)),
    receive: ({queue, max}) => receive(channel, queue, max),
    async listen({queue, max}) {
      subscription ??= subscribe(channel, queue, max)
      return (await subscription)()
    },
    async purge({queue}) {
      await channel.purgeQueue(queue)
    },
    async acknowledge({deliveries}) {
      for (const delivery of deliveries) channel.ack(messageOf(delivery))
      return {confirmed: false}
    },
    async reject({deliveries, requeue}) {
      for (const delivery of deliveries) channel.reject(messageOf(delivery), requeue)
    },
    // AMQP does not count unacknowledged messages.
    async status({queue}, call) {
      const member = (await askAgent(ports.agent, call)).members.find(({name}) => name === QUEUE_PREFIX + queue)
      if (!member?.leader) return {rejected: 'the node has no replica of the queue, or knows no leader'}
      return {backlog: member.messages, leader: Number(/\d+/.exec(member.leader))}
    },
    // The closing handshake would wait for a node that is paused or isolated.
    close: () => socket.abort(),
  }
}

/** A message that no queue takes is confirmed too, after it has been returned. */
async function publish(channel: ConfirmChannel, queue: string, value: string): Promise<Rejected | undefined> {
  let rejection: Rejected | undefined
  channel.removeAllListeners('return').once('return', () => {
    rejection = {rejected: `no route to ${queue}`}
  })
  channel.sendToQueue(queue, Buffer.from(value), {persistent: true, mandatory: true})
  await channel.waitForConfirms()
  return rejection
}

/** Only basic.get says that a queue is empty. */
async function receive(channel: ConfirmChannel, queue: string, max: number): Promise<Delivery[]> {
  const deliveries: Delivery[] = []
  const untilMs = performance.now() + BATCH_MS
  do {
    const message = await channel.get(queue)
    if (!message) break
    deliveries.push(deliveryOf(message))
  } while (deliveries.length < max && performance.now() < untilMs)
  return deliveries
}

/** Returns a function that takes the deliveries that have arrived. It throws once the subscription has ended. */
async function subscribe(channel: ConfirmChannel, queue: string, prefetch: number): Promise<() => Delivery[]> {
  const deliveries: Delivery[] = []
  let hasEnded = false
  channel.once('close', () => {
    hasEnded = true
  })
  await channel.prefetch(prefetch)
  await channel.consume(queue, message => {
    if (message) deliveries.push(deliveryOf(message))
    else hasEnded = true
  })
  return () => {
    if (hasEnded && deliveries.length === 0) throw new Error('the subscription has ended')
    return deliveries.splice(0)
  }
}

function deliveryOf({content, fields}: Message): Delivery {
  return {value: content.toString().trimEnd(), receipt: `${fields.deliveryTag}`}
}

function messageOf({receipt}: Delivery): Message {
  return {fields: {deliveryTag: Number(receipt)}} as Message
}
