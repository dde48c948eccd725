// Sends the requests of the arguments METHOD URL BODY..., and prints each status and answer. Every name leads to loopback.
package main

import (
	"context"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"strings"
)

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func dialLoopback(_ context.Context, network, address string) (net.Conn, error) {
	return net.Dial(network, "127.0.0.1"+address[strings.LastIndex(address, ":"):])
}

func main() {
	client := http.Client{Transport: &http.Transport{DialContext: dialLoopback}}
	for words := os.Args[1:]; len(words) > 0; words = words[3:] {
		answer := must(client.Do(must(http.NewRequest(words[0], words[1], strings.NewReader(words[2])))))
		fmt.Println(answer.StatusCode, strings.TrimSpace(string(must(io.ReadAll(answer.Body)))))
		answer.Body.Close()
	}
}
