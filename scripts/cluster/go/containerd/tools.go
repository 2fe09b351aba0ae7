//go:build tools

// Imports the commands to build, so that `go mod tidy` adds their dependencies. `go install package@version` cannot be
// used: it refuses containerd's go.mod, which has `replace` and `exclude` directives.
package tools

import (
	_ "github.com/containerd/containerd/v2/cmd/containerd"
	_ "github.com/containerd/containerd/v2/cmd/containerd-shim-runc-v2"
	_ "github.com/containerd/containerd/v2/cmd/ctr"
)
