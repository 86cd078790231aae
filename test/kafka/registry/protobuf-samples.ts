/** Three files, with the descriptor that protoc makes of each, and a message that Python's protobuf wrote with it. */

export const SHOP = {
  text: String.raw`
syntax = "proto3";
package shop;
import "confluent/meta.proto";
import "google/protobuf/timestamp.proto";
option java_package = 'caf\u00e9' ".shop"; // Two strings are one.
enum State { reserved 5 to max; reserved "LOST"; NEW = 0; PAID = 2 [deprecated = true]; OPEN = 1; }
message Order {
  reserved 20 to 29, 15;
  oneof payment { string card = 7; bytes token = 8; }
  uint64 id = 1 [json_name = "ID"];
  map<string, Line> lines = 2;
  message Line { sint32 count = 1; float price = 2; }
  optional string note = 3 [(confluent.field_meta).tags = "PII", (confluent.field_meta).tags = "free"];
  repeated int32 sizes = 4;
  State state = 5;
  google.protobuf.Timestamp placed_at = 6;
}
message Receipt {}
service Shop { rpc Place(stream Order) returns (Receipt); }
`,
  descriptor:
    'CgpzaG9wLnByb3RvEgRzaG9wGhRjb25mbHVlbnQvbWV0YS5wcm90bxofZ29vZ2xlL3Byb3RvYnVmL3RpbWVzdGFtcC5wcm90byKuAwoFT3JkZX' +
    'ISFAoEY2FyZBgHIAEoCUgAUgRjYXJkEhYKBXRva2VuGAggASgMSABSBXRva2VuEg4KAmlkGAEgASgEUgJJRBIsCgVsaW5lcxgCIAMoCzIWLnNo' +
    'b3AuT3JkZXIuTGluZXNFbnRyeVIFbGluZXMSJwoEbm90ZRgDIAEoCUIOgkQLGgNQSUkaBGZyZWVIAVIEbm90ZYgBARIUCgVzaXplcxgEIAMoBV' +
    'IFc2l6ZXMSIQoFc3RhdGUYBSABKA4yCy5zaG9wLlN0YXRlUgVzdGF0ZRI3CglwbGFjZWRfYXQYBiABKAsyGi5nb29nbGUucHJvdG9idWYuVGlt' +
    'ZXN0YW1wUghwbGFjZWRBdBpKCgpMaW5lc0VudHJ5EhAKA2tleRgBIAEoCVIDa2V5EiYKBXZhbHVlGAIgASgLMhAuc2hvcC5PcmRlci5MaW5lUg' +
    'V2YWx1ZToCOAEaMgoETGluZRIUCgVjb3VudBgBIAEoEVIFY291bnQSFAoFcHJpY2UYAiABKAJSBXByaWNlQgkKB3BheW1lbnRCBwoFX25vdGVK' +
    'BAgUEB5KBAgPEBAiCQoHUmVjZWlwdCo4CgVTdGF0ZRIHCgNORVcQABIMCgRQQUlEEAIaAggBEggKBE9QRU4QASIICAUQ/////wcqBExPU1QyLQ' +
    'oEU2hvcBIlCgVQbGFjZRILLnNob3AuT3JkZXIaDS5zaG9wLlJlY2VpcHQoAUIMCgpjYWbDqS5zaG9wYgZwcm90bzM=',
  message: '08ffffffffffffffffff01120e0a037465611207080315cdcccc3d1a00220b01ffffffffffffffffff012802320208054201ff',
  value: {
    id: 18446744073709551615n,
    lines: { tea: { count: -2, price: 0.1 } },
    note: '',
    sizes: [1, -1],
    state: 'PAID',
    placed_at: { seconds: 5, nanos: 0 },
    token: Uint8Array.of(255),
  },
};

export const OLD = {
  text: String.raw`
message Old {
  required int64 id = 1 [default = -9223372036854775808];
  optional bytes mark = 2 [default = "\0\xff"];
  optional float ratio = 3 [default = 1e10];
  repeated sint32 steps = 4 [packed = true];
  repeated group PastName = 5 { optional string text = 1; }
  extensions 100 to max;
}
extend Old { optional bool flag = 100; }
`,
  descriptor:
    'CglvbGQucHJvdG8i1QEKA09sZBIkCgJpZBgBIAIoAzoULTkyMjMzNzIwMzY4NTQ3NzU4MDhSAmlkEhwKBG1hcmsYAiABKAw6CFwwMDBcMzc3Ug' +
    'RtYXJrEhsKBXJhdGlvGAMgASgCOgUxZSsxMFIFcmF0aW8SGAoFc3RlcHMYBCADKBFCAhABUgVzdGVwcxIpCghwYXN0bmFtZRgFIAMoCjINLk9s' +
    'ZC5QYXN0TmFtZVIIcGFzdG5hbWUaHgoIUGFzdE5hbWUSEgoEdGV4dBgBIAEoCVIEdGV4dCoICGQQgICAgAI6GAoEZmxhZxIELk9sZBhkIAEoCF' +
    'IEZmxhZw==',
  message: '08001d0000807f220201042b0a02c3a92c2b2ca00600',
  value: { id: 0, ratio: 'Infinity', steps: [-1, 2], pastname: [{ text: 'é' }, {}], '[flag]': false },
};

export const EDITION = {
  text: String.raw`
edition = "2023";
option features.field_presence = IMPLICIT;
message Node {
  reserved gone;
  int32 plain = 1;
  int32 counted = 2 [features.field_presence = EXPLICIT];
  Node next = 3 [features.message_encoding = DELIMITED];
  repeated int32 apart = 4 [features.repeated_field_encoding = EXPANDED];
}
`,
  descriptor:
    'Cg1lZGl0aW9uLnByb3RvIoIBCgROb2RlEhQKBXBsYWluGAEgASgFUgVwbGFpbhIfCgdjb3VudGVkGAIgASgFQgWqAQIIAVIHY291bnRlZBIgCg' +
    'RuZXh0GAMgASgLMgUuTm9kZUIFqgECKAJSBG5leHQSGwoFYXBhcnQYBCADKAVCBaoBAhgCUgVhcGFydFIEZ29uZUIFkgMCCAJiCGVkaXRpb25z' +
    'cOgH',
  message: '10001b08011c20012002',
  value: { plain: 0, counted: 0, next: { plain: 1, apart: [] }, apart: [1, 2] },
};
