using Vivim.Faults.Network;
using Vivim.Faults.Processes;
using Vivim.Storage.Sqlite;
using Vivim.Tests.Cli;
using Vivim.Tests.Gateway;
using Vivim.Tests.Gateway.Clustering;

namespace Vivim.Tests.Releases;

/// <summary>This build opens what each release has stored, gives the release's answers, and goes on from there.</summary>
[SoakTest(SoakPart.Releases)]
public sealed class ReleasedDataTests(PreparedNetwork prepared) : IClassFixture<PreparedNetwork>
{
    private static readonly string[] OldestFirst =
    [
        .. Directory.GetDirectories(Repository.PathOfFixture("releases"), "?.*")
            .Select(path => Path.GetFileName(path))
            .OrderBy(version => Version.Parse(version.TrimEnd('a', 'b', 'c')))
            .ThenBy(version => version, StringComparer.Ordinal),
    ];

    public static TheoryData<string> Versions { get; } = [.. OldestFirst];

    /// <summary>The first release's data passes through every migration, and the latest is what most users have.</summary>
    public static TheoryData<string> FirstAndLatest { get; } = [OldestFirst[0], OldestFirst[^1]];

    public static TheoryData<string> VersionsBetween { get; } = [.. OldestFirst[1..^1]];

    [Theory]
    [MemberData(nameof(VersionsBetween))]
    public async Task The_releases_between_open_and_restore_whole(string version)
    {
        await A_data_folder_and_its_devices_open_whole(version);
        await A_backup_restores_whole(version);
    }

    [Theory]
    [SystemTest(SystemPart.Release)]
    [MemberData(nameof(FirstAndLatest))]
    public async Task A_data_folder_and_its_devices_open_whole(string version)
    {
        using var fixture = new ReleaseFixture(version, "node");
        var start = new NodeStart(fixture.Files) { Settings = fixture.Settings, Environment = fixture.Clock };
        await using (var node = await NodeProcess.StartAsync(start))
        {
            await fixture.AssertAnswersAsync(node, except: []);
            await new Continuation(fixture, node).RunAsync();
            await node.StopAsync();
        }

        if (!fixture.IsAtLeast("0.2.0")) return;
        await using var today = await NodeProcess.StartAsync(fixture.Files);
        await new Continuation(fixture, today).RunOnTodaysClockAsync();
    }

    [Fact]
    [SystemTest(SystemPart.Release)]
    public Task The_latest_releases_killed_cluster_opens_whole() => A_killed_clusters_dump_opens_whole(OldestFirst[^1]);

    [Theory]
    [MemberData(nameof(Versions))]
    public async Task A_killed_clusters_dump_opens_whole(string version)
    {
        Need.Postgres();
        using var fixture = new ReleaseFixture(version, "cluster");
        var database = $"released_{version.Replace('.', '_')}";
        var dump = Path.Combine(Path.GetDirectoryName(prepared.Server.PasswordFile)!, $"{database}.sql");
        File.Copy(fixture.Files.PathOf("dump.sql"), dump);
        await prepared.Server.QueryAsync($"CREATE DATABASE {database}", CancellationToken.None);
        await prepared.Server.RestoreAsync(dump, CancellationToken.None, database);
        var start = prepared.Node(
            fixture.Files,
            "node1",
            FreePort.Next(),
            network: fixture.Files.PathOf("network"),
            more: $"database.name = {database}, genesis.validators = 2, {fixture.Settings}");

        await using var node = await PreparedNetwork.InitAndStartAsync(start with { Environment = fixture.Clock });

        await fixture.AssertAnswersAsync(node, except: []);
        await new Continuation(fixture, node).RunAsync();
    }

