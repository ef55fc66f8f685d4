using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Vivim.Actors.Parts;
using Vivim.Actors.Settings;
using Vivim.Actors.Stores;
using Vivim.Chain.Hosting;
using Vivim.Chain.Networks;
using Vivim.Faults.Network;
using Vivim.Faults.Processes;
using Vivim.Gateway.Clustering;
using Vivim.Tests.Actors.Remoting;

namespace Vivim.Tests.Gateway.Clustering;

/// <summary>A node of a cluster that cannot start says why in one sentence, ends, and disturbs no other.</summary>
[Collection(ClusterCollection.Name)]
[SoakTest(SoakPart.Clusters)]
public sealed class ClusterStartTests(PreparedNetwork prepared) : IClassFixture<PreparedNetwork>
{
    [Fact]
    public async Task A_network_is_prepared_once_and_a_second_time_changes_nothing()
    {
        Need.Postgres();
        Assert.Equal((0, ""), (prepared.Prepared.Code, prepared.Prepared.Error));
        using var files = new NodeFiles();
        var genesis = await File.ReadAllBytesAsync(Path.Combine(prepared.Network, "genesis"));
        var rows = await prepared.Server.QueryAsync("SELECT * FROM signer ORDER BY key", CancellationToken.None);
        Assert.Equal(0, (await prepared.InitAsync(files, prepared.Network)).Code);
        Assert.Equal(genesis, await File.ReadAllBytesAsync(Path.Combine(prepared.Network, "genesis")));
        Assert.Equal(rows, await prepared.Server.QueryAsync("SELECT * FROM signer ORDER BY key", CancellationToken.None));
    }

    [Fact]
    public async Task A_database_that_does_not_answer()
    {
        Need.Postgres();
        using var files = new NodeFiles();
        await RefusesAsync(
            prepared.Node(files, "node9", FreePort.Next(), prepared.Database(port: FreePort.Next())),
            "vivim.database.host", "vivim.database.port");
    }

    [Fact]
    public async Task A_wrong_password()
    {
        Need.Postgres();
        using var files = new NodeFiles();
        var password = files.PathOf("password");
        PrivateFile.Write(password, "wrong");
        await RefusesAsync(
            prepared.Node(files, "node9", FreePort.Next(), prepared.Database(passwordFile: password)),
            "vivim.database.user",
            "vivim.database.password-file");
    }

    [Fact]
    public async Task A_database_or_a_folder_that_was_not_prepared()
    {
        Need.Postgres();
        using var files = new NodeFiles();
        await RefusesAsync(prepared.Node(files, "node9", FreePort.Next(), network: files.PathOf("nothing")), "nothing/genesis", "`init`");
        await prepared.Server.QueryAsync("CREATE DATABASE empty", CancellationToken.None);
        // The key's row is asked for first: nothing may sign without it.
        await RefusesAsync(
            prepared.Node(files, "node9", FreePort.Next(), prepared.Database() + "\ndatabase.name = empty"), "the signer row", "/empty");
    }

    [Fact]
    public async Task A_database_of_another_chain()
    {
        Need.Postgres();
        using var files = new NodeFiles();
        var other = files.PathOf("other");
        var init = await prepared.InitAsync(files, other);
        Assert.Equal(1, init.Code);
        Assert.Contains("belongs to the chain", init.Error, StringComparison.Ordinal);
        // A migration would create this table again.
        await prepared.Server.QueryAsync("DELETE FROM node; DROP TABLE node_release", default);
        await RefusesAsync(
            prepared.Node(files, "node9", FreePort.Next(), network: other), "belongs to the chain", "vivim.network and vivim.database");
        Assert.Empty(await prepared.Server.QueryAsync("SELECT 1 FROM pg_class WHERE relname = 'node_release'", default));
        Assert.Equal(0, (await prepared.InitAsync(files, prepared.Network)).Code);
    }

