using System.Net;
using System.Text;
using System.Text.Json;
using Vivim.Cli;
using Vivim.Cli.Keys;
using Vivim.Cli.Output;
using Vivim.Client;
using Vivim.Protocol;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Tests.Gateway;

namespace Vivim.Tests.Cli;

/// <summary>What a new user types, against a whole node.</summary>
[SystemTest(SystemPart.Node)]
public sealed class EverydayCommandTests : IAsyncLifetime
{
    private static readonly string Photo = Repository.PathOfFixture("media", "tagged.jpg");

    private readonly TemporaryFolder folder = new();
    private readonly Dictionary<string, string> dids = [];
    private InnerGateway gateway = null!;
    private UserInput input = UserInput.None;

    private KeyStore Keys => new(folder.PathOf("keys"));

    public async ValueTask InitializeAsync()
    {
        gateway = await InnerGateway.StartAsync(
            folder.PathOf("data"), [], ("genesis.block-interval", "250ms"), ("feeds.patience", "10s"));
        foreach (var name in (string[])["default", "bob", "eve"])
        {
            await RunAsync("key", "new", name);
            dids[name] = $"{(await JsonAsync("id", "register", "--key", name)).GetProperty("did")}";
        }
    }

    public async ValueTask DisposeAsync()
    {
        await gateway.DisposeAsync();
        folder.Dispose();
    }

    [Fact]
    public async Task Only_what_was_meant_is_published_and_a_deletion_ends_it()
    {
        Type("from\r\na pipe\r\n");
        Assert.Equal("from\na pipe", $"{(await ViewAsync(await PostAsync("-"))).GetProperty("text")}");
        Assert.Equal("--dry-run", $"{(await ViewAsync(await PostAsync("--", "--dry-run"))).GetProperty("text")}");
        await RefuseAsync("needs a text or a file", "post", " \u200b\u3164\n");

        var post = await PostAsync("herron", "--attach", Photo, "--alt", "a heron", "--language", "en");
        await RunAsync("edit", post[..8], "heron", "--attach", Photo);
        var edited = await ViewAsync(post);
        var file = edited.GetProperty("attachments")[0];
        var path = $"/v1/files/{file.GetProperty("cid")}";
        Assert.Equal("heron", $"{edited.GetProperty("text")}");
        Assert.Equal("en", $"{edited.GetProperty("language")}");
        Assert.Equal("a heron", $"{file.GetProperty("alt")}");
        Assert.DoesNotContain("Ida Example", Encoding.Latin1.GetString(await gateway.Http.GetByteArrayAsync(path)));

        using var client = VivimClient.Connect(gateway.Grpc);
        using var key = Keys.Open("default");
        var person = await client.AsAsync(key, Did.Parse(dids["default"]));
        var genesis = await client.GetGenesisAsync();
        var id = Hash256.FromHex(post);
        Assert.Equal("a heron", Assert.Single((await person.ReadDraftAsync(id, genesis))!.Attachments).Caption.Alt);
        await Assert.ThrowsAsync<MalformedException>(() => person.EditAsync(id, new Draft("")));
        var record = (await client.ProveFactsAsync([SocialKey.Post(id)], genesis)).PostOf(id)!;

        var kept = await PostAsync("--attach", Photo, "--keep-metadata");
        var older = await PostAsync("--attach", Photo, "--keep-metadata", "--alt", "as it was");
        await RunAsync("edit", older, "cleaned", "--attach", Photo);
        Assert.Equal("as it was", $"{(await ViewAsync(older)).GetProperty("attachments")[0].GetProperty("alt")}");
        await RunAsync("delete", older);
        var original = $"{(await JsonAsync("content", "put", Photo, "--key", "bob")).GetProperty("cid")}";
        Assert.Equal(original, $"{(await ViewAsync(kept)).GetProperty("attachments")[0].GetProperty("cid")}");
        await RunAsync("delete", kept);
        await RunAsync("delete", post);

        string[] gone = [path, path.Replace("files", "media"), $"/ipfs/{record.Latest.Files.Document}?format=raw"];
        foreach (var one in gone)
        {
            await Eventually.Async(async () => (await gateway.Http.GetAsync(one)).StatusCode == HttpStatusCode.NotFound);
        }

        await RefuseAsync("deleted post", "content", "pin", $"{file.GetProperty("cid")}", "--key", "eve");
        Assert.Equal(await File.ReadAllBytesAsync(Photo), await gateway.Http.GetByteArrayAsync($"/v1/files/{original}"));
        await PostAsync("again", "--attach", Photo);
        Assert.NotEmpty(await gateway.Http.GetByteArrayAsync(path));

        await File.WriteAllTextAsync(folder.PathOf("paper.pdf"), "%PDF-1.7");
        var warned = await JsonAsync("post", "--attach", folder.PathOf("paper.pdf"));
        Assert.Contains("GPS", $"{warned.GetProperty("warnings")[0]}");
    }

