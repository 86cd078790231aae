package launchers

import (
	"testing"

	"conclave.test/conclavetest"
)

// On a given cluster, the caller checks the marks of these tests.
func TestMarks(t *testing.T) {
	cluster := conclavetest.Start(t)
	t.Run("below", func(t *testing.T) {
		cluster.BeginTest(t)
		if _, err := cluster.Topic("orders").Send(conclavetest.NewMessage{Value: "tea"}); err != nil {
			t.Fatal(err)
		}
	})
}
