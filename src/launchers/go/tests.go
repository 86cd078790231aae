package conclavetest

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
)

// begunTest is a test that has called Start or BeginTest. The mutex of its cluster guards it.
type begunTest struct {
	name string
	// A subtest has called BeginTest, and has its own report.
	hasSubtests bool
	// The first test that has used the cluster at the same time, if any.
	beside string
}

// testsBeside returns the tests that use the cluster, apart from this one and its parents.
func (h *Cluster) testsBeside(t testing.TB) []*begunTest {
	return slices.DeleteFunc(slices.Clone(h.tests), func(test *begunTest) bool {
		return strings.HasPrefix(t.Name()+"/", test.name+"/")
	})
}

// addTest notes the test until it ends.
func (h *Cluster) addTest(t testing.TB, others []*begunTest) *begunTest {
	test := &begunTest{name: t.Name()}
	for _, each := range h.tests {
		if slices.Contains(others, each) {
			test.beside, each.beside = cmp.Or(test.beside, each.name), cmp.Or(each.beside, test.name)
		} else {
			each.hasSubtests = true
		}
	}
	h.tests = append(h.tests, test)
	t.Cleanup(func() {
		h.mutex.Lock()
		defer h.mutex.Unlock()
		h.tests = slices.DeleteFunc(h.tests, func(each *begunTest) bool { return each == test })
		h.keepSetUp = nil
	})
	return test
}

// sharing is a line for the report, or empty if the test has had the cluster for itself.
func (test begunTest) sharing() string {
	if test.beside == "" {
		return ""
	}
	const advice = "BeginTest cannot keep parallel tests apart: remove t.Parallel, or call Start in each of them"
	return fmt.Sprintf("\n  Shared   this test ran beside %s on one cluster. %s", test.beside, advice)
}

// isParallel reports whether the test or a parent has called t.Parallel. The package testing does not export that, so
// a test counts as parallel if the fields are missing.
func isParallel(t testing.TB) bool {
	for test := reflect.Indirect(reflect.ValueOf(t)); test.Kind() == reflect.Struct; {
		flag, parent := test.FieldByName("isParallel"), test.FieldByName("parent")
		if flag.Kind() != reflect.Bool || flag.Bool() || parent.Kind() != reflect.Pointer {
			break
		}
		if parent.IsNil() {
			return false
		}
		test = parent.Elem()
	}
	return true
}
