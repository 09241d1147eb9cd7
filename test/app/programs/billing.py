# Writes an invoice for each order, with kafka-python.
import os
from kafka import KafkaConsumer, KafkaProducer

brokers = os.environ["KAFKA_BROKERS"].split(",")
producer = KafkaProducer(bootstrap_servers=brokers, acks="all")
orders = KafkaConsumer(
    "orders", bootstrap_servers=brokers, group_id="billing", enable_auto_commit=False, auto_offset_reset="earliest"
)
while True:
    found = [order for of_partition in orders.poll(100).values() for order in of_partition]
    for sent in [producer.send("invoices", key=o.key, value=b"invoice for " + o.value) for o in found]:
        sent.get(60)
    if found:
        orders.commit()
