// The workload `set` on NATS JetStream: each element is a message in a stream with three replicas.
//
// With Debian's package of the driver: GO111MODULE=off GOPATH=/usr/share/gocode go build client.go
package main

import (
	"encoding/json"
	"os"
	"strconv"
	"time"

	"github.com/nats-io/nats.go"
)

var stream nats.JetStreamContext

func connect() error {
	connection, err := nats.Connect(os.Getenv("SERVER"), nats.MaxReconnects(-1), nats.ReconnectWait(200*time.Millisecond))
	if err != nil {
		return err
	}
	context, err := connection.JetStream(nats.MaxWait(time.Second))
	if err == nil {
		_, err = context.AddStream(&nats.StreamConfig{Name: "numbers", Replicas: 3})
	}
	if err != nil {
		connection.Close()
		return err
	}
	stream = context
	return nil
}

func readAll() ([]int64, error) {
	info, err := stream.StreamInfo("numbers")
	if err != nil {
		return nil, err
	}
	numbers := []int64{}
	for sequence := info.State.FirstSeq; sequence > 0 && sequence <= info.State.LastSeq; sequence++ {
		message, err := stream.GetMsg("numbers", sequence)
		if err != nil {
			return nil, err
		}
		number, err := strconv.ParseInt(string(message.Data), 10, 64)
		if err != nil {
			return nil, err
		}
		numbers = append(numbers, number)
	}
	return numbers, nil
}

func perform(function string, value int64) ([]int64, error) {
	if stream == nil {
		if err := connect(); err != nil {
			return nil, err
		}
	}
	if function == "read" {
		return readAll()
	}
	_, err := stream.Publish("numbers", []byte(strconv.FormatInt(value, 10)))
	return nil, err
}

func main() {
	input, output := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	for {
		var operation struct {
			F     string
			Value int64
		}
		if input.Decode(&operation) != nil {
			return
		}
		if value, err := perform(operation.F, operation.Value); err != nil {
			output.Encode(map[string]any{"type": "info", "error": err.Error()})
		} else {
			output.Encode(map[string]any{"type": "ok", "value": value})
		}
	}
}
