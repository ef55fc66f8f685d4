// Makes docs/openapi.json from the .proto files. With --write it rewrites the file. Otherwise it fails if the file is stale.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createFileRegistry, fromBinary, getOption, hasOption, ScalarType } from "@bufbuild/protobuf";
import { FileDescriptorProtoSchema, FileDescriptorSetSchema } from "@bufbuild/protobuf/wkt";
import { Validator } from "@seriousme/openapi-schema-validator";

const root = join(import.meta.dirname, "../../..");
const mapBy = (items, entry) => Object.fromEntries(items.map(entry));

function compile() {
  const cwd = join(root, "Vivim.Protocol/protos");
  const files = readdirSync(join(cwd, "vivim/v1")).sort().map(name => `vivim/v1/${name}`);
  const folder = mkdtempSync(join(tmpdir(), "vivim-openapi-"));
  try {
    execFileSync("protoc", ["--include_imports", "--include_source_info", "-o", join(folder, "set"), ...files], { cwd });
    return fromBinary(FileDescriptorSetSchema, readFileSync(join(folder, "set")));
  } finally {
    rmSync(folder, { recursive: true });
  }
}

// A comment's path leads from its file to its declaration, in pairs of a field number and an index (descriptor.proto).
function declarationAt([number, index, ...rest], proto, schema) {
  if (index === undefined) return proto;
  const field = schema.fields.find(field => field.number === number);
  return declarationAt(rest, proto[field.localName][index], field.message);
}

const set = compile();
const registry = createFileRegistry(set);
const http = registry.getExtension("google.api.http");
const rights = readFileSync(join(root, "Vivim.Gateway/Callers/CallRights.cs"), "utf8");
const comments = new Map(set.file.filter(file => file.package === "vivim.v1").flatMap(file => file.sourceCodeInfo.location
  .filter(location => location.leadingComments)
  .map(({ path, leadingComments }) => [declarationAt(path, file, FileDescriptorProtoSchema), leadingComments])));
const commentOf = declaration => comments.get(declaration.proto)?.replace(/^ /gm, "").trim();

const string = { type: "string" };
const uint32 = { type: "integer", format: "uint32", minimum: 0, maximum: 2 ** 32 - 1 };
const scalars = {
  STRING: string,
  BOOL: { type: "boolean" },
  BYTES: { type: "string", contentEncoding: "base64" },
  DOUBLE: { type: "number", format: "double" },
  INT32: { type: "integer", format: "int32" },
  UINT32: uint32,
  FIXED32: uint32,
  INT64: { type: "string", format: "int64", pattern: "^-?[0-9]+$" },
  UINT64: { type: "string", format: "uint64", pattern: "^[0-9]+$" },
};

const detail = (name, fields, optional) => ({
  type: "object",
  properties: { "@type": { const: `type.googleapis.com/google.rpc.${name}` }, ...fields, ...optional },
  required: ["@type", ...Object.keys(fields)],
});
const details = [
  detail("ErrorInfo", { reason: string, domain: { const: "vivim" } }, { metadata: { type: "object", additionalProperties: string } }),
  detail("RetryInfo", { retryDelay: { type: "string", pattern: "^[0-9]+(\\.[0-9]+)?s$" } }),
  detail("RequestInfo", { requestId: string }, { servingData: string }),
];
const schemas = {
  Error: {
    description: "A google.rpc.Status. docs/reference/errors.md lists the reasons, each with its code and metadata.",
    type: "object",
    properties: { code: scalars.INT32, message: string, details: { type: "array", minItems: 2, items: { oneOf: details } } },
    required: ["code", "message", "details"],
  },
};

const begun = new Set();

// Adds a type to the schemas at its first use, so the file has no type that only gRPC uses.
function refer(type) {
  // A type may contain itself, as a repost has its original.
  if (!begun.has(type.name)) {
    begun.add(type.name);
    schemas[type.name] ??= type.kind === "enum" ? enumOf(type) : answerOf(type);
  }
  return { $ref: `#/components/schemas/${type.name}` };
}

function enumOf(type) {
  const values = type.values.filter(commentOf).map(value => `- ${value.name}: ${commentOf(value)}`);
  const description = [commentOf(type), ...values].filter(Boolean).join("\n") || undefined;
  return { description, type: "string", enum: type.values.map(value => value.name) };
}

// A request may leave out any field, so a message in it cannot share the schema of an answer.
const requestOf = fields => ({
  ...objectOf(fields, type => (type.kind === "enum" ? refer(type) : requestOf(type.fields))),
  additionalProperties: false,
});

function schemaOf(field, describe = refer) {
  const type = field.message ?? field.enum;
  const value = type ? describe(type) : scalars[ScalarType[field.scalar]] ?? assert.fail(`${field} has a type without a schema`);
  return { list: { type: "array", items: value }, map: { type: "object", additionalProperties: value } }[field.fieldKind] ?? value;
}

