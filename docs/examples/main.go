package main

import ("encoding/json"; "fmt")

type Clock map[string]int
type Log struct { Host string; Clock Clock }

func (l *Log) Event(text string, heard Clock) (sent Clock) {
	for host, count := range heard { if count > l.Clock[host] { l.Clock[host] = count } }
	l.Clock[l.Host]++
	clock, _ := json.Marshal(l.Clock)
	fmt.Println(l.Host, string(clock), text)
	json.Unmarshal(clock, &sent)
	return
}

func main() {
	a, b := Log{"A", Clock{}}, Log{"B", Clock{}}
	clock := a.Event("sends a request", nil)
	b.Event("receives the request", clock)
}
