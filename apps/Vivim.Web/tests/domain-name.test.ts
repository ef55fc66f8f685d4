import { equal } from "node:assert/strict";
import { test } from "node:test";
import { parseDomain } from "../src/people/domain-name.ts";

test("a typed domain becomes lower-case A-labels", () => {
  equal(parseDomain(" Example.COM. "), "example.com");
  equal(parseDomain("https://blog.example.com/"), "blog.example.com");
  equal(parseDomain("bücher。example"), "xn--bcher-kva.example");
  equal(parseDomain("\u0430pple.example"), "xn--pple-43d.example");
});

test("a name, an address, or more than a domain is none", () => {
  const names = ["", "vera", "Dr. Holm", "a..example", "-a.example", "a_b.example", `${"a".repeat(64)}.example`];
  const addresses = ["192.0.2.1", "0x7f.1", "[::1]", "vera@example.com", "example.com:80", "example.com/vera"];
  for (const typed of [...names, ...addresses, `${"a.".repeat(120)}example`])
    equal(parseDomain(typed), undefined, typed);
});
