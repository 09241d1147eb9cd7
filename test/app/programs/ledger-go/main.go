// With franz-go: makes a compacted topic, writes three transactions of which one is aborted, and prints what is read.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	ctx, brokers, topic := context.Background(), kgo.SeedBrokers(strings.Split(os.Args[1], ",")...), os.Args[2]
	producer, err := kgo.NewClient(brokers, kgo.TransactionalID(topic), kgo.DefaultProduceTopic(topic))
	must(err)
	defer producer.Close()

	compact := []kmsg.CreateTopicsRequestTopicConfig{{Name: "cleanup.policy", Value: kmsg.StringPtr("compact")}}
	create := kmsg.NewPtrCreateTopicsRequest()
	create.Topics = []kmsg.CreateTopicsRequestTopic{
		{Topic: topic, NumPartitions: 1, ReplicationFactor: 3, Configs: compact},
	}
	created, err := create.RequestWith(ctx, producer)
	must(err)
	must(kerr.ErrorForCode(created.Topics[0].ErrorCode))

	for _, word := range []string{"first", "aborted", "last"} {
		must(producer.BeginTransaction())
		must(producer.ProduceSync(ctx, kgo.KeyStringRecord(word, word)).FirstErr())
		must(producer.EndTransaction(ctx, word != "aborted"))
	}

	committed := kgo.FetchIsolationLevel(kgo.ReadCommitted())
	consumer, err := kgo.NewClient(brokers, committed, kgo.ConsumerGroup(topic), kgo.ConsumeTopics(topic))
	must(err)
	defer consumer.Close()
	for {
		for _, record := range consumer.PollFetches(ctx).Records() {
			fmt.Println("read", string(record.Value))
			if string(record.Value) == "last" {
				return
			}
		}
	}
}
