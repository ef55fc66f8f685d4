using System.Text;
using System.Text.Json.Nodes;
using Vivim.Cli;
using Vivim.Cli.Keys;
using Vivim.Cli.Output;
using Vivim.Protocol.Keys;
using Vivim.Tests.Gateway;

namespace Vivim.Tests.Cli;

/// <summary>What the command line says before tokens or a chain are lost, against a real node.</summary>
[SystemTest(SystemPart.Node)]
public sealed class SafeguardTests : IAsyncLifetime
{
    private const string AsValidator = "--key @data/keys/validator.key";
    private const string AsOperator = "--key @data/keys/operator.key";

    private readonly NodeFiles files = new();
    private NodeProcess node = null!;

    public async ValueTask InitializeAsync() => node = await NodeProcess.StartAsync(
        files,
        $$"""
        genesis.block-interval = 250ms
        workers.backup { directory = "{{files.PathOf("backups")}}", schedule = "every 24h" }
        """);

    public async ValueTask DisposeAsync()
    {
        await node.DisposeAsync();
        files.Dispose();
    }

    [Fact]
    public async Task A_payment_reaches_a_keys_former_owner_and_a_doubtful_key_is_questioned()
    {
        var old = CreateKey("old");
        var stranger = CreateKey("stranger");
        var ann = (await RunAsync("id register --key @old --recovery @code")).Get("did");
        await RunAsync("id recover next --recovery @code");

        var former = await PayAsync(old);
        Assert.Equal(ann, former.Get("recipient"));
        former.AssertSays("no longer signs for");

        (await PayAsync(stranger, typed: "\n")).AssertSays("was done");
        var unknown = await RunAsync($"wallet send {stranger} 5 {AsValidator}", typed: "n\n", user: "payer", isJson: true);
        Assert.Equal($"{stranger}", unknown.Get("recipient"));
        unknown.AssertSays("knows no person");
        Assert.Empty((await PayAsync(stranger)).Error);

        // No point, a point of small order, and one outside the subgroup.
        foreach (var y in new byte[] { 2, 1, 3 })
        {
            (await PayAsync(Did.OfKey(new PublicKey([y, .. new byte[31]])))).AssertSays("BAD_DID");
        }

        Assert.NotEqual(ann, (await RunAsync("id register --key @old", user: "thief")).Get("did"));
        var stolen = await PayAsync(old, typed: "n\n");
        stolen.AssertSays($"several people, such as {ann}");
        Assert.Empty(stolen.Output);
    }

    [Fact]
    public async Task Only_the_operator_hears_of_risks_and_a_first_export_has_the_master_key()
    {
        Assert.Contains("backup code", (await RunAsync($"status {AsOperator}")).Get("risks"), StringComparison.Ordinal);
        Assert.Null((await RunAsync("status")).Get("risks"));
        Assert.Null((await RunAsync($"status {AsValidator}")).Get("risks"));

        await RunAsync($"backup create {AsOperator}");
        File.Delete(files.PathOf("data-backup-code"));
        var risks = (await RunAsync($"status {AsOperator}")).Get("risks");
        var export = await RunAsync("backup export-keys @file --data @data", typed: "a long passphrase\na long passphrase\n");

        Assert.DoesNotMatch("no backup|backup code", risks);
        Assert.Contains("own disk", risks, StringComparison.Ordinal);
        Assert.Contains("100% of the power", risks, StringComparison.Ordinal);
        Assert.Contains("keys/master.key", export.Get("files"), StringComparison.Ordinal);
    }

    private Did CreateKey(string name)
    {
        using var key = SigningKey.Generate();
        key.WriteTo(files.PathOf(name));
        return Did.OfKey(key.PublicKey);
    }

    /// <summary>The payer's key store knows nothing of the payee.</summary>
    private Task<Outcome> PayAsync(Did payee, string? typed = null) =>
        RunAsync($"wallet send {payee} 5 {AsValidator}", typed, user: "payer", isJson: typed is null);

    private async Task<Outcome> RunAsync(string command, string? typed = null, string user = "ann", bool isJson = true)
    {
        using var output = new StringWriter();
        using var error = new StringWriter();
        using var input = new MemoryStream(Encoding.UTF8.GetBytes(typed ?? ""));
        var words = command.Split(' ').Select(word => word[0] == '@' ? files.PathOf(word[1..]) : word);
        var vivim = new VivimCommand(new KeyStore(files.PathOf(user)), output, error)
        {
            Input = new UserInput(() => input, isInteractive: typed is not null),
        };
        await vivim.RunAsync([.. isJson ? words.Append("--json") : words, "--node", node.Grpc.OriginalString]);
        return new Outcome(output.ToString(), error.ToString());
    }

    private sealed record Outcome(string Output, string Error)
    {
        public string? Get(string field)
        {
            Assert.True(Output.Length > 0, Error);
            return JsonNode.Parse(Output)![field]?.ToString();
        }

        public void AssertSays(string text) => Assert.Contains(text, Error, StringComparison.Ordinal);
    }
}
