// One process of Bluesky's stack: `pds` (with the PLC directory) or `appview` (with its indexer, data plane and bsync).
// They are separate, as in a deployment, so that the stack can use both cores. Every address is on loopback.
import { createServer } from "node:http";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { json } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";

const dist = dirname(createRequire(import.meta.url).resolve("@atproto/dev-env"));
const load = (name) => import(join(dist, name)); // The index would also load Ozone, which is not measured.
const { mockResolvers } = await load("util.js");
const ports = JSON.parse(process.env.PORTS);
const url = (name) => `http://localhost:${ports[name]}`;
const database = process.env.DATABASE;
let plc, pds, appview;

const commands = {
  async startPlc() {
    plc = await (await load("plc.js")).TestPlc.create({ port: ports.plc });
  },
  async startPds({ appviewDid, folder }) {
    pds = await (await load("pds.js")).TestPds.create({
      port: ports.pds,
      didPlcUrl: plc.url,
      dataDirectory: folder,
      blobstoreDiskLocation: join(folder, "blobs"),
      bskyAppViewUrl: url("appview"),
      bskyAppViewDid: appviewDid,
      modServiceUrl: undefined,
      modServiceDid: undefined,
      rateLimitsEnabled: false,
      proxyHeadersTimeout: 120_000, // A loaded machine exceeds the 10 s of the default.
    });
    mockResolvers(pds.ctx.idResolver, pds);
  },
  async startAppview() {
    const key = "bsync-api-key";
    const bsync = await (await load("bsync.js")).TestBsync.create({ port: ports.bsync, apiKeys: [key], dbUrl: database });
    appview = await (await load("bsky.js")).TestBsky.create({
      port: ports.appview,
      plcUrl: url("plc"),
      bsyncUrl: bsync.url,
      bsyncApiKey: key,
      repoProvider: `ws://localhost:${ports.pds}`,
      dbPostgresUrl: database,
      dbPostgresSchema: "appview",
    });
    const cfg = { service: { publicUrl: url("pds") }, identity: { serviceHandleDomains: [".test"] } };
    for (const resolver of [appview.ctx.idResolver, appview.dataplane.idResolver])
      mockResolvers(resolver, { url: url("pds"), port: ports.pds, ctx: { cfg } });
    return appview.serverDid;
  },
  subscribe: () => appview.sub.restart(),
  lastSequence: () => pds.ctx.sequencer.curr(),
  async awaitIndexed(sequence) {
    while (!((await appview.sub.getCursor()) >= sequence)) await sleep(20);
    await appview.sub.background.processAll();
  },
};

// The benchmark calls the commands.
createServer(async (request, response) => {
  const { argument } = await json(request);
  response.end(JSON.stringify({ result: await commands[request.url.slice(1)](argument) }));
}).listen(ports[`${process.argv[2]}Control`], "127.0.0.1", () => console.log("listening"));
