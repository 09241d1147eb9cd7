module adapter

go 1.21

// To test a checkout of your library, add this line and run `go mod tidy`:
// replace example.com/library => ../
