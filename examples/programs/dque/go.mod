module dque-adapter

go 1.22

require (
	github.com/joncrlsn/dque v0.0.0-20211108142734-c2ef48c5192a
	protocol v0.0.0-00010101000000-000000000000
)

require (
	github.com/gofrs/flock v0.7.1 // indirect
	github.com/pkg/errors v0.9.1 // indirect
)

replace protocol => ../shared/protocol
