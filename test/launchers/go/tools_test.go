// The launcher beside Go's fake clock, and with a command that lacks a route.
package launchers

import (
	"testing"
	"testing/synctest"

	"conclave.test/conclavetest"
)

func TestHelpersWorkInsideAndAfterABubble(t *testing.T) {
	topic := conclavetest.Start(t, options).Topic("kept")
	synctest.Test(t, func(*testing.T) { must(topic.Send("tea")) })
	same(t, len(must(topic.Messages())), 1)
}
