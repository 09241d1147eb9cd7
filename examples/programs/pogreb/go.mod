module pogreb-adapter

go 1.22

require (
	github.com/akrylysov/pogreb v0.10.2
	protocol v0.0.0-00010101000000-000000000000
)

replace protocol => ../shared/protocol
