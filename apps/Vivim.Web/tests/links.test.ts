import assert from "node:assert/strict";
import { test } from "node:test";
import { findLinks } from "../src/text/links.ts";

const listWritten = (text: string) => findLinks(text).map(({ start, end }) => text.slice(start, end));
const show = (text: string) => findLinks(text).map(({ host, path }) => host + path)[0];

test("a link keeps its own signs, and leaves the sentence's", () => {
  for (const url of [
    "https://example.org",
    "https://example.org/Ada_(name)",
    "https://example.org/?a[]=1&b=2#c",
    "https://example.org/wiki/Bose–Einstein",
    "http://[::1]:8080/a",
    "example.com/ferry",
    "www.ferry.example/a",
  ]) {
    const around = ["|", "(|)", "|?!", "“|”", "'|',", "[a](|)", "|’s map", "|—it is", "|: a", "*|*", "|…", "`|`"];
    for (const frame of [...around, "|🎉", "🎉|", "見て|。次", "ראו \u200e|\u200f", "|، ثم", "|؟"]) {
      const text = frame.replace("|", url);
      assert.deepEqual(listWritten(text), [url], text);
    }
  }
});

test("a link stands out of a script without spaces, and may be in one", () => {
  assert.deepEqual(listWritten("詳しくはexample.com/ferryを見て"), ["example.com/ferry"]);
  assert.deepEqual(listWritten("请看https://example.com谢谢"), ["https://example.com"]);
  assert.deepEqual(listWritten("example.com에서"), ["example.com"]);
  for (const url of ["https://example.org/wiki/JR東日本", "https://www.abc日本.jp/東京2020.html"]) {
    assert.deepEqual(listWritten(url), [url]);
  }
});

test("an address without a scheme leads to HTTPS", () => {
  assert.equal(findLinks("See Example.com/Ferry.")[0]?.href, "https://example.com/Ferry");
});

test("only plain web addresses become links", () => {
  for (const text of [
    "javascript:alert(1)",
    "data:text/html,x",
    "ftp://example.org",
    "https://bank.example@evil.example",
    "ada.no@example.org",
    "ada@www.example.org",
    "README.md",
    "Thanks.It works",
    "https://...",
    "awww.nice",
    "3.14",
  ]) {
    assert.deepEqual(findLinks(text), [], text);
  }
});

test("a host and a path show in their own script, however they were written", () => {
  for (const address of [
    "bücher.example/Käse",
    "пример.рф/Київ",
    "орех.рф",
    "ελλάδα.gr",
    "例え.jp/東京",
    "한국.kr",
    "مثال.مصر/می\u200cروم",
    "उदाहरण.भारत",
    "việt.vn",
    "ışık.com.tr:8443",
  ]) {
    assert.equal(show(`https://${address}`), address);
    assert.equal(show(new URL(`https://${address}`).href), address);
  }
});

test("a host that could pass for another stays in Punycode", () => {
  for (const host of [
    "\u0430pple.com",
    "аррӏе.com",
    "οκ.com",
    "apple.сом",
    "ạpple.com",
    "mıcrosoft.com",
    "ɡoogle.com",
    "bank.comノlogin.jp",
  ]) {
    const { href, hostname } = new URL(`https://${host}`);
    assert.match(hostname, /xn--/);
    assert.equal(show(href), hostname, host);
  }
});

test("what is invisible in a path stays encoded, as does what is no UTF-8", () => {
  for (const path of ["/%E2%80%AEgpj.exe", "/a%20%0Ab", "/%E2%80%8F", "/a%2Fb", "/%E4"]) {
    assert.equal(show(`https://example.org${path}`), `example.org${path}`);
  }
});

test("a long path is cut between whole characters, and a long host never", () => {
  const host = `bank.example.${"a".repeat(60)}.example`;
  assert.equal(show(`https://${host}/${"𠮷".repeat(30)}`), `${host}/${"𠮷".repeat(23)}…`);
});
