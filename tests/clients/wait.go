// Posts to a URL with the default client of net/http, and prints the status and the number of interim responses.
package main

import (
	"fmt"
	"log"
	"net/http"
	"net/http/httptrace"
	"net/textproto"
	"os"
)

func main() {
	request, err := http.NewRequest("POST", os.Args[1], nil)
	if err != nil {
		log.Fatal(err)
	}
	interim := 0
	trace := &httptrace.ClientTrace{Got1xxResponse: func(int, textproto.MIMEHeader) error {
		interim++
		return nil
	}}
	response, err := http.DefaultClient.Do(request.WithContext(httptrace.WithClientTrace(request.Context(), trace)))
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(response.StatusCode, "after", interim, "interim responses")
}
