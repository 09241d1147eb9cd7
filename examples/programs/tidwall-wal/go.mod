module tidwall-wal-adapter

go 1.22

require (
	github.com/tidwall/wal v1.2.1
	protocol v0.0.0-00010101000000-000000000000
)

require (
	github.com/tidwall/gjson v1.10.2 // indirect
	github.com/tidwall/match v1.1.1 // indirect
	github.com/tidwall/pretty v1.2.0 // indirect
	github.com/tidwall/tinylru v1.1.0 // indirect
)

replace protocol => ../shared/protocol
