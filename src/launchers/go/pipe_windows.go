package conclavetest

import (
	"os"
	"syscall"
)

// keepFromChildren is needed because Go's pipes are inheritable on Windows. A child that held this end of its own stdin
// would never see that close, which happens when Wine starts a .cmd file.
func keepFromChildren(end *os.File) error {
	return syscall.SetHandleInformation(syscall.Handle(end.Fd()), syscall.HANDLE_FLAG_INHERIT, 0)
}