    [Theory]
    [SystemTest(SystemPart.Release)]
    [MemberData(nameof(FirstAndLatest))]
    public async Task A_backup_restores_whole(string version)
    {
        using var fixture = new ReleaseFixture(version, "node");
        var backup = Directory.GetDirectories(fixture.Files.PathOf("backups"), "*Z").Max();
        var hasKeyFile = fixture.IsAtLeast("0.2.0");
        var trust = hasKeyFile ? "--keys @node.keys --passphrase-file @passphrase" : "--genesis @genesis";
        var start = new NodeStart(fixture.Files) { Environment = fixture.Clock };
        Directory.Delete(start.Data, recursive: true);

        await fixture.Cli.RunAsync(null, $"backup restore @{backup} --to @data {trust}");
        if (hasKeyFile) Assert.Equal(0, (await NodeProcess.RecoverAsync(start, "--accept-risk")).Code);

        await using var node = await NodeProcess.StartAsync(start);
        await fixture.AssertAnswersAsync(node, except: fixture.Recording.LostByRestore);
        if (!hasKeyFile) return;

        // The chain signs again, and a deletion can still be undone within its 72 hours.
        await fixture.Cli.RunAsync(node, "id recover hal2 --recovery @hal.recovery");
        await fixture.Cli.AwaitAsync(node, "feed hal2 --key bob", "farewell");
    }

    [Fact]
    [SystemTest(SystemPart.Release)]
    public async Task The_first_releases_folder_outlasts_a_kill_while_it_gets_its_checksums()
    {
        using var fixture = new ReleaseFixture("0.1.0a", "node");
        var start = new NodeStart(fixture.Files) { Environment = fixture.Clock };
        var init = await NodeProcess.RunAsync(start with { Arguments = ["init", "--add-validator"] });
        Assert.Contains("start the node once", init.Error, StringComparison.Ordinal);

        // A reader holds the upgrade up at its last file, so the kill always comes in the middle.
        var last = Path.Combine(start.Data, "journal-tasks.db");
        using (var reader = Storage.TestDatabase.OpenPlain(last))
        {
            reader.Execute("BEGIN; SELECT count(*) FROM journal");
            await using var killed = NodeProcess.Launch(start);
            await Eventually.Async(() => Task.FromResult(File.Exists(last + ".upgrading")));
            await killed.KillAsync();
        }

        await using var node = await NodeProcess.StartAsync(start);
        await fixture.AssertAnswersAsync(node, except: []);
    }

    [Fact]
    [SystemTest(SystemPart.Release)]
    public async Task A_chain_of_rules_version_2_activates_version_3_gets_tokens_and_passes_a_proposal()
    {
        const string AsValidator = "--key @data/keys/validator.key";
        const string Times = "--development --parameter votingMs=6s --parameter timelockMs=1s";
        using var fixture = new ReleaseFixture("0.1.0b", "node");
        var cli = new CliProcess(fixture.Files);
        await using var node = await NodeProcess.StartAsync(fixture.Files);
        var refusal = await Assert.ThrowsAsync<FaultsException>(() => cli.RunAsync(node, $"wallet {AsValidator}"));
        Assert.Contains("vivim validators activate-rules 3", refusal.Message, StringComparison.Ordinal);

        var validator = (await node.Client.GetGenesisAsync()).Validators[0].Key;
        var height = (await node.Client.GetStatusAsync()).Height + 6;
        await cli.RunAsync(node, $"validators activate-rules 3 --height {height} {AsValidator}");
        while ((await node.Client.GetGovernanceAsync()).RulesVersion < 3) await node.RegisterPersonAsync();
        await cli.RunAsync(node, $"gov allocate --account {validator}=500 --treasury 1,000 {Times} {AsValidator}");
        await cli.RunAsync(node, $"gov propose budget {validator} 99.5 {AsValidator}");
        await cli.RunAsync(node, $"gov vote 1 yes {AsValidator}");
        await cli.RunAsync(node, "gov show 1 --wait");

        Assert.Equal("599500000", (string?)(await cli.RunAsync(node, $"wallet {AsValidator}"))["balance"]);
        Assert.True((bool?)(await cli.RunAsync(node, "chain verify"))["matches"]);
    }
}
