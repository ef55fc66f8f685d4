// Asks independent implementations about content. Each command prints JSON.
import { createCipheriv, createHash } from "node:crypto";
import { createReadStream, readFileSync } from "node:fs";
import { CarReader } from "@ipld/car";
import { exporter } from "ipfs-unixfs-exporter";
import { importByteStream } from "ipfs-unixfs-importer";
import * as tus from "tus-js-client";

const leafBytes = 1 << 20;
const sha256 = bytes => createHash("sha256").update(bytes).digest();
const cidOf = async bytes => `${(await importByteStream(bytes, { put: cid => cid }, { profile: "unixfs-v1-2025" })).cid}`;

const commands = {
  // FILE: its CID, and the processor time that the importer took.
  async cid(file) {
    const before = process.cpuUsage();
    const cid = await cidOf(createReadStream(file, { highWaterMark: leafBytes }));
    const { user, system } = process.cpuUsage(before);
    return { cid, cpuSeconds: (user + system) / 1e6 };
  },

  // SEED:SIZE...: the CID and the leaves' hashes of each file. A file is the ChaCha20 keystream of its seed, like the files of IPIP-499.
  async trees(...files) {
    const trees = [];
    for (const [seed, size] of files.map(file => file.split(":"))) {
      const cipher = createCipheriv("chacha20", sha256(seed), Buffer.alloc(16));
      const leaves = [];
      function* bytes() {
        for (let at = 0; at === 0 || at < size; at += leafBytes) {
          const leaf = cipher.update(Buffer.alloc(Math.min(leafBytes, size - at)));
          leaves.push(sha256(leaf).toString("hex"));
          yield leaf;
        }
      }
      trees.push({ cid: await cidOf(bytes()), leaves });
    }
    return trees;
  },

  // URL [OFFSET LENGTH]: the hash of the bytes that the exporter finds in a CAR file.
  async export(url, offset, length) {
    const car = await CarReader.fromBytes(new Uint8Array(await (await fetch(url)).arrayBuffer()));
    const blocks = { async *get(cid) { yield (await car.get(cid)).bytes; } };
    const file = await exporter(`${(await car.getRoots())[0]}`, blocks);
    const hash = createHash("sha256");
    for await (const bytes of file.content(offset ? { offset: Number(offset), length: Number(length) } : {})) hash.update(bytes);
    return { sha256: hash.digest("hex") };
  },

  // URL AUTHORIZATION FILE cut|parallel: uploads a file. "cut" breaks the connection halfway, and a second client resumes.
  async tus(endpoint, authorization, file, how) {
    const bytes = readFileSync(file);
    const result = {};
    const upload = (options, cutAt = Infinity) => new Promise((resolve, onError) => {
      const client = new tus.Upload(bytes, {
        endpoint, headers: { authorization }, metadata: { filename: "cat.png" }, onError, ...options,
        onProgress: sent => sent > cutAt && client.abort().then(() => resolve(client.url)),
        onAfterResponse: (request, response) => {
          if (request.getMethod() === "HEAD") result.resumedAt ??= Number(response.getHeader("upload-offset"));
          result.cid = response.getHeader("vivim-cid") ?? result.cid;
        },
        onSuccess: () => resolve(client.url),
      });
      client.start();
    });
    if (how === "parallel") await upload({ parallelUploads: 3 });
    else await upload({ uploadUrl: await upload({ chunkSize: 700_001 }, bytes.length / 2) });
    return result;
  },
};

const [command, ...rest] = process.argv.slice(2);
console.log(JSON.stringify(await commands[command](...rest)));
