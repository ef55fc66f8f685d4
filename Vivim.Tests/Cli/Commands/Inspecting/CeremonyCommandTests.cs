using System.Text.Json;
using Vivim.Actors.Parts;
using Vivim.Faults.Network;
using Vivim.Faults.Postgres;
using Vivim.Gateway.Init;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;
using Vivim.Tests.Gateway;
using Vivim.Tests.Gateway.Content;

namespace Vivim.Tests.Cli.Commands.Inspecting;

/// <summary>Operators found a network with the command line, and their nodes start on the result.</summary>
[Collection(ClusterCollection.Name)]
[SoakTest(SoakPart.Peers)]
public sealed class CeremonyCommandTests : IAsyncLifetime
{
    private const string Address = "/ip4/127.0.0.1/tcp/1";

    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("vivim-ceremony-");

    /// <summary>Of the nodes that start. They find each other by the file that the ceremony writes.</summary>
    private readonly string ann = $"/ip4/127.0.0.1/tcp/{FreePort.Next()}", bob = $"/ip4/127.0.0.1/tcp/{FreePort.Next()}";

    private readonly List<OperatorNode> nodes = [];
    private PostgresServer? server;

    public async ValueTask InitializeAsync() => await Do("init founded --parameter blockIntervalMs=250 --parameter emptyBlockIntervalMs=250");

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(nodes.Select(node => node.DisposeAsync().AsTask()));
        if (server is not null) await server.DisposeAsync();
        folder.Delete(recursive: true);
    }

    [Fact]
    public async Task Two_operators_found_a_network_whose_nodes_commit_together()
    {
        await Do($"add-validator ann --data @ann --address {ann}");
        await Do($"add-validator bob --data @bob --address {bob} --validators 2");
        await using (var early = new OperatorNode(9, new DirectoryInfo(PathOf("ann")), network: null))
            await Refuses(() => early.Start(), "check --install");
        var hash = (await Do("build")).GetProperty("genesisHash").GetString();
        await Do("sign --data @ann");
        await Fails("check --install @ann", "SIGNATURE_MISSING: bob has not signed");
        Assert.False(File.Exists(PathOf("ann/genesis")));
        await Do("sign --data @bob");
        await File.WriteAllTextAsync(PathOf("ceremony/peers"), "# forged");
        foreach (var name in new[] { "ann", "bob" })
            Assert.Equal(hash, (await Do($"check --install @{name}")).GetProperty("genesisHash").GetString());

        Assert.Equal([PeerOf("ann", null), PeerOf("bob", null)], await Peers("ann"));
        await Task.WhenAll(Node("ann").Start(("peers.listen", ann)), Node("bob").Start(("peers.listen", bob)));
        await Task.WhenAll(nodes.Select(node => node.Reaches(2)));
    }

    [Fact]
    public async Task A_repeated_entry_keeps_the_keys_and_its_operator_signs_only_the_newer_one()
    {
        var first = await Do($"add-validator ann --data @ann --address {Address}");
        var older = await File.ReadAllTextAsync(PathOf("ceremony/ann.entry.json"));
        var second = await Do($"add-validator ann --data @ann --address {Address} --power 5");
        Assert.Single(new[] { first, second }.DistinctBy(entry => $"{entry.GetProperty("validators")[0].GetProperty("key")}"));
        Assert.Equal($"{first.GetProperty("addresses")}", $"{second.GetProperty("addresses")}");

        await File.WriteAllTextAsync(PathOf("ceremony/ann.entry.json"), older.Replace("127.0.0.1", "127.0.0.2", StringComparison.Ordinal));
        await Fails("build --json", "\"reason\":\"ENTRY_EDITED\",\"subject\":\"ann.entry.json\"");
        await File.WriteAllTextAsync(PathOf("ceremony/ann.entry.json"), older);
        await Do("build");
        await Fails("sign --data @ann", "ann.entry.json is not the entry that you made last");
    }

    [Fact]
    public async Task A_key_that_has_lost_its_signer_row_never_gets_a_new_one()
    {
        await Do($"add-validator ann --data @ann --address {Address}");
        await Do($"add-validator bob --data @bob --address {Address}");
        File.Delete(PathOf("ann/signer.db"));
        await Fails($"add-validator ann --data @ann --address {Address}", "may have signed before");
        File.Copy(PathOf("bob/signer.db"), PathOf("ann/signer.db"));
        await Fails($"add-validator ann --data @ann --address {Address}", "may have signed before");
    }

    [Theory]
    [InlineData("init other", "exists already")]
    [InlineData("init other --parameter speed=1", "blockIntervalMs")]
    [InlineData("init other --parameter blockIntervalMs=1", "250 to 600000")]
    [InlineData("add-validator ann --data @bob --address /ip4/127.0.0.1/tcp/1", "choose another NAME")]
    [InlineData("add-validator bob --data @ceremony/bob --address /ip4/127.0.0.1/tcp/1", "private keys")]
    [InlineData("add-validator bob --data @bob --address example.org:4001", "is not a multiaddr")]
    [InlineData("add-validator bob --data @bob --address /ip4/0.0.0.0/tcp/1", "can dial")]
    [InlineData("add-validator bob --data @bob --address node1=/ip4/127.0.0.1/tcp/1", "init --keys-only")]
    [InlineData("add-validator ann --data @ann --address node1=/ip4/127.0.0.1/tcp/1", "lone node")]
    [InlineData("sign --data @bob", "has made no entry")]
    [InlineData("check", "vivim genesis build")]
    public async Task A_mistake_is_refused_with_what_to_do(string command, string words)
    {
        await Do($"add-validator ann --data @ann --address {Address}");
        await Fails(command, words);
        Assert.False(Directory.Exists(PathOf("bob")));
    }

    [Fact]
    public async Task An_entry_that_is_a_pipe_is_refused_at_once()
    {
        Need.Linux();
        NamedPipe.Create(PathOf("ceremony/eve.entry.json"));
        await Fails("build", "eve.entry.json is a pipe");
    }

    [Fact]
    public async Task A_cluster_makes_its_rows_before_the_ceremony_and_adopts_the_genesis_after_it()
    {
        Need.Postgres();
        if (!OperatingSystem.IsWindows()) folder.UnixFileMode |= UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;
        server = await PostgresServer.CreateAsync(folder.CreateSubdirectory("server").FullName, ["127.0.0.1"], CancellationToken.None);
        await server.QueryAsync("CREATE DATABASE other", CancellationToken.None);
        var port = FreePort.Next();
        (string, string)[] common =
        [
            ("cluster.seed-nodes", $"127.0.0.1:{port}"), ("genesis.validators", "2"), ("database.provider", "postgresql"),
            ("database.host", "127.0.0.1"), ("database.port", $"{server.Port}"), ("database.password-file", server.PasswordFile),
        ];
        (string, string)[] own = [.. common, ("network", PathOf("ann"))], elsewhere = [.. own, ("database.name", "other")];

        await NetworkInit.PrepareKeys(TestSettings.Of(own));
        await Refuses(() => NetworkInit.PrepareKeys(TestSettings.Of(elsewhere)), "has no signer row");
        await Refuses(() => Init(own), "check --install");
        await Do($"add-validator ann --network @ann --power 2 --address node1={ann} --address node2={Address}");
        await Do($"add-validator bob --data @bob --address {bob}");
        foreach (var step in new[] { "build", "sign --data @ann", "sign --data @bob" }) await Do(step);
        foreach (var name in new[] { "ann", "bob", "cat" }) await Do($"check --install @{name}");
        Assert.Equal([PeerOf("ann", "node1"), PeerOf("ann", "node2"), PeerOf("bob", null)], await Peers("ann"));

        await Refuses(() => Init(elsewhere), "the signer row");
        Assert.Contains("Start its nodes", await Init(own), StringComparison.Ordinal);
        await Refuses(() => NetworkInit.PrepareKeys(TestSettings.Of([.. common, ("network", PathOf("new"))])), "an empty database");
        // A cluster that has only a genesis gets an operator key.
        await Init([.. common, ("network", PathOf("cat")), ("database.name", "other")]);
        Assert.Equal([PathOf("cat/keys/operator.key")], Directory.GetFiles(PathOf("cat/keys")));
        (string, string)[] member = [.. own, ("cluster.name", "node1"), ("cluster.port", $"{port}"), ("cluster.home-of", "1, 2")];
        await Task.WhenAll(Node("node1").Start([.. member, ("peers.listen", ann)]), Node("bob").Start(("peers.listen", bob)));
        await Task.WhenAll(nodes.Select(node => node.Reaches(2)));

        var lost = (await File.ReadAllLinesAsync(PathOf("ann/keys/validator-2.key")))[1];
        File.Delete(PathOf("ann/keys/validator-2.key"));
        await Refuses(() => Init(own), "validator-2.key is missing");
        await Refuses(() => NetworkInit.AddValidator(TestSettings.Of(own)), $"init --retire-validator {lost}");
        await NetworkInit.RetireValidator(TestSettings.Of(own), lost);
        Assert.StartsWith("Validator 3 ", await NetworkInit.AddValidator(TestSettings.Of(own)), StringComparison.Ordinal);
        (string, string)[] second = [.. own, ("cluster.name", "node2"), ("cluster.port", $"{port}"), ("cluster.home-of", "2")];
        await Refuses(() => Node("node2").Start(second), "home-of names validator 2");

        File.Delete(PathOf("ann/keys/operator.key"));
        Assert.Contains("The operator key is new", await Init(own), StringComparison.Ordinal);
        Assert.Contains("nothing was changed", await Init(own), StringComparison.Ordinal);
    }

    private static Task<string> Init((string, string)[] settings) =>
        NetworkInit.Run(TestSettings.Of(settings), TestSettings.Parts, TimeProvider.System, CancellationToken.None);

    private static async Task Refuses(Func<Task> start, string words) =>
        Assert.Contains(words, (await Assert.ThrowsAsync<StartException>(start)).Message, StringComparison.Ordinal);

    private string PathOf(string name) => Path.Combine(folder.FullName, name);

    private OperatorNode Node(string name)
    {
        nodes.Add(new OperatorNode(nodes.Count, new DirectoryInfo(PathOf(name)), network: null));
        return nodes[^1];
    }

    private PeerId? PeerOf(string name, string? node)
    {
        using var key = SigningKey.ReadFrom(PathOf($"{name}/keys/{PeerFile.KeyName(node)}"));
        return PeerId.Of(key.PublicKey);
    }

    private async Task<IEnumerable<PeerId?>> Peers(string name) =>
        PeerFile.Parse(await File.ReadAllTextAsync(PathOf($"{name}/{PeerFile.Name}"))).Select(address => address.Peer);

    /// <summary>A word that begins with @ is a path in the test's folder.</summary>
    private string[] Words(string command) =>
        [.. $"genesis {command} --ceremony @ceremony".Split(' ').Select(word => word[0] == '@' ? PathOf(word[1..]) : word)];

    private Task<JsonElement> Do(string command) => new CommandLine(PathOf("keys")).DoAsync(null, Words(command));

    private async Task Fails(string command, string words)
    {
        var (exitCode, output, error) = await new CommandLine(PathOf("keys")).RunAsync(null, Words(command));
        Assert.Contains(words, output + error, StringComparison.Ordinal);
        Assert.Equal(1, exitCode);
    }
}
