// Measures lock-unlock pairs of etcd clients that use the mutex of its Go client.
//
//	etcd_pairs ADDRESS,… WORKLOAD CLIENTS WARMUP_SECONDS SECONDS SERVER_PID...
//
// Each client has its own connections and session. WORKLOAD is uncontended, contended or read, and the output is a
// JSON object, both as in `lockctl bench`.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"sort"
	"strconv"
	"strings"
	"sync"
	"time"

	"go.etcd.io/etcd/clientv3"
	"go.etcd.io/etcd/clientv3/concurrency"
)

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func number(text string) float64 {
	value, err := strconv.ParseFloat(text, 64)
	check(err)
	return value
}

func seconds(text string) time.Duration { return time.Duration(number(text) * float64(time.Second)) }

// serverCPU returns the sum of utime and stime, which proc(5) gives in ticks of 10 ms.
func serverCPU(pids []string) (sum time.Duration) {
	for _, pid := range pids {
		stat, err := os.ReadFile("/proc/" + pid + "/stat")
		check(err)
		_, afterName, _ := strings.Cut(string(stat), ") ")
		for _, ticks := range strings.Fields(afterName)[11:13] {
			sum += time.Duration(number(ticks)) * 10 * time.Millisecond
		}
	}
	return sum
}

// connect returns the operation that one client repeats, and its session.
func connect(addresses, workload string, index int) (func(), *concurrency.Session) {
	client, err := clientv3.New(clientv3.Config{Endpoints: strings.Split(addresses, ",")})
	check(err)
	session, err := concurrency.NewSession(client)
	check(err)
	if workload == "contended" {
		index = 0
	}
	// The deleted keys of an earlier run would slow down a mutex of the same name.
	name := fmt.Sprintf("lock/%d/%d", os.Getpid(), index)
	if workload == "read" {
		return func() {
			_, err := client.Get(context.Background(), name)
			check(err)
		}, session
	}
	mutex := concurrency.NewMutex(session, name)
	return func() {
		check(mutex.Lock(context.Background()))
		check(mutex.Unlock(context.Background()))
	}, session
}

func main() {
	log.SetFlags(0)
	log.SetPrefix("etcd_pairs: ")
	if len(os.Args) < 7 {
		log.Fatal("usage: etcd_pairs ADDRESS,… WORKLOAD CLIENTS WARMUP_SECONDS SECONDS SERVER_PID...")
	}
	workload, clients, servers := os.Args[2], int(number(os.Args[3])), os.Args[6:]
	warmup, length := seconds(os.Args[4]), seconds(os.Args[5])
	if workload != "uncontended" && workload != "contended" && workload != "read" {
		log.Fatalf("unknown workload '%s'", workload)
	}
	// The client library retries for ever if no server replies.
	time.AfterFunc(warmup+length+time.Minute, func() { log.Fatal("the run is a minute over its time") })

	var opens, closes time.Time
	var latencies []time.Duration
	var guard sync.Mutex
	var running sync.WaitGroup
	start := make(chan struct{})
	for index := 0; index < clients; index++ {
		operate, session := connect(os.Args[1], workload, index)
		running.Add(1)
		go func() {
			defer running.Done()
			<-start
			for began := time.Now(); began.Before(closes); began = time.Now() {
				operate()
				if ended := time.Now(); ended.After(opens) && ended.Before(closes) {
					guard.Lock()
					latencies = append(latencies, ended.Sub(began))
					guard.Unlock()
				}
			}
			// Otherwise the lease would expire while another system is measured.
			check(session.Close())
		}()
	}
	opens = time.Now().Add(warmup)
	closes = opens.Add(length)
	close(start)
	time.Sleep(time.Until(opens))
	cpuBefore := serverCPU(servers)
	time.Sleep(time.Until(closes))
	cpu := serverCPU(servers) - cpuBefore
	running.Wait()

	count := len(latencies)
	if count == 0 {
		log.Fatal("no operation ended during the measurement")
	}
	sort.Slice(latencies, func(a, b int) bool { return latencies[a] < latencies[b] })
	fmt.Printf(`{"per_s":%.1f,"pair_p50_us":%d,"pair_p99_us":%d,"srv_cpu_us_per_op":%.2f}`+"\n",
		float64(count)/length.Seconds(), latencies[(count-1)/2].Microseconds(),
		latencies[(count-1)*99/100].Microseconds(), float64(cpu.Microseconds())/float64(count))
}