    [Fact]
    public async Task A_second_node_of_a_name_and_the_first_goes_on()
    {
        Need.Postgres();
        using var files = new NodeFiles();
        using var copy = new NodeFiles();
        await using var first = await NodeProcess.StartAsync(prepared.Node(files, "node1", FreePort.Next()));
        await RefusesAsync(prepared.Node(copy, "node1", FreePort.Next()), "another node runs under the name node1", "vivim.cluster.name");
        Assert.True(await first.IsReadyAsync());

        await first.KillAsync();
        // A killed node's name is free at once.
        await using var again = await NodeProcess.StartAsync(prepared.Node(copy, "node1", FreePort.Next()));
        await again.StopAsync();
    }

    [Fact]
    public async Task A_certificate_that_is_damaged_expired_or_another_authoritys()
    {
        Need.Postgres();
        using var files = new NodeFiles();
        using var pki = new Pki();
        var port = FreePort.Next();
        var garbage = files.PathOf("garbage.pem");
        await File.WriteAllTextAsync(garbage, "garbage");
        await RefusesAsync(
            prepared.Node(files, "node9", port, more: Pki.Settings(pki.Issue("expired", TimeSpan.FromDays(-1)), pki.Authority)),
            "has expired at",
            "vivim.cluster.tls.certificate");
        using var other = new Pki();
        await RefusesAsync(
            prepared.Node(files, "node9", port, more: Pki.Settings(other.Issue("other", TimeSpan.FromDays(1)), pki.Authority)),
            "is not signed by",
            "vivim.cluster.tls.authority");
        await RefusesAsync(
            prepared.Node(files, "node9", port, more: Pki.Settings((garbage, garbage), pki.Authority)),
            garbage,
            "vivim.cluster.tls.certificate");
    }

    [Fact]
    public async Task A_cluster_without_certificates_does_not_start_unless_it_is_told_to()
    {
        Need.Postgres();
        using var files = new NodeFiles();
        var port = FreePort.Next();
        // `init` was told of 127.0.0.1 only.
        await RefusesAsync(
            prepared.Node(files, "node8", port, more: "cluster.host = \"127.0.0.2\""),
            "127.0.0.2.crt",
            "`init`",
            "vivim.cluster.insecure-bind");
        await using var node = await NodeProcess.StartAsync(prepared.Node(
            files, "node8", port, more: $"cluster {{ host = \"127.0.0.2\", seed-nodes = \"127.0.0.2:{port}\", insecure-bind = true }}"));
        await node.StopAsync();
    }

    [Fact]
    public async Task A_validator_that_is_added_gets_its_key_and_its_row()
    {
        Need.Postgres();
        using var files = new NodeFiles();
        var before = await CountRows();
        Assert.Equal(0, (await prepared.InitAsync(files, prepared.Network, null, "--add-validator")).Code);
        Assert.True(File.Exists(Path.Combine(prepared.Network, "keys", "validator-3.key")));
        Assert.Equal(before + 1, await CountRows());

        async Task<int> CountRows() => int.Parse(
            Assert.Single(await prepared.Server.QueryAsync("SELECT count(*) FROM signer", CancellationToken.None)),
            CultureInfo.InvariantCulture);
    }

    /// <summary>A node that stood still and goes on would else write where its replacement has deleted, and nobody would read it.</summary>
    [Fact]
    public async Task A_journal_takes_no_number_below_its_highest_also_where_that_was_deleted()
    {
        Need.Postgres();
        const string insert =
            "INSERT INTO pool_journal (created, deleted, persistence_id, sequence_number, message) VALUES (0, false, 'pool-test', {0}, '')";
        await Insert(5);
        await Insert(6);
        await prepared.Server.QueryAsync(
            "DELETE FROM pool_journal WHERE persistence_id = 'pool-test' AND sequence_number = 5", CancellationToken.None);
        Assert.Contains(
            "another incarnation writes it",
            (await Assert.ThrowsAsync<FaultsException>(() => Insert(5))).Message,
            StringComparison.Ordinal);
        await Insert(7);

        Task Insert(int number) =>
            prepared.Server.QueryAsync(string.Format(CultureInfo.InvariantCulture, insert, number), CancellationToken.None);
    }

