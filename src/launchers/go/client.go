package conclavetest

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"strings"
	"time"
)

// Error says why Conclave has refused a call, or has not started.
type Error struct {
	// Such as Timeout or TopicNotFound.
	Code    string
	Message string
}

func (e *Error) Error() string { return e.Message }

type client struct{ url, token string }

type members = map[string]any

type request struct {
	route string
	gaps  []any
	body  members
	// A slice of structs, whose fields are added to the request.
	options any
}

// The transport is our own, so it takes no proxy from the environment, and mocks of the default one do not see it.
// Each call has its own connection, since one that crosses the border of a synctest bubble ends the process.
// DisableKeepAlives would let the service close first, and its refusal of a large body could be lost.
var web = http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: -1}}

func call[Result any](c *client, r request) (result Result, err error) {
	status, text, err := c.exchange(r)
	for status == http.StatusTooManyRequests {
		time.Sleep(100 * time.Millisecond)
		status, text, err = c.exchange(r)
	}
	if err != nil || len(text) == 0 {
		return result, err
	}
	if status < http.StatusBadRequest {
		err = decode(text, &result)
		return result, err
	}
	var failure struct{ Error Error }
	if err := decode(text, &failure); err != nil {
		return result, err
	}
	return result, &failure.Error
}

func (c *client) exchange(r request) (int, []byte, error) {
	sent, err := c.prepare(r)
	if err != nil {
		return 0, nil, err
	}
	response, err := web.Do(sent)
	if err != nil {
		return 0, nil, &Error{"Stopped", fmt.Sprint("The cluster does not respond: ", err)}
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	return response.StatusCode, text, err
}

func (c *client) prepare(r request) (*http.Request, error) {
	method, path, _ := strings.Cut(r.route, " ")
	for _, gap := range r.gaps {
		path = strings.Replace(path, "{}", url.PathEscape(fmt.Sprint(gap)), 1)
	}
	given, err := merge(r.options, r.body)
	if err != nil {
		return nil, err
	}
	headers := http.Header{"Content-Type": {"application/json"}, "Authorization": {"Bearer " + c.token}}
	if timeout, isGiven := given["timeoutMs"]; isGiven {
		headers.Set("Conclave-Timeout-Ms", fmt.Sprint(timeout))
		delete(given, "timeoutMs")
	}
	var body []byte
	if method != http.MethodGet {
		if body, err = json.Marshal(given); err != nil {
			return nil, err
		}
	} else if len(given) > 0 {
		query := url.Values{}
		for name, value := range given {
			query.Set(name, fmt.Sprint(value))
		}
		path += "?" + query.Encode()
	}
	sent, err := http.NewRequest(method, c.url+path, bytes.NewReader(body))
	if err == nil {
		sent.Header = headers
	}
	return sent, err
}

// merge returns a copy of the request's fields, plus the fields that are set in the options.
func merge(options any, more members) (members, error) {
	var all []members
	text, err := json.Marshal(options)
	if err == nil {
		err = decode(text, &all)
	}
	merged := members{}
	for _, each := range append(all, more) {
		maps.Copy(merged, each)
	}
	return merged, err
}

// decode keeps the digits of numbers whose type is not known.
func decode(text []byte, into any) error {
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber()
	return decoder.Decode(into)
}
