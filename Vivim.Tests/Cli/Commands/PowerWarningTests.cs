using Vivim.Cli;
using Vivim.Cli.Keys;
using Vivim.Client;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Keys;
using Vivim.Tests.Gateway;
using Vivim.Tests.Ledger;

namespace Vivim.Tests.Cli.Commands;

[SystemTest(SystemPart.Node)]
public sealed class PowerWarningTests : IDisposable
{
    private const string AsValidator = "--key @node-0/keys/validator.key";
    private const string Hint = "vivim validators activate-rules 4 --height N";

    private readonly TemporaryFolder folder = new();
    private string[] nodeOption = [];

    public void Dispose() => folder.Dispose();

    [Fact]
    public async Task On_older_rules_the_commands_warn_and_name_the_activation()
    {
        var chain = new StakedChain(validators: 1, votingPower: GenesisFile.ProofOfAuthority);
        await using var node = await StartAsync(chain);
        var newcomer = TestChain.ValidatorOf(7).KeyDid;

        Assert.Contains(Hint, await RunAsync($"stake register 100 {AsValidator}"));
        Assert.Contains(Hint, await RunAsync($"stake delegate {chain.Validators[0].KeyDid} 1 {AsValidator}"));
        Assert.Contains(Hint, await RunAsync($"gov propose voting-power stake {AsValidator}"));
        Assert.DoesNotContain("Warning", await ProposeAsync(chain.Validators[0].KeyDid, power: 4));
        Assert.Contains("signs no blocks yet, a third of the power or more (2 of 6)", await ProposeAsync(newcomer, power: 2));
    }

    [Fact]
    public async Task On_version_4_the_chain_goes_on_and_the_lists_explain_the_cap()
    {
        await using var node = await StartAsync(new StakedChain(validators: 1, rulesVersion: 4));
        using var client = VivimClient.Connect(node.Grpc);
        await RunAsync("key new spare");

        Assert.DoesNotContain("Warning", await RunAsync($"stake register 900 --validator-key spare {AsValidator}"));
        var election = (await client.ListCandidatesAsync()).ElectionHeight;
        await Eventually.Async(async () => (await client.GetStatusAsync()).Height > election + 2);

        Assert.Contains("is capped: it had not signed", await RunAsync("stake candidates"));
        Assert.Contains("is capped: it had not signed", await RunAsync("validators list"));
    }

    [Theory]
    [InlineData(200_000, "it bonds 100,000 VIV")]
    [InlineData(1_000, "under 5% of the supply")]
    public async Task A_ceremony_shows_what_its_genesis_bonds(int treasury, string words)
    {
        var tokens = $"--treasury {treasury} --account {TestChain.ValidatorOf(0).KeyDid}=800000";
        await RunAsync($"genesis init founded --voting-power stake {tokens} --ceremony @shared");
        await RunAsync("genesis add-validator ann --data @ann --address /ip4/127.0.0.1/tcp/1 --ceremony @shared");

        Assert.Contains(words, await RunAsync("genesis build --ceremony @shared"));
    }

    private async Task<InnerGateway> StartAsync(StakedChain chain)
    {
        var genesis = chain.Chain.Genesis with { Parameters = new() { BlockIntervalMs = 250, EmptyBlockIntervalMs = 250 } };
        await using var files = OperatorNode.Prepare(
            0, new DirectoryInfo(folder.PathOf("")), network: null, genesis, chain.Validators[0].Key);
        var node = await InnerGateway.StartAsync(files.Folder, []);
        nodeOption = ["--node", node.Grpc.OriginalString];
        return node;
    }

    private Task<string> ProposeAsync(Did key, ulong power) =>
        RunAsync($"validators propose --validator {key} --power {power} {AsValidator}");

    /// <summary>Returns all that a command prints. A word that begins with @ is a path in the test's folder.</summary>
    private async Task<string> RunAsync(string line)
    {
        using var printed = new StringWriter();
        var words = line.Split(' ').Select(word => word[0] == '@' ? folder.PathOf(word[1..]) : word);
        var command = new VivimCommand(new KeyStore(folder.PathOf("keys")), printed, printed);
        var code = await command.RunAsync([.. nodeOption, .. words]);
        Assert.True(code == 0, $"{line}: {printed}");
        return $"{printed}";
    }
}
