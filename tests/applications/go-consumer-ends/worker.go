// The mistake: the channel of deliveries closes with the connection, so main returns, and nothing starts the worker again.
package main

import (
	"log"

	amqp "github.com/rabbitmq/amqp091-go"
)

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	connection, err := amqp.Dial("amqp://guest:guest@broker/")
	check(err)
	channel, err := connection.Channel()
	check(err)
	queue, err := channel.QueueDeclare("jobs", true, false, false, false, nil)
	check(err)
	deliveries, err := channel.Consume(queue.Name, "", true, false, false, false, nil)
	check(err)
	for range deliveries {
		log.Print("done")
	}
}
