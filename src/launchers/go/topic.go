package conclavetest

import (
	"encoding/json"
	"reflect"
)

// NewMessage is a message to send. Strings and bytes are written as they are, and other values as JSON.
type NewMessage struct {
	Key any
	// nil is a tombstone.
	Value any
	// Each is a string, bytes or nil, or a slice of them.
	Headers   map[string]any
	Partition *int
	// Milliseconds since 1970. Default: now.
	Timestamp int64
}

// A request may have 8 MiB.
const partBytes = 4 << 20

// Send writes one message or a slice of them, and returns their partitions and offsets once all in-sync replicas have
// them. A message is a NewMessage, or only its value.
func (h Topic) Send(messages any, options ...SendOptions) ([]Written, error) {
	parts, size := [][]any{{}}, 0
	for _, message := range listOf(messages) {
		encoded, err := encode(message)
		if err != nil {
			return nil, err
		}
		text, err := json.Marshal(encoded)
		if err != nil {
			return nil, err
		}
		if size > 0 && size+len(text) > partBytes {
			parts, size = append(parts, nil), 0
		}
		parts[len(parts)-1] = append(parts[len(parts)-1], json.RawMessage(text))
		size += len(text)
	}
	var all []Written
	for _, part := range parts {
		written, err := h.send(part, options...)
		if all = append(all, written...); err != nil {
			return all, err
		}
	}
	return all, nil
}

// Trace writes one message, and tells when each replica had it.
func (h Topic) Trace(message any, options ...TraceOptions) (TracedMessage, error) {
	encoded, err := encode(message)
	if err != nil {
		return TracedMessage{}, err
	}
	return h.trace(encoded, options...)
}

func listOf(given any) (list []any) {
	slice := reflect.ValueOf(given)
	if slice.Kind() != reflect.Slice || slice.Type().Elem().Kind() == reflect.Uint8 {
		return []any{given}
	}
	for at := range slice.Len() {
		list = append(list, slice.Index(at).Interface())
	}
	return list
}

func encode(given any) (members, error) {
	message := NewMessage{Value: given}
	switch whole := given.(type) {
	case NewMessage:
		message = whole
	case *NewMessage:
		message = *whole
	}
	var problem error
	bytesOf := func(value any) []byte {
		switch value := value.(type) {
		case nil:
			return nil
		case []byte:
			return value
		case string:
			return append([]byte{}, value...)
		}
		text, err := json.Marshal(value)
		if err != nil {
			problem = err
		}
		return text
	}
	headers := map[string][][]byte{}
	for name, values := range message.Headers {
		for _, value := range listOf(values) {
			headers[name] = append(headers[name], bytesOf(value))
		}
	}
	encoded := members{"value": nil, "base64": bytesOf(message.Value), "keyBase64": bytesOf(message.Key)}
	encoded["headersBase64"] = headers
	if message.Partition != nil {
		encoded["partition"] = message.Partition
	}
	if message.Timestamp != 0 {
		encoded["timestamp"] = message.Timestamp
	}
	return encoded, problem
}
