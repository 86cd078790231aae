// The column of Go. What a group does before its subtests is its set-up, and its clean-ups are its teardown.
package scenarios

import (
	"sync"
	"testing"
)

var twoTests = []string{"first", "next"}

func TestSetUp(t *testing.T) {
	s := scenario("set-up")
	cluster.BeginTest(t)
	s.leave("prepared")
	t.Cleanup(func() { s.look("teardown") })
	for _, step := range twoTests {
		run(t, step, func(*testing.T) {
			s.look(step)
			s.leave("left")
		})
	}
}

func TestHooksOfEachTest(t *testing.T) {
	s := scenario("hooks-of-each-test")
	for _, step := range twoTests {
		run(t, step, func(*testing.T) {
			s.leave("own")
			defer s.leave("late")
			defer s.look("after")
			s.look(step)
		})
	}
}

// Only clean-ups can be declared before BeginTest, and they run after those of the launcher.
func TestHooksDeclaredFirst(t *testing.T) {
	s := scenario("hooks-declared-first")
	t.Cleanup(func() { s.look("teardown") })
	cluster.BeginTest(t)
	s.leave("prepared")
	for _, step := range twoTests {
		t.Run(step, func(t *testing.T) {
			t.Cleanup(func() { s.look("after") })
			cluster.BeginTest(t)
			s.leave("own")
			s.look(step)
		})
	}
}

func TestCleanUpOfTest(t *testing.T) {
	s := scenario("clean-up-of-test")
	run(t, "registers", func(t *testing.T) {
		s.leave("own")
		t.Cleanup(func() {
			s.look("clean-up")
			s.leave("late")
		})
	})
	s.looks(t, "next")
}

func TestSetUpThrows(t *testing.T) {
	s := scenario("set-up-throws")
	run(t, "group", func(t *testing.T) {
		s.leave("left")
		t.Fatal("on purpose")
	})
	run(t, "next group", func(t *testing.T) { s.looks(t, "next") })
}

func TestHookBeforeThrows(t *testing.T) {
	s := scenario("hook-before-throws")
	run(t, "group", func(t *testing.T) {
		run(t, "fails", func(t *testing.T) {
			s.leave("left")
			t.Fatal("on purpose")
		})
	})
	run(t, "next group", func(t *testing.T) { s.looks(t, "next", "later") })
}

func TestHookAfterThrows(t *testing.T) {
	s := scenario("hook-after-throws")
	run(t, "group", func(t *testing.T) {
		run(t, "leaves", func(t *testing.T) {
			t.Cleanup(func() { t.Fatal("on purpose") })
			s.leave("left")
		})
	})
	run(t, "next group", func(t *testing.T) { s.looks(t, "next", "later") })
}

func TestTeardownLeaves(t *testing.T) {
	s := scenario("teardown-leaves")
	run(t, "group", func(t *testing.T) {
		run(t, "passes", func(*testing.T) {})
		s.leave("late")
		t.Fatal("on purpose")
	})
	run(t, "next group", func(t *testing.T) {
		s.leave("prepared")
		s.looks(t, "next")
	})
}

func TestTeardownUndoes(t *testing.T) {
	s := scenario("teardown-undoes")
	run(t, "group", func(t *testing.T) {
		s.leave("prepared")
		s.looks(t, "first")
		must(0, cluster.DeleteTopic("teardown-undoes.prepared"))
	})
	run(t, "next group", func(t *testing.T) { s.looks(t, "next") })
}

func TestSkip(t *testing.T) {
	s := scenario("skip")
	run(t, "skips", func(t *testing.T) {
		s.leave("left")
		t.Skip()
	})
	run(t, "next", func(t *testing.T) {
		s.look("next")
		s.leave("left")
		t.Skip()
	})
	run(t, "next group", func(t *testing.T) { s.looks(t, "later") })
}

func TestNestedGroups(t *testing.T) {
	s := scenario("nested-groups")
	cluster.BeginTest(t)
	s.leave("outer")
	run(t, "leaves", func(*testing.T) { s.leave("left") })
	run(t, "inner", func(t *testing.T) {
		s.leave("inner")
		s.looks(t, twoTests...)
	})
}

func TestSubtests(t *testing.T) {
	s := scenario("subtests")
	run(t, "around", func(t *testing.T) {
		s.leave("own")
		t.Run("inside", func(*testing.T) { s.look("inside") })
		s.look("around")
	})
	s.looks(t, "next")
}

func TestConcurrent(t *testing.T) {
	s := scenario("concurrent")
	run(t, "before", func(*testing.T) { s.leave("left") })
	t.Run("group", func(t *testing.T) {
		var slowerHasSent, fasterHasEnded sync.WaitGroup
		slowerHasSent.Add(1)
		fasterHasEnded.Add(1)
		t.Run("slower", func(t *testing.T) {
			t.Parallel()
			cluster.BeginTest(t)
			s.leave("own")
			slowerHasSent.Done()
			fasterHasEnded.Wait()
			s.look("slower")
			t.Error("on purpose, for the report")
		})
		t.Run("faster", func(t *testing.T) {
			t.Parallel()
			t.Cleanup(fasterHasEnded.Done)
			slowerHasSent.Wait()
			cluster.BeginTest(t)
			s.leave("own")
		})
	})
	s.looks(t, "next")
}

// A test that waits in t.Parallel does not run beside its ordinary siblings, so these stay apart.
func TestConcurrentBesideOrdinary(t *testing.T) {
	s := scenario("concurrent")
	run(t, "waits", func(t *testing.T) {
		s.leave("left")
		t.Parallel()
	})
	run(t, "leaves", func(*testing.T) { s.leave("left") })
	s.looks(t, "next")
}

func TestLeftoverInUse(t *testing.T) {
	s := scenario("leftover-in-use")
	var disconnect func()
	run(t, "writes", func(*testing.T) { disconnect = s.writeAndStay() })
	run(t, "next group", func(t *testing.T) {
		s.leave("prepared")
		run(t, "disconnects", func(*testing.T) { disconnect() })
		s.looks(t, "next")
	})
}

func TestLeftoverOfGroup(t *testing.T) {
	s := scenario("leftover-of-group")
	run(t, "group", func(t *testing.T) {
		var disconnect func()
		run(t, "writes", func(*testing.T) { disconnect = s.writeAndStay() })
		disconnect()
	})
	run(t, "next group", func(t *testing.T) { s.looks(t, "next") })
}
