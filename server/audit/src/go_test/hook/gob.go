// Turns the transmitted bytes of a message into JSON.
//
// The package encoding/gob decodes only into known types, and those may be registered in another process. Its
// documentation defines the format, in which each message describes its own types.

package hook

import (
	"bytes"
	"encoding/gob"
	"encoding/json"
	"fmt"
	"math"
	"math/bits"
	"strconv"
	"strings"
)

// The ids of the predefined types.
const (
	auditBool = iota + 1
	auditInt
	auditUint
	auditFloat
	auditBytes
	auditString
	auditComplex
	auditInterface
)

// The kinds of the other types, in the order of gob's wireType. Those after the map encode themselves as bytes.
const (
	auditArray = iota + auditInterface + 1
	auditSlice
	auditStruct
	auditMap
)

// The embedded fields as Struct.Field, because gob does not mark them. The overlay fills this in.
var auditEmbedded = map[string]bool{}

// Gob leaves out a field that has the zero value of its kind.
var auditZeros = map[int]string{
	auditBool: "false", auditInt: "0", auditUint: "0", auditFloat: "0",
	auditBytes: `""`, auditString: `""`, auditSlice: "[]", auditMap: "{}",
}

type auditType struct {
	kind int
	// Empty for a type that gob first met behind a pointer.
	name string
	// The ids of the types of the elements, of the keys and the elements, or of the fields.
	parts []int64
	// The names of the fields.
	names []string
}

// auditDecoder panics at bytes that are not gob.
type auditDecoder struct {
	rest  []byte
	types map[int64]auditType
}

func auditDecode(encoded []byte) (text []byte, err error) {
	defer func() {
		if cause := recover(); cause != nil {
			text, err = []byte("null"), fmt.Errorf("%v", cause)
		}
	}()
	d := auditDecoder{encoded, map[int64]auditType{}}
	d.unsigned() // A length.
	return d.topLevel(nil, d.definitions()), nil
}

// auditAsTransmitted returns the text that a command has in a message. For nil, which gob refuses, it is null.
func auditAsTransmitted(command interface{}) []byte {
	var encoded bytes.Buffer
	gob.NewEncoder(&encoded).Encode(command)
	text, _ := auditDecode(encoded.Bytes())
	return text
}

// definitions reads the types that precede a value, and returns the id of the value's type.
func (d *auditDecoder) definitions() int64 {
	id := d.signed()
	for ; id < 0; id = d.signed() {
		d.fields(func(kind int) { d.types[-id] = d.definition(auditArray + kind) })
		d.unsigned() // A length.
	}
	return id
}

func (d *auditDecoder) definition(kind int) auditType {
	defined := auditType{kind: kind}
	d.fields(func(field int) {
		switch {
		case field == 0:
			name, _ := d.nameAndID()
			defined.name = name[strings.LastIndex(name, ".")+1:]
		case kind == auditStruct:
			for count := d.unsigned(); count > 0; count-- {
				name, id := d.nameAndID()
				defined.names, defined.parts = append(defined.names, name), append(defined.parts, id)
			}
		default:
			defined.parts = append(defined.parts, d.signed())
		}
	})
	return defined
}

func (d *auditDecoder) nameAndID() (name string, id int64) {
	d.fields(func(field int) {
		if field == 0 {
			name = string(d.counted())
		} else {
			id = d.signed()
		}
	})
	return name, id
}

func (d *auditDecoder) kind(id int64) int {
	if id <= auditInterface {
		return int(id)
	}
	return d.types[id].kind
}

// topLevel appends a whole message, or the content of an interface. There, a zero precedes all but a struct.
func (d *auditDecoder) topLevel(text []byte, id int64) []byte {
	if d.kind(id) != auditStruct {
		d.unsigned()
	}
	return d.value(text, id)
}

func (d *auditDecoder) value(text []byte, id int64) []byte {
	switch d.kind(id) {
	case 0:
		panic("undefined type")
	case auditBool:
		return strconv.AppendBool(text, d.unsigned() != 0)
	case auditInt:
		return strconv.AppendInt(text, d.signed(), 10)
	case auditUint:
		return strconv.AppendUint(text, d.unsigned(), 10)
	case auditFloat:
		return append(text, auditPlain(d.float())...)
	case auditComplex:
		return append(text, auditPlain([]float64{d.float(), d.float()})...)
	case auditString:
		return append(text, auditPlain(string(d.counted()))...)
	case auditInterface:
		if typeName := d.counted(); len(typeName) == 0 {
			return append(text, "null"...)
		}
		concrete := d.definitions()
		d.unsigned() // A length.
		return d.topLevel(text, concrete)
	case auditArray, auditSlice:
		text = append(text, '[')
		for count := d.unsigned(); count > 0; count-- {
			text = append(d.value(text, d.types[id].parts[0]), ',')
		}
		return auditClose(text, ']')
	case auditStruct:
		return auditClose(d.members(append(text, '{'), d.types[id]), '}')
	case auditMap:
		// json.Marshal sorts the keys, so that equal commands have equal texts.
		items := map[string]json.RawMessage{}
		for count := d.unsigned(); count > 0; count-- {
			key := string(d.value(nil, d.types[id].parts[0]))
			if unquoted, err := strconv.Unquote(key); err == nil {
				key = unquoted
			}
			items[key] = d.value(nil, d.types[id].parts[1])
		}
		return append(text, auditPlain(items)...)
	}
	return append(text, auditPlain(d.counted())...)
}

// members appends all fields of a struct, each with a comma. An embedded struct's fields count as its own.
func (d *auditDecoder) members(text []byte, structType auditType) []byte {
	distance := int64(d.unsigned())
	for field, name := range structType.names {
		distance--
		id, isSent := structType.parts[field], distance == 0
		if isSent && d.kind(id) == auditStruct && auditEmbedded[structType.name+"."+name] {
			text = d.members(text, d.types[id])
		} else {
			text = append(append(append(text, '"'), name...), `":`...)
			if isSent {
				text = d.value(text, id)
			} else if zero, known := auditZeros[d.kind(id)]; known {
				text = append(text, zero...)
			} else {
				text = append(text, "null"...)
			}
			text = append(text, ',')
		}
		if isSent {
			distance = int64(d.unsigned())
		}
	}
	return text
}

// fields calls read with the number of each field of a struct that was sent.
func (d *auditDecoder) fields(read func(field int)) {
	field := -1
	for distance := d.unsigned(); distance != 0; distance = d.unsigned() {
		field += int(distance)
		read(field)
	}
}

func (d *auditDecoder) unsigned() uint64 {
	first := d.take(1)[0]
	if first < 0x80 {
		return uint64(first)
	}
	var number uint64
	for _, digit := range d.take(uint64(-first)) {
		number = number<<8 | uint64(digit)
	}
	return number
}

func (d *auditDecoder) signed() int64 {
	number := d.unsigned()
	return int64(number>>1) ^ -int64(number&1)
}

func (d *auditDecoder) float() float64 {
	return math.Float64frombits(bits.ReverseBytes64(d.unsigned()))
}

func (d *auditDecoder) counted() []byte { return d.take(d.unsigned()) }

func (d *auditDecoder) take(count uint64) (taken []byte) {
	taken, d.rest = d.rest[:count], d.rest[count:]
	return taken
}

func auditClose(text []byte, bracket byte) []byte {
	return append(bytes.TrimSuffix(text, []byte(",")), bracket)
}

func auditPlain(value interface{}) []byte {
	text, err := json.Marshal(value)
	if err != nil {
		return []byte("null")
	}
	return text
}