    [Fact]
    public async Task A_picture_that_cannot_be_cleaned_is_refused_unless_its_metadata_is_kept()
    {
        var scan = Repository.PathOfFixture("media", "tagged.tif");
        string[][] commands =
            [["post", "--attach"], ["message", "bob", "--attach"], ["profile", "set", "Eve", "--picture"]];
        foreach (var command in commands) await RefuseAsync("send it unchanged with --keep-metadata", [.. command, scan]);

        var kept = await ViewAsync(await PostAsync("--attach", scan, "--keep-metadata"));
        var cid = kept.GetProperty("attachments")[0].GetProperty("cid");
        Assert.Equal(await File.ReadAllBytesAsync(scan), await gateway.Http.GetByteArrayAsync($"/v1/files/{cid}"));
    }

    [Fact]
    public async Task A_name_is_enough_to_read_but_signing_asks_first()
    {
        await RunAsync("profile", "set", "Gus Marrow", "--key", "bob");
        var post = await PostAsync("hello", "--key", "bob");

        Assert.Contains(post, await RunAsync("feed", "@gus"));
        Assert.Contains(post, await RunAsync("feed", dids["bob"][..18]));
        Assert.Contains(post, await RunAsync("feed", $"“D{dids["bob"][1..]}”."));
        Assert.Contains(post, await RunAsync("tx", "show", post[..7].ToUpperInvariant()));
        await RefuseAsync("knows no post", "thread", post[..10] + (post[10] == '0' ? '1' : '0'));
        await RefuseAsync(dids["bob"], "follow", "Gus Marrow");
        await RefuseAsync("can be forged", "follow", dids["bob"][..18]);
        Type("\n", isInteractive: true);
        await RefuseAsync($"{dids["bob"]} (Gus Marrow)", "follow", "Gus Marrow");
        Assert.DoesNotContain(dids["bob"], await RunAsync("following"));
        Type("y\n", isInteractive: true);
        await RunAsync("follow", "Gus Marrow");
        Assert.Contains(dids["bob"], await RunAsync("following"));

        await RunAsync("friend", "request", "bob");
        Assert.Contains(dids["default"], await RunAsync("friend", "list", "--incoming", "--key", "bob"));
        await RunAsync("friend", "accept", "default", "--key", "bob");
        Assert.Contains("(Gus Marrow)", await RunAsync("friend", "list"));

        await RunAsync("profile", "set", "gus marrow", "--key", "eve");
        await RefuseAsync("everal people", "feed", "Gus Marrow");
        await RefuseAsync("yourself", "block", "default");
        await RunAsync("react", post, "👩🏽\u200d❤️\u200d💋\u200d👨🏿");
    }

    [Fact]
    public async Task A_genesis_may_be_saved_from_any_answer_and_a_whole_range_is_partial_content()
    {
        foreach (var saved in (string[])[await gateway.Http.GetStringAsync("/v1/genesis"), await RunAsync("genesis", "show", "--json")])
        {
            await File.WriteAllTextAsync(folder.PathOf("genesis"), saved, Encoding.Unicode);
            Assert.Contains(
                "Proven", await RunAsync("proof", "follow", "bob", "eve", "--genesis", folder.PathOf("genesis")));
        }

        var video = Repository.PathOfFixture("media", "tagged.mov");
        var cid = (await JsonAsync("content", "put", video)).GetProperty("cid");
        using var request = new HttpRequestMessage(HttpMethod.Get, $"/v1/files/{cid}");
        request.Headers.Range = new(0, null);
        using var answer = await gateway.Http.SendAsync(request);

        Assert.Equal((HttpStatusCode.PartialContent, "video/quicktime"), (answer.StatusCode, answer.Content.Headers.ContentType!.MediaType));
        Assert.Equal(await File.ReadAllBytesAsync(video), await answer.Content.ReadAsByteArrayAsync());
    }

    private void Type(string text, bool isInteractive = false) =>
        input = new(() => new MemoryStream(Encoding.UTF8.GetBytes(text)), isInteractive);

    private async Task<string> PostAsync(params string[] words) =>
        $"{(await JsonAsync(["post", .. words])).GetProperty("transactionId")}";

    private async Task<JsonElement> ViewAsync(string post) =>
        (await JsonAsync("thread", post[..12])).GetProperty("posts")[0];

    private async Task<JsonElement> JsonAsync(params string[] line) =>
        JsonElement.Parse(await RunAsync(["--json", .. line]));

    private async Task<string> RunAsync(params string[] line)
    {
        var (code, output, error) = await TryAsync(line);
        Assert.True(code == ExitCodes.Success, $"{string.Join(' ', line)}: {error}");
        return output;
    }

    private async Task RefuseAsync(string words, params string[] line)
    {
        var (code, _, error) = await TryAsync(line);
        Assert.Equal(ExitCodes.Failure, code);
        Assert.Contains(words, error);
    }

    private async Task<(int Code, string Output, string Error)> TryAsync(string[] line)
    {
        using var output = new StringWriter();
        using var error = new StringWriter();
        var code = await new VivimCommand(Keys, output, error) { Input = input }.RunAsync(
            ["--node", gateway.Grpc.OriginalString, .. line]);
        return (code, output.ToString(), error.ToString());
    }
}
