package conclavetest

import (
	"bytes"
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"runtime/debug"
	"strings"
	"testing"
	"time"
)

// The timeout of go test ends the process without any clean-up, so the report is printed this much earlier.
const lastMoment = time.Second

// reportFailure logs what the brokers saw if the test, which has just begun, fails.
func (h *Cluster) reportFailure(t testing.TB, test *begunTest) {
	t.Helper()
	current := func() begunTest {
		h.mutex.Lock()
		defer h.mutex.Unlock()
		return *test
	}
	beforeTimeout(t, func() {
		if test := current(); !test.hasSubtests {
			fmt.Fprintf(os.Stderr, "%s is about to time out. %s\n", t.Name(), h.report(t.Name())+test.sharing())
		}
	})
	t.Cleanup(func() {
		t.Helper()
		if test := current(); !test.hasSubtests && (t.Failed() || isPanicking()) {
			t.Log(h.report(t.Name()) + test.sharing())
		}
	})
}

func beforeTimeout(t testing.TB, do func()) {
	test, isTest := t.(*testing.T)
	if !isTest {
		return
	}
	if deadline, hasOne := test.Deadline(); hasOne && time.Until(deadline) > lastMoment {
		timer := time.AfterFunc(time.Until(deadline)-lastMoment, do)
		t.Cleanup(func() { timer.Stop() })
	}
}

// A test that panics counts as failed only after its clean-up, and recover would end the panic.
func isPanicking() bool {
	return bytes.Contains(debug.Stack(), []byte("\npanic("))
}

func (h *Cluster) report(test string) string {
	got, err := call[struct{ Lines []string }](h.client, request{"GET /v1/tests/report", nil, nil, nil})
	if err != nil {
		return fmt.Sprint("Conclave has no report on this test: ", err)
	}
	if h.traceFolder() != "" {
		path, err := h.writeTrace(test)
		if err != nil {
			path = fmt.Sprint("could not be written: ", err)
		}
		got.Lines = append(got.Lines, "  Trace    "+path)
	}
	return strings.Join(got.Lines, "\n")
}

// traceFolder is empty if no trace is kept.
func (h *Cluster) traceFolder() string {
	return cmp.Or(h.traces, os.Getenv("CONCLAVE_TRACES"))
}

// writeTrace returns the path of the file.
func (h *Cluster) writeTrace(test string) (string, error) {
	trace, err := call[struct{ File, HTML string }](h.client, request{"GET /v1/tests/trace", nil, members{"name": test}, nil})
	if err != nil {
		return "", err
	}
	folder, err := filepath.Abs(h.traceFolder())
	if err != nil {
		return "", err
	}
	if err := os.MkdirAll(folder, 0o777); err != nil {
		return "", err
	}
	path := filepath.Join(folder, trace.File)
	return path, os.WriteFile(path, []byte(trace.HTML), 0o666)
}
