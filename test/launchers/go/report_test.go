// What go test shows of a failed test. Each test runs itself again in a process of its own, where it fails.
package launchers

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"conclave.test/conclavetest"
)

var isChild = os.Getenv("IS_CHILD") != ""

func outputOfChild(t *testing.T, timeout string, variables ...string) string {
	t.Helper()
	child := exec.Command(os.Args[0], "-test.run", t.Name(), "-test.timeout", timeout)
	child.Env = append(append(os.Environ(), "IS_CHILD=true"), variables...)
	output, err := child.CombinedOutput()
	if err == nil {
		t.Fatalf("it has not failed: %s", output)
	}
	return string(output)
}

func captures(pattern, text string) (found []string) {
	for _, match := range regexp.MustCompile(pattern).FindAllStringSubmatch(text, -1) {
		found = append(found, match[1])
	}
	return found
}

func failInSeveralWays(t *testing.T) {
	one := conclavetest.ClusterOptions{Brokers: 1}
	t.Run("plain", func(t *testing.T) {
		must(conclavetest.Start(t, one).Topic("plain").Send("tea"))
		t.Fail()
	})
	t.Run("parent", func(t *testing.T) {
		cluster := conclavetest.Start(t, one)
		for _, topic := range []string{"passes", "fails"} {
			t.Run(topic, func(t *testing.T) {
				cluster.BeginTest(t)
				must(cluster.Topic(topic).Send("tea"))
				same(t, topic, "passes")
			})
		}
	})
	must(conclavetest.Start(t, one).Topic("panics").Send("tea"))
	panic("on purpose")
}

func TestEachFailureHasItsOwnReport(t *testing.T) {
	if isChild {
		failInSeveralWays(t)
	}
	folder := t.TempDir()
	output := outputOfChild(t, "10m", "CONCLAVE_TRACES="+folder)
	same(t, captures(`Written +(\w+)`, output), []string{"plain", "fails", "panics"})
	same(t, captures(`(\w+\.go):\d+: Conclave`, output), []string{"report_test.go", "report_test.go", "report_test.go"})
	same(t, len(must(os.ReadDir(folder))), 3)
	same(t, filepath.Dir(captures(`Trace +(.+)`, output)[0]), folder)
}

func TestTheTimeoutOfGoTestDoesNotHideAWait(t *testing.T) {
	if isChild {
		cluster := conclavetest.Start(t, conclavetest.ClusterOptions{Brokers: 1, Traces: os.Getenv("FOLDER")})
		must(cluster.Topic("bills").Messages(conclavetest.MessagesOptions{AtLeast: 2, TimeoutMs: 60_000}))
	}
	// The child must start its cluster within its timeout, also on a loaded machine.
	folder := t.TempDir()
	output := outputOfChild(t, "12s", "FOLDER="+folder)
	same(t, strings.Contains(output, "Waiting  for 2 messages in topic bills"), true)
	same(t, len(must(os.ReadDir(folder))), 1)
}
