using System.Net;
using System.Net.Http.Headers;
using System.Net.Http.Json;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Google.Protobuf;
using Grpc.Core;
using Vivim.Client;
using Vivim.Protocol;
using Vivim.Protocol.Content;
using Vivim.Protocol.Tokens;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Gateway.Content;

/// <summary>gRPC, JSON, tus, the trustless gateway and plain files, on one real node.</summary>
[SystemTest(SystemPart.Clients)]
[Collection(AdministeredCollection.Name)]
public sealed class ContentFacesTests(AdministeredNode fixture) : IDisposable
{
    private static readonly SampleFile Large = new((5 * UnixFs.LeafBytes) + 99);

    private readonly HttpClient http = new() { BaseAddress = fixture.Node.Http };

    private ContentClient Content => fixture.Node.Client.Content(fixture.Own);

    private string Authorization => "Bearer " + CallerToken
        .Sign(fixture.ChainId, "127.0.0.1", fixture.Own, DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(), CallerToken.MaxLifetime).ToText();

    public void Dispose() => http.Dispose();

    [Theory]
    [InlineData("")]
    [InlineData("Grüße, 世界")]
    public async Task The_three_encodings_of_a_proof_give_identical_bytes(string text)
    {
        var file = await PutAsync(new SampleFile(Encoding.UTF8.GetBytes(text.Length > 0 ? new string('a', UnixFs.LeafBytes) + text : "")));
        var last = file.Tree.Leaves.Count - 1;
        foreach (var encoding in Enum.GetValues<V1.ContentEncoding>())
            Assert.Equal(text, Encoding.UTF8.GetString((await Content.ProveLeafAsync(file.Cid, last, encoding)).Bytes));
        Assert.Equal(file.Bytes.Length, (await Content.GetAsync(file.Cid, new MemoryStream())).Size);

        foreach (var noText in new[] { await PutAsync(Large), await PutAsync(new SampleFile([1])) })
        {
            var refusal = await Assert.ThrowsAsync<VivimException>(() => Content.ProveLeafAsync(noText.Cid, 0, V1.ContentEncoding.Utf8));
            Assert.Equal("INVALID_ARGUMENT", refusal.Reason);
        }
    }

    [Theory]
    [InlineData(-1)]
    [InlineData(0)]
    [InlineData(1)]
    public async Task A_file_that_changes_during_its_upload_is_not_stored_and_leaves_no_session(int growth)
    {
        using var folder = new TemporaryFolder();
        var (path, open) = (folder.PathOf("changing"), await Content.ListUploadsAsync());
        await File.WriteAllBytesAsync(path, Large.Bytes);
        File.SetLastWriteTimeUtc(path, DateTime.UnixEpoch);
        await using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);

        var failure = await Assert.ThrowsAsync<VivimException>(() => Content.PutAsync(file, progress: Change));

        Assert.Equal(ContentClient.FileChanged, failure.Reason);
        Assert.Equal(open, await Content.ListUploadsAsync());

