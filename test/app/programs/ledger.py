# With kafka-python: makes a compacted topic, writes three transactions of which one is aborted, prints what is read.
import sys
from kafka import KafkaAdminClient, KafkaConsumer, KafkaProducer
from kafka.admin import NewTopic

brokers, topic = sys.argv[1].split(","), sys.argv[2]
admin = KafkaAdminClient(bootstrap_servers=brokers)
admin.create_topics([NewTopic(topic, 1, 3, topic_configs={"cleanup.policy": "compact"})])
admin.close()

producer = KafkaProducer(bootstrap_servers=brokers, transactional_id=topic)
producer.init_transactions()
for word in [b"first", b"aborted", b"last"]:
    producer.begin_transaction()
    producer.send(topic, key=word, value=word).get()
    if word == b"aborted":
        producer.abort_transaction()
    else:
        producer.commit_transaction()
producer.close()

consumer = KafkaConsumer(
    topic, bootstrap_servers=brokers, group_id=topic, auto_offset_reset="earliest", isolation_level="read_committed"
)
for record in consumer:
    print("read", record.value.decode())
    if record.value == b"last":
        break
consumer.close()
