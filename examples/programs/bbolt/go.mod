module bbolt-adapter

go 1.26.0

require (
	go.etcd.io/bbolt v1.5.1
	protocol v0.0.0-00010101000000-000000000000
)

require golang.org/x/sys v0.45.0 // indirect

replace protocol => ../shared/protocol
