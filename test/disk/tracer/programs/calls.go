package main

// #include <sys/stat.h>
// __attribute__((noinline)) int in_c(void) { return mkdir("cgo", 0700) + 1; }
import "C"
import "os"

//go:noinline
func inner() {
	os.Mkdir("go", 0o700)
	C.in_c()
}

func main() { inner() }
