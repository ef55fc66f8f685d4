using System.IO.Pipelines;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Google.Protobuf;
using Microsoft.AspNetCore.Http;
using Vivim.Gateway.Json;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Gateway.Limits;

/// <summary>What an answer in JSON makes the node keep.</summary>
[SystemTest(SystemPart.Node)]
public sealed class JsonAnswerTests
{
    [Fact]
    public async Task A_large_block_is_written_in_pieces_that_protobuf_reads_as_that_block()
    {
        var (pipe, http) = (new Pipe(), new DefaultHttpContext());
        var bytes = ByteString.CopyFrom(RandomNumberGenerator.GetBytes(3_000_001));
        var block = new V1.GetBlockResponse { Height = 7, BlockId = "id", Block = bytes, Events = ByteString.CopyFrom(1, 2) };
        http.Response.Body = pipe.Writer.AsStream();

        var answering = BlockJson.Answer(http.Response, block, CancellationToken.None);
        var unread = (await pipe.Reader.ReadAsync()).Buffer;
        Assert.InRange(unread.Length, 1, 128 * 1024);

        pipe.Reader.AdvanceTo(unread.Start);
        using var reader = new StreamReader(pipe.Reader.AsStream());
        var text = reader.ReadToEndAsync();
        await answering;
        await pipe.Writer.CompleteAsync();
        Assert.Equal(block, V1.GetBlockResponse.Parser.ParseJson(await text));
    }

    [Fact]
    public async Task Answers_are_in_UTF_8_whichever_charset_the_caller_names()
    {
        using var files = new NodeFiles();
        await using var node = await NodeProcess.StartAsync(files);
        using var http = new HttpClient { BaseAddress = node.Http };
        await Eventually.Async(async () => (await http.GetAsync(new Uri("v1/blocks/1", UriKind.Relative))).IsSuccessStatusCode);
        foreach (var (path, charset) in new[] { ("v1/status", "utf-32"), ("v1/status", "none"), ("v1/blocks/1", "utf-32") })
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(path, UriKind.Relative)) { Content = new StringContent("") };
            request.Content.Headers.ContentType = new("application/json", charset);
            using var answer = await http.SendAsync(request);
            Assert.NotNull(JsonNode.Parse(await answer.Content.ReadAsByteArrayAsync())!["height"]);
        }
    }
}
