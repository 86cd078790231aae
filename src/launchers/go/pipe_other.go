//go:build !windows

package conclavetest

import "os"

// keepFromChildren has nothing to do here, since Go's pipes are closed when a child starts.
func keepFromChildren(*os.File) error { return nil }