const objectOf = (fields, describe) => ({
  type: "object",
  properties: mapBy(fields, field => [field.jsonName, { description: commentOf(field), ...schemaOf(field, describe) }]),
});

// The node writes default values. An answer can lack only a message, an optional field, or the other members of a oneof.
function answerOf(message) {
  const required = message.fields.filter(field => field.fieldKind !== "message" && !field.oneof && !field.proto.proto3Optional);
  assert(message.oneofs.length <= 1, `${message} has several oneofs`);
  return {
    description: commentOf(message),
    ...objectOf(message.fields),
    required: required.map(field => field.jsonName),
    oneOf: message.oneofs[0]?.fields.map(field => ({ required: [field.jsonName] })),
  };
}

const error = { $ref: "#/components/schemas/Error" };
const json = schema => ({ "application/json": { schema } });
const parameter = (field, place) =>
  ({ name: field.jsonName, in: place, description: commentOf(field), required: place === "path" || undefined, schema: schemaOf(field) });
const streamOf = schema => ({
  description: "A stream. The schema describes one line of JSON, or the data of one server-sent event. An error ends the stream.",
  content: { ...json(schema), "text/event-stream": { schema } },
});
const lastEventId = { name: "Last-Event-ID", in: "header", description: "Replaces `from` for server-sent events.", schema: string };

// A reader's call answers as the caller wants to see things, so a generated client must still send its token.
function securityOf(method) {
  if (rights.includes(`["${method}"] = Anybody`)) return [];
  return rights.includes(`["${method}"] = Reader`) ? [{ token: [] }, {}] : [{ token: [] }];
}

// A query gives the fields of a message one by one, as in filter.key.
function queryParameters(field) {
  if (field.fieldKind !== "message") return [parameter(field, "query")];
  return field.message.fields.map(inner => ({ ...parameter(inner, "query"), name: `${field.jsonName}.${inner.jsonName}` }));
}

function operationOf(method, { pattern, body }) {
  const { parent: service, input: { fields }, output } = method;
  const isStream = method.methodKind === "server_streaming";
  const inPath = fields.filter(field => pattern.value.includes(`{${field.name}}`));
  const rest = fields.filter(field => !inPath.includes(field));
  const inQuery = rest.filter(field => body !== "*" && body !== field.name);
  const inBody = body === "*" ? rest : rest.find(field => field.name === body)?.message.fields;
  return {
    operationId: `${service.name}_${method.name}`,
    tags: [service.name],
    description: commentOf(method) ?? assert.fail(`${method} has no comment`),
    security: securityOf(`/${service.typeName}/${method.name}`),
    parameters: [
      ...inPath.map(field => parameter(field, "path")),
      ...inQuery.flatMap(queryParameters),
      ...isStream && fields.some(field => field.name === "from") ? [lastEventId] : [],
    ],
    requestBody: inBody && { required: true, content: json(requestOf(inBody)) },
    responses: {
      200: isStream ? streamOf({ anyOf: [refer(output), error] }) : { description: "The answer.", content: json(refer(output)) },
      default: { $ref: "#/components/responses/Error" },
    },
  };
}

const services = [...registry].filter(type => type.kind === "service" && type.methods.some(method => hasOption(method, http)));
const paths = {};
for (const method of services.flatMap(service => service.methods).filter(method => hasOption(method, http))) {
  const rule = getOption(method, http);
  const path = rule.pattern.value.replace(/_(.)/g, (_, letter) => letter.toUpperCase());
  (paths[path] ??= {})[rule.pattern.case] = operationOf(method, rule);
}

const retryAfter = { description: "The seconds to wait before sending the request again, if that can help.", schema: { type: "integer" } };
const text = JSON.stringify({
  openapi: "3.1.0",
  info: { title: "VIVIM", version: "v1", description: "Made from the .proto files by Vivim.Tests/scripts/interop/openapi.mjs. See docs/guides/api.md." },
  // The first is the node that serves the file. The second is for those who read it from a checkout.
  servers: [{ url: "/" }, { url: "http://127.0.0.1:8080" }],
  tags: services.map(service => ({ name: service.name, description: [service.file, service].map(commentOf).join("\n").trim() })),
  paths,
  components: {
    securitySchemes: { token: { type: "http", scheme: "bearer", description: "A caller token (docs/spec/tokens.md)." } },
    responses: {
      Error: {
        description: "The call was refused, or has failed.",
        headers: { "Retry-After": retryAfter },
        content: json(error),
      },
    },
    schemas: mapBy(Object.keys(schemas).sort(), name => [name, schemas[name]]),
  },
}, null, 2) + "\n";

const { valid, errors } = await new Validator().validate(JSON.parse(text));
assert(valid, JSON.stringify(errors, null, 2));
const file = join(root, "docs/openapi.json");
if (process.argv.includes("--write")) writeFileSync(file, text);
assert(readFileSync(file, "utf8") === text, "docs/openapi.json is stale: run Vivim.Tests/scripts/interop/openapi.mjs --write");