        void Change(long done, long total)
        {
            if (done == 0) File.WriteAllBytes(path, new byte[total + growth]);
        }
    }

    [Fact]
    public async Task A_whole_part_travels_as_JSON_and_a_range_comes_back_within_its_bounds()
    {
        var file = new SampleFile(Part.Bytes, seed: 5);
        http.DefaultRequestHeaders.Add("authorization", Authorization);
        var upload = (await PostAsync("v1/uploads", new { size = Part.Bytes })).GetProperty("sessionId");
        await PostAsync($"v1/uploads/{upload}/chunks", new { data = file.Bytes, crc32c = Part.Checksum(file.Bytes) });
        Assert.Equal($"{file.Cid}", (await PostAsync($"v1/uploads/{upload}/complete", new { })).GetProperty("cid").GetString());

        var download = (await PostAsync("v1/downloads", new { cid = $"{file.Cid}" })).GetProperty("sessionId");
        var chunk = await http.GetFromJsonAsync<JsonElement>($"v1/downloads/{download}/chunk?offset=7&length=9");
        Assert.Equal(file.Bytes[7..16], chunk.GetProperty("data").GetBytesFromBase64());
        using var beyond = await http.GetAsync($"v1/downloads/{download}/chunk?offset={ulong.MaxValue}&length=9");
        Assert.Equal(HttpStatusCode.BadRequest, beyond.StatusCode);
        Assert.True((await PostAsync($"v1/downloads/{download}/verify", new { })).GetProperty("verified").GetBoolean());
    }

    [Fact]
    public async Task A_stream_gives_receipts_for_the_parts_before_a_wrong_one()
    {
        var (service, headers) = (new V1.Content.ContentClient(fixture.Node.Channel), new Metadata { { "authorization", Authorization } });
        var session = await service.CreateUploadSessionAsync(new() { Size = (ulong)Large.Bytes.Length }, headers);
        using var call = service.UploadChunks(headers);
        var part = new V1.UploadChunkRequest { SessionId = session.SessionId, Data = ByteString.CopyFrom(Large.PartAt(0).Span) };
        part.Crc32C = Part.Checksum(part.Data.Span);
        await call.RequestStream.WriteAsync(part);
        await call.RequestStream.WriteAsync(new V1.UploadChunkRequest(part) { Offset = Part.Bytes, Crc32C = 1 });

        Assert.True(await call.ResponseStream.MoveNext(CancellationToken.None));
        await SeenRefusal.IsAsync(StatusCode.DataLoss, "CHECKSUM_MISMATCH", () => call.ResponseStream.MoveNext(CancellationToken.None));
        Assert.Equal((ulong)Part.Bytes, (await service.GetUploadSessionAsync(new() { SessionId = session.SessionId }, headers)).Offset);
    }

    [Fact]
    public async Task The_exporter_reads_our_CAR_files_whole_and_in_ranges()
    {
        Need.NodeJs();
        var url = new Uri(fixture.Node.Http, $"ipfs/{(await PutAsync(Large)).Cid}?format=car").ToString();
        const int from = 2_000_000, length = 1_200_000;
        var range = $"{url}&dag-scope=entity&entity-bytes={from}:{from + length - 1}";

        Assert.Equal($"{Hash256.Of(Large.Bytes)}", await ExportAsync(url));
        Assert.Equal($"{Hash256.Of(Large.Bytes.AsSpan(from, length))}", await ExportAsync(range, $"{from}", $"{length}"));
        Assert.InRange((await http.GetByteArrayAsync(range)).Length, 3 * UnixFs.LeafBytes, (3 * UnixFs.LeafBytes) + 1_000);

        static async Task<string?> ExportAsync(params string[] arguments) =>
            (await Interop.RunAsync("content.mjs", ["export", .. arguments])).GetProperty("sha256").GetString();
    }

    [Fact]
    public async Task Anybody_gets_each_block_by_its_CID_and_a_reason_for_anything_else()
    {
        foreach (var block in (await PutAsync(Large)).Tree.Blocks)
            Assert.Equal(block.Cid, Cid.Of(block.Cid.Codec, await http.GetByteArrayAsync($"ipfs/{block.Cid}?format=raw")));
        Assert.Empty(await http.GetByteArrayAsync("ipfs/bafkqaaa?format=raw"));
        (string Path, int Status)[] refused =
        [
            ($"ipfs/{Large.Cid}", 400), ("ipfs/x?format=raw", 400), ($"ipfs/{Cid.Of(CidCodec.Raw, "absent"u8)}?format=raw", 404),
            ($"ipfs/{Large.Cid}?format=car&entity-bytes=x", 400), ($"ipfs/{Large.Cid}?format=car&car-version=2", 406),
        ];
        foreach (var (path, status) in refused)
        {
            using var answer = await http.GetAsync(path);
            Assert.Equal((path, status), (path, (int)answer.StatusCode));
            Assert.Contains("\"reason\"", await answer.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData("<html><script>alert(1)</script>", MediaType.Unknown, "attachment")]
    [InlineData("<?xml version=\"1.0\"?><svg onload=\"alert(1)\"/>", MediaType.Unknown, "attachment")]
    [InlineData("<svg onload=\"alert(1)\"/>", "text/plain", "inline")]
    [InlineData("GIF89a<script>alert(1)</script>", "image/gif", "inline")]
    public async Task Nothing_that_a_browser_would_run_is_served_inline(string text, string type, string disposition)
    {
        var file = await PutAsync(new SampleFile(Encoding.UTF8.GetBytes(text)));
        http.DefaultRequestHeaders.Range = new RangeHeaderValue(1, 3);

        using var answer = await http.GetAsync($"v1/files/{file.Cid}");

        var headers = answer.Content.Headers;
        Assert.Equal((type, disposition), (headers.ContentType?.MediaType, headers.ContentDisposition?.DispositionType));
        Assert.Equal(["nosniff"], answer.Headers.GetValues("X-Content-Type-Options"));
        Assert.Equal((HttpStatusCode.PartialContent, text[1..4]), (answer.StatusCode, await answer.Content.ReadAsStringAsync()));
    }

    [Fact]
    public async Task The_tus_client_uploads_when_it_is_cut_off_and_resumes_and_in_parallel()
    {
        Need.NodeJs();
        using var folder = new TemporaryFolder();
        foreach (var (seed, how) in new[] { "cut", "parallel" }.Index())
        {
            var file = new SampleFile(6_000_001, seed: 10 + seed);
            await File.WriteAllBytesAsync(folder.PathOf(how), file.Bytes);

            var done = await Interop.RunAsync("content.mjs", "tus", $"{fixture.Node.Http}tus", Authorization, folder.PathOf(how), how);

            Assert.Equal($"{file.Cid}", done.GetProperty("cid").GetString());
            if (how == "cut") Assert.InRange(done.GetProperty("resumedAt").GetInt64(), 1, file.Bytes.Length - 1);
        }
    }

    [Fact]
    public async Task Tus_answers_with_the_statuses_of_its_specification()
    {
        http.DefaultRequestHeaders.Add("authorization", Authorization);
        Assert.Equal(412, (await SendAsync("POST", "tus", null, ("Upload-Length", "11"))).Status);
        http.DefaultRequestHeaders.Add("Tus-Resumable", "1.0.0");
        Assert.Equal(413, (await SendAsync("POST", "tus", null, ("Upload-Length", $"{long.MaxValue}"))).Status);
        Assert.Equal(400, (await SendAsync("POST", "tus", null, ("Upload-Length", "11"), ("Upload-Metadata", "a b c"))).Status);
        var upload = (await SendAsync("POST", "tus", null, ("Upload-Length", "11"))).Headers.Location!.ToString();
        var (start, checksum) =
            (("Upload-Offset", "0"), ("Upload-Checksum", $"sha256 {Convert.ToBase64String(SHA256.HashData("hello"u8))}"));

        Assert.Equal(415, (await SendAsync("PATCH", upload, null, start)).Status);
        Assert.Equal(460, (await SendAsync("PATCH", upload, "jello", start, checksum)).Status);
        Assert.Equal(204, (await SendAsync("PATCH", upload, "hello", start, checksum)).Status);
        Assert.Equal(409, (await SendAsync("PATCH", upload, "hello", start)).Status);
        Assert.Equal(400, (await SendAsync("PATCH", upload, " whole world", ("Upload-Offset", "5"))).Status);
        var (_, last) = await SendAsync("POST", upload, " world", ("Upload-Offset", "5"), ("X-HTTP-Method-Override", "PATCH"));
        Assert.Equal([$"{Cid.Of(CidCodec.Raw, "hello world"u8)}"], last.GetValues("Vivim-Cid"));
        // The pin's return shows that HEAD completes the upload, which in a cluster waits for the second node.
        var cid = Cid.Of(CidCodec.Raw, "hello world"u8);
        Assert.True(await Content.UnpinAsync(cid));
        Assert.Equal([$"{cid}"], (await SendAsync("HEAD", upload, null)).Headers.GetValues("Vivim-Cid"));
        Assert.True(await Content.UnpinAsync(cid));
        Assert.Equal(204, (await SendAsync("DELETE", upload, null)).Status);
        Assert.Equal(404, (await SendAsync("HEAD", upload, null)).Status);
    }

    private async Task<SampleFile> PutAsync(SampleFile file)
    {
        await Content.PutAsync(new MemoryStream(file.Bytes));
        return file;
    }

    private async Task<JsonElement> PostAsync(string path, object body)
    {
        using var answer = await http.PostAsJsonAsync(path, body);
        Assert.True(answer.IsSuccessStatusCode, await answer.Content.ReadAsStringAsync());
        return JsonElement.Parse(await answer.Content.ReadAsStringAsync());
    }

    private async Task<(int Status, HttpResponseHeaders Headers)> SendAsync(
        string method, string path, string? body, params (string Name, string Value)[] headers)
    {
        using var request = new HttpRequestMessage(new HttpMethod(method), path);
        foreach (var (name, value) in headers) request.Headers.Add(name, value);
        if (body is not null) request.Content = new StringContent(body, new MediaTypeHeaderValue("application/offset+octet-stream"));
        using var answer = await http.SendAsync(request);
        return ((int)answer.StatusCode, answer.Headers);
    }
}
