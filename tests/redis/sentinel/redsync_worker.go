// Acquires and releases a redsync mutex over go-redis on request. harness.py describes the protocol.
package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"log"
	"net"
	"os"
	"sync/atomic"
	"time"

	"github.com/go-redsync/redsync/v4"
	"github.com/go-redsync/redsync/v4/redis/goredis/v9"
	"github.com/redis/go-redis/v9"
)

// masterHook records the address of the newest connection to a master.
type masterHook struct{ address atomic.Value }

func (hook *masterHook) DialHook(next redis.DialHook) redis.DialHook {
	return func(ctx context.Context, network, address string) (net.Conn, error) {
		connection, err := next(ctx, network, address)
		if err == nil {
			hook.address.Store(connection.RemoteAddr().String())
		}
		return connection, err
	}
}

func (*masterHook) ProcessHook(next redis.ProcessHook) redis.ProcessHook { return next }

func (*masterHook) ProcessPipelineHook(next redis.ProcessPipelineHook) redis.ProcessPipelineHook {
	return next
}

func main() {
	lease, err := time.ParseDuration(os.Args[2] + "ms")
	if err != nil {
		log.Fatal(err)
	}
	client := redis.NewFailoverClient(&redis.FailoverOptions{
		MasterName:    "mymaster",
		SentinelAddrs: os.Args[3:],
		ReadTimeout:   time.Second,
		// Retries at a paused sentinel use up the dial timeout, and go-redis then keeps that sentinel.
		MaxRetries: -1,
	})
	var master masterHook
	client.AddHook(&master)
	mutex := redsync.New(goredis.NewPool(client)).NewMutex(os.Args[1], redsync.WithExpiry(lease))

	for requests := bufio.NewScanner(os.Stdin); requests.Scan(); {
		if requests.Text() == "acquire" {
			err = mutex.TryLock()
		} else {
			_, err = mutex.Unlock()
		}
		var taken *redsync.ErrTaken
		switch {
		case err == nil:
			fmt.Println("ok", master.address.Load())
		case errors.As(err, &taken):
			fmt.Println("busy", master.address.Load())
		default:
			fmt.Printf("error %q\n", err)
		}
	}
}
