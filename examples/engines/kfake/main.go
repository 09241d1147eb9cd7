// Runs kfake, the Kafka broker of the franz-go project, as one node that fsyncs every write.
package main

import (
	"flag"
	"log"
	"net"
	"os"
	"os/signal"
	"syscall"

	"github.com/twmb/franz-go/pkg/kfake"
)

// kfake advertises the address of its listener, so this listener reports the address of the proxy.
type proxied struct {
	net.Listener
	advertised net.Addr
}

func (p proxied) Addr() net.Addr { return p.advertised }

func main() {
	dir := flag.String("dir", "data", "data directory")
	listen := flag.String("listen", "127.0.0.1:9092", "address to bind to")
	advertise := flag.String("advertise", "127.0.0.1:9092", "address that clients are given")
	flag.Parse()

	advertised, err := net.ResolveTCPAddr("tcp", *advertise)
	if err != nil {
		log.Fatal(err)
	}
	stop := make(chan os.Signal, 1)
	signal.Notify(stop, syscall.SIGTERM, syscall.SIGINT)
	cluster, err := kfake.NewCluster(
		kfake.NumBrokers(1),
		kfake.DataDir(*dir),
		kfake.SyncWrites(),
		kfake.WithLogger(kfake.BasicLogger(os.Stderr, kfake.LogLevelInfo)),
		kfake.ListenFn(func(network, _ string) (net.Listener, error) {
			listener, err := net.Listen(network, *listen)
			return proxied{listener, advertised}, err
		}),
	)
	if err != nil {
		log.Fatal(err)
	}
	<-stop
	cluster.Close()
}
