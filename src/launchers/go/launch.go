package conclavetest

import (
	"bufio"
	"bytes"
	"crypto/rand"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"sync"
)

// process is a running conclave launch.
type process struct {
	input io.WriteCloser
	// Gets the JSON with the addresses.
	answers chan []byte
	// Closed when the output has ended.
	ended chan struct{}
	stop  func()

	command *exec.Cmd
	mutex   sync.Mutex
	// The output is held back during the start, since it is the message if that fails.
	held   bytes.Buffer
	output io.Writer
}

// These variables describe the network, so they apply to every Node.
var forEveryNode = regexp.MustCompile(`^NODE_(EXTRA_CA_CERTS|TLS_|USE_)`)

// runLaunch returns the JSON with the addresses of a cluster, and the function that ends it. The command gets its options
// on stdin and answers on a port, since others may write to its output.
func runLaunch(options string) ([]byte, func(), error) {
	secret := rand.Text()
	listener, err := net.ListenTCP("tcp4", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		return nil, nil, err
	}
	defer listener.Close()
	started, err := startProcess()
	if err != nil {
		return nil, nil, err
	}
	go started.listen(listener, secret)
	port := listener.Addr().(*net.TCPAddr).Port
	// If the process has ended, its output says why.
	_, _ = fmt.Fprintf(started.input, `{"options":%s,"port":%d,"secret":%q}`+"\n", options, port, secret)
	answer, err := started.waitForAnswer()
	return answer, started.stop, err
}

func startProcess() (*process, error) {
	command := exec.Command("conclave", "launch", "--from-stdin")
	command.Env = environment()
	stdin, input, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	defer stdin.Close()
	if err := keepFromChildren(input); err != nil {
		return nil, err
	}
	command.Stdin = stdin
	pipe, err := command.StdoutPipe()
	if err != nil {
		return nil, err
	}
	command.Stderr = command.Stdout
	if err := command.Start(); err != nil {
		return nil, &Error{"DependencyMissing", fmt.Sprintf("%v. Install Conclave, and put its command on PATH.", err)}
	}
	p := &process{input: input, answers: make(chan []byte, 1), ended: make(chan struct{}), command: command}
	p.output = &p.held
	p.stop = sync.OnceFunc(func() {
		_ = input.Close()
		_ = command.Wait()
	})
	go p.read(bufio.NewReader(pipe))
	return p, nil
}

// environment leaves out NODE_OPTIONS and its like, which are meant for another Node.
func environment() []string {
	others := slices.DeleteFunc(os.Environ(), func(variable string) bool {
		return strings.HasPrefix(variable, "NODE_") && !forEveryNode.MatchString(variable)
	})
	return append(others, "NODE_OPTIONS="+os.Getenv("CONCLAVE_NODE_OPTIONS"))
}

// read also keeps the input from the garbage collector, which would close it and end the cluster.
func (p *process) read(output *bufio.Reader) {
	defer close(p.ended)
	defer p.stop()
	for {
		line, err := output.ReadBytes('\n')
		p.mutex.Lock()
		_, _ = p.output.Write(line)
		p.mutex.Unlock()
		if err != nil {
			return
		}
	}
}

// listen reads all connections side by side, since any program can connect, and may then stay silent.
func (p *process) listen(listener net.Listener, secret string) {
	for {
		connection, err := listener.Accept()
		if err != nil {
			return
		}
		defer connection.Close()
		go func() {
			start := make([]byte, len(secret))
			if _, err := io.ReadFull(connection, start); err == nil && string(start) == secret {
				answer, _ := io.ReadAll(connection)
				p.offer(answer)
			}
		}()
	}
}

func (p *process) offer(answer []byte) {
	select {
	case p.answers <- answer:
	default:
	}
}

func (p *process) waitForAnswer() ([]byte, error) {
	select {
	case answer := <-p.answers:
		p.mutex.Lock()
		defer p.mutex.Unlock()
		p.output = os.Stderr
		_, _ = p.held.WriteTo(p.output)
		return answer, nil
	case <-p.ended:
		return nil, &Error{"Stopped", fmt.Sprintf("%s (%v)", strings.TrimSpace(p.held.String()), p.command.ProcessState)}
	}
}