    [Fact]
    public async Task The_registry_tells_who_is_up_and_forgets_who_is_gone()
    {
        Need.Postgres();
        using var database = await DatabasePools.Connect(prepared.Settings, CancellationToken.None);
        var genesis = new NetworkFolder(prepared.Network).Read(ChainSettings.From(TestSettings.Of().Reader).Genesis).Genesis;
        var first = await NodeRegistry.Register(database, Named("first", 1), genesis, CancellationToken.None);
        await using var second = await NodeRegistry.Register(database, Named("second", 2), genesis, CancellationToken.None);
        Assert.Empty(await second.OthersUp(CancellationToken.None));
        await first.MarkUp(CancellationToken.None);
        Assert.Equal([Named("first", 1).Address], await second.OthersUp(CancellationToken.None));
        await Assert.ThrowsAsync<StartException>(() =>
            NodeRegistry.Register(database, Named("first", 3), genesis, CancellationToken.None));
        await first.DisposeAsync();
        // The server releases the lock after the connection has closed.
        await Eventually.Async(async () => (await second.OthersUp(CancellationToken.None)).Count == 0);
    }

    [Fact]
    public async Task Of_many_nodes_that_name_themselves_first_only_one_founds_the_cluster()
    {
        Need.Postgres();
        var genesis = new NetworkFolder(prepared.Network).Read(ChainSettings.From(TestSettings.Of().Reader).Genesis).Genesis;
        using var database = await DatabasePools.Connect(prepared.Settings, CancellationToken.None);
        var rivals = await Task.WhenAll(Enumerable.Range(1, 8).Select(number =>
            NodeRegistry.Register(database, Named($"rival{number}", number), genesis, CancellationToken.None)));
        var found = await Task.WhenAll(rivals.Select(rival => rival.TryFound(CancellationToken.None)));
        foreach (var rival in rivals) await rival.DisposeAsync();
        Assert.Single(found, others => others.Count == 0);
    }

    [Fact]
    public async Task A_member_that_has_yet_to_lock_its_name_again_prevents_a_second_cluster()
    {
        Need.Postgres();
        var genesis = new NetworkFolder(prepared.Network).Read(ChainSettings.From(TestSettings.Of().Reader).Genesis).Genesis;
        using var database = await DatabasePools.Connect(prepared.Settings, default);
        var member = Named("member", FreePort.Next());
        using var remoting = new TcpListener(IPAddress.Loopback, member.Address.Port);
        remoting.Start();
        await prepared.Server.QueryAsync($"INSERT INTO node VALUES ('member', '127.0.0.1', {member.Address.Port}, true)", default);
        await using var seed = await NodeRegistry.Register(database, Named("seed", 1), genesis, default);

        var founding = seed.TryFound(default);
        using var probe = await remoting.AcceptTcpClientAsync().WaitAsync(TimeSpan.FromMinutes(1));
        await using var relocked = new NameLock(database, member.Name);
        await relocked.Hold(default);

        Assert.Equal([member.Address], await founding);
    }

    private static ClusterSettings Named(string name, int port) => TestSettings.Of(
        ("network", "n"),
        ("database.provider", "postgresql"),
        ("cluster.name", name),
        ("cluster.port", $"{port}"),
        ("cluster.seed-nodes", "127.0.0.1:1")).Cluster;

    private static async Task RefusesAsync(NodeStart start, params string[] words)
    {
        var exit = await NodeProcess.RunAsync(start);
        Assert.StartsWith("vivim: ", exit.Error, StringComparison.Ordinal);
        Assert.Single(exit.Error.Split('\n', StringSplitOptions.RemoveEmptyEntries));
        Assert.All(words, word => Assert.Contains(word, exit.Error, StringComparison.Ordinal));
        Assert.Equal(1, exit.Code);
    }
}
