// Drives examples/server.go. ../server-examples.sh describes the commands and the output.
package main

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"syscall"
	"time"
)

func serve(ctx context.Context, finish <-chan struct{}) {
	err := WithLock(ctx, os.Args[1], func(ctx context.Context, token uint64, slots Slots) error {
		text, _ := json.Marshal(slots)
		fmt.Println("got", token, string(text))
		select {
		case <-finish:
		case <-ctx.Done():
			fmt.Println("stopping")
			<-finish
		}
		return nil
	})
	switch {
	case err == nil:
		fmt.Println("done")
	case errors.Is(err, context.Canceled):
		fmt.Println("cancelled")
	default:
		fmt.Println("failed", err)
	}
}

func race() {
	for turn := 0; turn < 100; turn++ {
		ctx, cancel := context.WithTimeout(context.Background(), time.Duration(turn*turn)*time.Microsecond)
		err := WithLock(ctx, os.Args[1], func(context.Context, uint64, Slots) error { return nil })
		cancel()
		if err != nil && !errors.Is(err, context.DeadlineExceeded) {
			panic(err)
		}
	}
	fmt.Println("raced")
}

// init exits, so the example's main never runs.
func init() {
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGTERM)
	go func() {
		<-signals
		fmt.Println("draining")
	}()
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	finish := make(chan struct{})
	for input := bufio.NewScanner(os.Stdin); input.Scan(); {
		switch input.Text() {
		case "lock":
			go serve(ctx, finish)
		case "cancel":
			cancel()
		case "finish":
			close(finish)
		case "race":
			race()
		default:
			fmt.Println(input.Text())
		}
	}
	os.Exit(0)
}
