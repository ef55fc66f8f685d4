using System.IO.Compression;
using System.Text.Json;
using Vivim.Faults.Processes;
using Vivim.Protocol;
using Vivim.Protocol.Content;

namespace Vivim.Tests.Protocol.Content;

/// <summary>Compares CIDs with ipfs-unixfs-importer, and types with the program <c>file</c>.</summary>
[SoakTest(SoakPart.Scenarios)]
public sealed class ContentInteropTests
{
    private const long Leaf = UnixFs.LeafBytes;

    [Fact]
    public async Task The_files_of_IPIP_499_and_sizes_around_every_boundary_have_the_importers_CIDs()
    {
        Need.NodeJs();
        (string Seed, long Size, string? Cid)[] published =
        [
            ("chunk-v1-seed", Leaf, "bafkreiacndfy443ter6qr2tmbbdhadvxxheowwf75s6zehscklu6ezxmta"),
            ("chunk-v1-seed", Leaf + 1, "bafybeigmix7t42i6jacydtquhet7srwvgpizfg7gjbq7627d35mjomtu64"),
            ("v1-2025-seed", 1_024 * Leaf, "bafybeihmf37wcuvtx4hpu7he5zl5qaf2ineo2lqlfrapokkm5zzw7zyhvm"),
            ("v1-2025-seed", 1_025 * Leaf, "bafybeihmzokxxjqwxjcryerhp5ezpcog2wcawfryb2xm64xiakgm4a5jue"),
        ];
        // Besides the leaves' ends, these are the sizes at which a length grows by one byte.
        long[] boundaries = [0, 16 << 10, Part.Bytes, Leaf, Leaf + 128, Leaf + (16 << 10), 2 * Leaf, 3 * Leaf];
        var random = new Random(499);
        var sizes = Enumerable.Range(0, 200).Select(i => Math.Abs(boundaries[i % 8] + (i < 24 ? (i / 8) - 1 : random.Next(-300, 300))));
        var files = published.Concat(sizes.Select(size => (Seed: $"{size}", Size: size, Cid: (string?)null))).ToList();

        // On a busy machine, two files of a gibibyte take longer than one program may run.
        var trees = new List<JsonElement>();
        foreach (var some in new[] { files[..3], files[3..4], files[4..] })
        {
            var found = await Interop.RunAsync("content.mjs", ["trees", .. some.Select(file => $"{file.Seed}:{file.Size}")]);
            trees.AddRange(found.EnumerateArray());
        }

        Assert.Equal(files.Count, trees.Count);
        Assert.All(files.Zip(trees, (file, tree) => (File: file, Tree: tree)), pair =>
        {
            var leaves = pair.Tree.GetProperty("leaves").EnumerateArray().Select(leaf => Hash256.FromHex(leaf.GetString()!));
            var own = new FileTree(pair.File.Size, leaves).Cid.ToString();
            Assert.Equal((pair.Tree.GetProperty("cid").GetString(), pair.File.Cid ?? own), (own, own));
        });
    }

    [Fact]
    public async Task The_program_file_agrees_on_types()
    {
        Need.Program("file");
        using var folder = new TemporaryFolder();
        byte[] frame = [0xFF, 0xFB, 0x90, 0x64, .. new byte[413]];
        (string Type, byte[] Bytes)[] samples =
        [
            ("text/html", [.. "\n <!doctype html><title>cat.png</title>"u8]),
            ("text/xml", [.. "<?xml version=\"1.0\"?><cat/>"u8]),
            ("text/plain", [.. "Grüße\n"u8]),
            ("application/pdf", [.. "%PDF-1.7\n"u8]),
            ("application/postscript", [.. "%!PS-Adobe-3.0\n"u8]),
            ("image/gif", [.. "GIF89a"u8, 1, 0, 1, 0, 0, 0, 0]),
            ("image/png", [0x89, .. "PNG\r\n\u001a\n\0\0\0\rIHDR"u8, 0, 0, 0, 1, 0, 0, 0, 1, 8, 0, 0, 0, 0]),
            ("image/jpeg", [0xFF, 0xD8, 0xFF, 0xE0, 0, 16, .. "JFIF\0"u8, 1, 1, 0, 0, 1, 0, 1, 0, 0]),
            ("image/webp", [.. "RIFF\u001a\0\0\0WEBPVP8L"u8, .. new byte[20]]),
            ("audio/mpeg", [.. frame, .. frame]),
            ("audio/midi", [.. "MThd"u8, 0, 0, 0, 6, 0, 0, 0, 1, 0, 96]),
            ("audio/x-wav", [.. "RIFF$\0\0\0WAVEfmt "u8, 16, .. new byte[30]]),
            ("video/mp4", [0, 0, 0, 24, .. "ftypisom\0\0\0\0isommp41"u8]),
            ("video/webm", [0x1A, 0x45, 0xDF, 0xA3, 0x87, 0x42, 0x82, 0x84, .. "webm"u8, .. new byte[8]]),
            ("application/gzip", Written(stream => new GZipStream(stream, CompressionLevel.Fastest))),
            (MediaType.Unknown, [7, 0, 1, 2, 3, 0xFE, 9, 0]),
        ];
        // The two lists spell two types differently.
        var spelled = new Dictionary<string, string> { ["audio/wave"] = "audio/x-wav", ["application/x-gzip"] = "application/gzip" };
        foreach (var (type, bytes) in samples)
        {
            await File.WriteAllBytesAsync(folder.PathOf("cat.png"), bytes);
            var theirs = (await SystemProgram.RunAsync(["file", "--brief", "--mime-type", folder.PathOf("cat.png")])).Trim();
            Assert.Equal((type, type), (theirs, spelled.GetValueOrDefault(MediaType.Of(bytes), MediaType.Of(bytes))));
        }

        static byte[] Written(Func<Stream, Stream> wrap)
        {
            using var bytes = new MemoryStream();
            using (var stream = wrap(bytes)) stream.Write("cat"u8);
            return bytes.ToArray();
        }
    }
}
