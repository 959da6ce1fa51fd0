// A Go server waits for a lock in the queue, and a context cancels the wait. Copy all but main.
//
//	go run server.go NAME
package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"os"
	"runtime"
	"syscall"
	"time"
	"unsafe"
)

// ErrLost means that the lock was broken or has expired, or that its daemon has stopped.
var ErrLost = errors.New("lost the lock")

// Slots has the slots of each pool in a hold, such as {"gpu": {"2"}}.
type Slots map[string][]string

// WithLock waits for the lock at path until ctx is done. It then calls work with the fencing token
// and the slots, and holds the lock until work returns. If the lock is lost, it cancels the context
// of work and returns ErrLost. It does not renew a TTL.
func WithLock(ctx context.Context, path string, work func(ctx context.Context, token uint64, slots Slots) error) error {
	lock, err := acquire(ctx, path)
	if err != nil {
		return &os.PathError{Op: "lock", Path: path, Err: err}
	}
	defer lock.Close()
	hold, held := readHold(lock)
	if !held {
		return ErrLost
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() {
		defer cancel()
		for held := true; held; _, held = readHold(lock) {
			time.Sleep(250 * time.Millisecond)
		}
	}()
	err = work(ctx, hold.Token, hold.slots())
	if _, held := readHold(lock); !held {
		return ErrLost
	}
	return err
}

// acquire opens the lock on one thread, because the place in the queue belongs to the thread.
func acquire(ctx context.Context, path string) (*os.File, error) {
	type result struct {
		lock *os.File
		err  error
	}
	opened := make(chan result)
	go func() {
		runtime.LockOSThread()
		defer runtime.UnlockOSThread()
		lock, err := open(ctx, path)
		select {
		case opened <- result{lock, err}:
		case <-ctx.Done():
			if err == nil { // The grant raced with the cancellation.
				lock.Close()
			}
		}
		if ctx.Err() != nil {
			// Keep the thread for a second, or its next wait would inherit this wait's timeout.
			time.Sleep(time.Second)
		}
	}()
	select {
	case r := <-opened:
		return r.lock, r.err
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// open is like os.Open, but stops waiting when ctx is done.
func open(ctx context.Context, path string) (*os.File, error) {
	// Block SIGCHLD, since later waiters can overtake this one while it is interrupted.
	mask := setSignalMask(1 << (syscall.SIGCHLD - 1))
	defer setSignalMask(mask)
	returned := make(chan struct{})
	defer close(returned)
	go interrupt(ctx, syscall.Gettid(), returned)
	for ctx.Err() == nil {
		fd, err := syscall.Open(path, syscall.O_RDONLY|syscall.O_CLOEXEC, 0)
		if err == nil {
			return os.NewFile(uintptr(fd), path), nil
		}
		if err != syscall.EINTR {
			return nil, err
		}
	}
	return nil, ctx.Err()
}

// interrupt signals the thread once ctx is done. It repeats the signal until the open has returned,
// since the first one may come before the open. The runtime tolerates a spurious SIGURG.
func interrupt(ctx context.Context, thread int, returned <-chan struct{}) {
	select {
	case <-returned:
		return
	case <-ctx.Done():
	}
	for {
		_ = syscall.Tgkill(os.Getpid(), thread, syscall.SIGURG)
		select {
		case <-returned:
			return
		case <-time.After(10 * time.Millisecond):
		}
	}
}

// setSignalMask sets the signals that this thread blocks, and returns the previous mask.
func setSignalMask(mask uint64) (old uint64) {
	const sigSetmask = 2
	syscall.RawSyscall6(syscall.SYS_RT_SIGPROCMASK, sigSetmask,
		uintptr(unsafe.Pointer(&mask)), uintptr(unsafe.Pointer(&old)), unsafe.Sizeof(mask), 0, 0)
	return old
}

// holdLine is the JSON that a lock's descriptor returns.
type holdLine struct {
	Token     uint64
	State     string
	Name      string
	Names     []string
	Slot      *int
	SlotList  []int `json:"slot_list"`
	SlotNames Slots `json:"slot_names"`
}

// slots returns the slots of each pool, named or numbered.
func (hold holdLine) slots() Slots {
	if hold.SlotNames != nil {
		return hold.SlotNames
	}
	if hold.Names == nil {
		hold.Names = []string{hold.Name}
	}
	if hold.SlotList == nil && hold.Slot != nil {
		hold.SlotList = []int{*hold.Slot}
	}
	slots := Slots{}
	for i, number := range hold.SlotList {
		pool := hold.Names[i*len(hold.Names)/len(hold.SlotList)]
		slots[pool] = append(slots[pool], fmt.Sprint(number))
	}
	return slots
}

// readHold returns the lock's line, and whether the lock is still open and held.
func readHold(lock *os.File) (hold holdLine, held bool) {
	conn, err := lock.SyscallConn()
	if err != nil {
		return hold, false
	}
	// One pread returns the whole line. ReadAt would read again, and could mix two callers' lines.
	line := make([]byte, 4096)
	var size int
	if conn.Control(func(fd uintptr) { size, err = syscall.Pread(int(fd), line, 0) }) != nil || err != nil {
		return hold, false
	}
	err = json.Unmarshal(line[:size], &hold)
	return hold, err == nil && hold.State == "held"
}

func main() {
	if len(os.Args) != 2 {
		log.Fatal("usage: go run server.go NAME")
	}
	mount := os.Getenv("LOKT_MOUNT")
	if mount == "" {
		mount = "/mnt/lokt"
	}
	path := mount + "/locks/" + os.Args[1] + "@ttl=none,timeout=1m"
	err := WithLock(context.Background(), path, func(ctx context.Context, token uint64, slots Slots) error {
		fmt.Println("working with token", token, "and slots", slots)
		select {
		case <-time.After(time.Second):
			return nil
		case <-ctx.Done():
			return ctx.Err()
		}
	})
	if err != nil {
		log.Fatal(err)
	}
}
