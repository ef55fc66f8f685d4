using System.Text;
using System.Text.RegularExpressions;
using Google.Protobuf;
using Microsoft.AspNetCore.Http;
using Vivim.Gateway.Content;
using Vivim.Protocol;
using Vivim.Protocol.Content;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Peers;
using Vivim.Social.Content.Sources;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Gateway.Content;

/// <summary>Runs the <see cref="Fuzzer"/>. A decoder must refuse with its documented exception, or accept only the truth.</summary>
public sealed partial class ContentFuzzTests(ITestOutputHelper output)
{
    private static readonly byte[] Last = [.. "the last leaf"u8];
    private static readonly FileTree Tree = new((2L * UnixFs.LeafBytes) + Last.Length, [Hash256.Zero, Hash256.Zero, Hash256.Of(Last)]);

    /// <summary>Each decoder has valid inputs, and returns a word for what it has accepted.</summary>
    private static readonly Dictionary<string, (byte[][] Valid, Func<byte[], string> Decode)> Decoders = new()
    {
        ["cid"] = (Texts($"{Tree.Cid}"), bytes =>
            Same(bytes, Encoding.Latin1.GetBytes($"{Cid.Parse(Encoding.Latin1.GetString(bytes))}"))),
        ["tree"] = ([Tree.Nodes[0]], DecodeTree),
        ["proof"] = ([.. Enum.GetValues<V1.ContentEncoding>().Select(form => LeafProof.Of(Tree, 2, Last, form)!.ToByteArray())], bytes =>
            Same(Last, LeafProof.Verify(Tree.Cid, V1.ContentVerification.Parser.ParseFrom(bytes))[0].Bytes)),
        ["message"] = ([new ContentMessage(ContentMessageKind.Leaf, 7, [Tree.Cid], 3, Last).ToBytes()], bytes =>
            Same(bytes, ContentMessage.FromBytes(bytes).ToBytes())),
        ["media-type"] = (
            [
                [0, 0, 0, 16, .. "ftypmp41\0\0\0\0"u8], [0x1A, 0x45, 0xDF, 0xA3, 0x42, 0x82, 0x84, .. "webm"u8], [0xFF, 0xFB, 0x10, 0],
                [.. " <P>"u8],
            ],
            bytes => MediaType.Of(bytes)),
        ["tree-answer"] = ([new CanonicalWriter().I64(Tree.Size).Bytes(Tree.Nodes[0]).ToArray()], DecodeTreeAnswer),
        ["inventory"] = ([new CanonicalWriter().I64(7).Raw([0, 1, 2]).ToArray()], DecodeInventory),
        ["tus"] = (Texts("11\nname YQ==,empty\npartial\nsha1 YQ==", "0\n\nfinal;/tus/a /tus/b\n"), DecodeTus),
        ["range"] = (Texts("bytes=1-2097160", "bytes=-5", "bytes=9223372036854775807-", "bytes=0-1,4-5"), DecodeRange),
        ["entity-bytes"] = (Texts("0:*", "-9223372036854775808:1048576", "2097152:9223372036854775807"), DecodeEntityBytes),
    };

    [Fact]
    public Task No_input_makes_a_decoder_fail_in_another_way_than_it_documents() => new Fuzzer(output, RefusalOf).Run(Decoders);

    private static string? RefusalOf(Exception e) =>
        e is MalformedException or InvalidProtocolBufferException or CallRefusedException ? Variable().Replace(e.Message, "") : null;

    private static string DecodeTree(byte[] bytes)
    {
        var node = FileNode.FromBytes(bytes);
        Same(bytes, node.ToBytes());
        return Same(bytes, FileTree.Verify(Cid.Of(CidCodec.DagPb, bytes), node.FileBytes, [bytes]).Nodes[0]);
    }

    private static string DecodeTreeAnswer(byte[] bytes)
    {
        var claimed = PeerSource.ReadTree(bytes);
        Assert.Equal(Tree.Size, FileTree.Verify(Tree.Cid, claimed.Size, claimed.Nodes).Size);
        return "accepted";
    }

    private static string DecodeInventory(byte[] bytes)
    {
        var (spareBytes, holdings) = PeerSource.ReadInventory(bytes, files: 3);
        return Same(bytes, new CanonicalWriter().I64(spareBytes).Raw([.. holdings.Select(holding => (byte)holding)]).ToArray());
    }

    /// <summary>
    /// Each line is one header. The node repeats two of them in its answers, where the server allows only printable ASCII.
    /// </summary>
    private static string DecodeTus(byte[] bytes)
    {
        string[] names = ["Upload-Length", "Upload-Metadata", "Upload-Concat", "Upload-Checksum"];
        var lines = new HeaderDictionary();
        foreach (var (name, line) in names.Zip(Encoding.Latin1.GetString(bytes).Split('\n'))) lines[name] = line;
        var headers = new TusHeaders(lines);
        Assert.True(headers.Length >= 0 && (headers.Metadata + headers.Concat).All(letter => letter is >= ' ' and <= '~'));
        return $"pieces: {headers.Pieces is not null}, checksum: {headers.Checksum is not null}";
    }

    private static string DecodeRange(byte[] bytes)
    {
        var request = new DefaultHttpContext().Request;
        request.Headers.Range = Encoding.Latin1.GetString(bytes);
        var (offset, length) = ByteRange.Of(request, Tree.Size, "") ?? new ByteRange(0, Tree.Size);
        if (length == 0) return "beyond the end";
        Assert.True(offset >= 0 && length > 0 && length <= Tree.Size - offset);
        return length == Tree.Size ? "whole" : "part";
    }

    private static string DecodeEntityBytes(byte[] bytes)
    {
        var (first, last) = TrustlessEndpoint.LeavesOf(Encoding.Latin1.GetString(bytes), Tree.Blocks.First(), Tree.Size);
        Assert.True(first >= 0 && last < Tree.Leaves.Count);
        return first > last ? "no leaf" : "leaves";
    }

    private static byte[][] Texts(params string[] texts) => [.. texts.Select(Encoding.Latin1.GetBytes)];

    private static string Same(byte[] expected, byte[] actual)
    {
        Assert.Equal(expected, actual);
        return "accepted";
    }

    [GeneratedRegex(@"baf[a-z2-7]+|-?\d+", RegexOptions.None, 10_000)]
    private static partial Regex Variable();
}
