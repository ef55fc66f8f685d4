// Builds the package in build/package, and compares its public API with client.api.md.
// UPDATE_GENERATED=1 rewrites that file.
import { execFileSync } from "node:child_process";
import { cpSync, globSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { resolve } from "node:path";
import { Extractor, ExtractorConfig, ExtractorLogLevel } from "@microsoft/api-extractor";
import { build } from "rolldown";
import manifest from "./package.json" with { type: "json" };
import { patchTsMls } from "./patch-ts-mls.ts";

const PACKAGE = "build/package";
const TYPES = "build/types";

const toBuilt = (source: string) => source.replace("./src/", "./").replace(/\.ts$/, ".js");

rmSync("build", { recursive: true, force: true });
await buildCode();
buildTypes();
writeManifest();

/** Keeps one file for each module, so that a program's bundler takes only what it uses. */
async function buildCode(): Promise<void> {
  const dependencies = Object.keys(manifest.dependencies);
  await build({
    input: ["src/index.ts", ...Object.values(manifest.imports["#storage"]), ...globSync("src/gen/**/*.js")],
    // Two development dependencies come along, because they are patched.
    external: (id) => /^(#|node:)/.test(id) || dependencies.some((name) => id === name || id.startsWith(`${name}/`)),
    plugins: [patchTsMls(), { name: "drop-json", transform: dropJson }],
    transform: { target: "es2024" },
    output: {
      dir: PACKAGE,
      preserveModules: true,
      preserveModulesRoot: "src",
      // npm packs no folder that is called node_modules.
      entryFileNames: ({ name }) => `${name.replace(/.*node_modules\//, "vendor/")}.js`,
    },
  });
  cpSync("node_modules/ts-mls/LICENSE", `${PACKAGE}/vendor/ts-mls/LICENSE`);
}

/** The transport speaks only binary, but would bring protobuf's JSON codecs: a tenth of a feed's download. */
function dropJson(source: string, id: string): string | undefined {
  if (!id.endsWith("/grpc-web-transport.js")) return undefined;
  const before = "createClientMethodSerializers(method, useBinaryFormat, options.jsonOptions, options.binaryOptions)";
  const after =
    "{ serialize: (one) => toBinary(method.input, one), parse: (bytes) => fromBinary(method.output, bytes) }";
  if (!source.includes(before)) throw new Error(`connect-web has changed: it lacks ${before}`);
  // The first lines are its licence, which "/*!" keeps in every bundle.
  const licence = `/*!\n${/^(\/\/.*\n)+/.exec(source)?.[0]}*/`;
  return `${licence}\nimport { fromBinary, toBinary } from "@bufbuild/protobuf";\n${source.replaceAll(before, after)}`;
}

function buildTypes(): void {
  const options = ["--noEmit", "false", "--declaration", "--emitDeclarationOnly", "--stripInternal", "--rootDir", "."];
  execFileSync("tsc", ["--project", "tsconfig.json", ...options, "--outDir", TYPES], { stdio: "inherit" });
  for (const folder of [`${TYPES}/src/gen`, `${PACKAGE}/gen`]) {
    cpSync("src/gen", folder, { recursive: true, filter: (path) => !/\.(js|sha256)$/.test(path) });
  }
  const ignored = { logLevel: ExtractorLogLevel.None, addToApiReportFile: false };
  const entry = resolve(TYPES, "src/index.d.ts");
  const config = ExtractorConfig.prepare({
    configObjectFullPath: undefined,
    packageJsonFullPath: resolve("package.json"),
    configObject: {
      projectFolder: resolve(),
      mainEntryPointFilePath: entry,
      newlineKind: "lf",
      compiler: {
        overrideTsconfig: { files: [entry], compilerOptions: { target: "esnext", module: "preserve", strict: true } },
      },
      apiReport: { enabled: true, reportFileName: "client", reportFolder: ".", reportTempFolder: "build" },
      dtsRollup: { enabled: true, publicTrimmedFilePath: resolve(PACKAGE, "index.d.ts") },
      messages: { extractorMessageReporting: { default: ignored }, tsdocMessageReporting: { default: ignored } },
    },
  });
  const isUpdating = process.env.UPDATE_GENERATED === "1";
  if (!Extractor.invoke(config, { localBuild: isUpdating, printApiReportDiff: true }).succeeded) {
    throw new Error("The public API has changed. Only add to it, and then run: UPDATE_GENERATED=1 npm run build");
  }
}

/** The package has the version of the node, and no way into its internals. */
function writeManifest(): void {
  const { name, description, license, type, sideEffects, engines, dependencies } = manifest;
  const version = /<Version>(.+)<\/Version>/.exec(readFileSync("../../Directory.Build.props", "utf8"))?.[1];
  const storage = Object.entries(manifest.imports["#storage"]).map(([platform, path]) => [platform, toBuilt(path)]);
  const exports = { ".": "./index.js", "./protos/*": toBuilt(manifest.exports["./protos/*"]) };
  const imports = { "#storage": Object.fromEntries(storage) };
  const built = { name, version, description, license, type, sideEffects, engines, exports, imports, dependencies };
  writeFileSync(`${PACKAGE}/package.json`, `${JSON.stringify(built, undefined, 2)}\n`);
  cpSync("README.md", `${PACKAGE}/README.md`);
  cpSync("../../LICENSE", `${PACKAGE}/LICENSE`);
}
