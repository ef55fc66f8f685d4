using Vivim.Actors.Parts;
using Vivim.Actors.Settings;
using Vivim.Chain.Hosting;
using Vivim.Gateway.Configuration;
using Vivim.Protocol.Genesis;

namespace Vivim.Tests.Gateway.Configuration;

/// <summary>Settings that are possible one by one, and that no node could work with together.</summary>
public sealed class SettingsRulesTests
{
    private static readonly (string, string)[] Cluster =
    [
        ("cluster.name", "node1"), ("cluster.port", "4053"), ("cluster.seed-nodes", "node1:4053"), ("network", "n"),
        ("database.provider", "postgresql"),
    ];

    /// <summary>For each rule the values of its two settings that break it, and what else they need.</summary>
    private static readonly Dictionary<(string First, string Second), (string First, string Second, (string, string)[] Beside)>
        Broken = new()
        {
            [("http.port", "grpc.port")] = ("8080", "8080", []),
            [("cluster.port", "http.port")] = ("4053", "4053", Cluster),
            [("cluster.port", "grpc.port")] = ("4053", "4053", Cluster),
            [("limits.max-message-bytes", "limits.max-bytes-in-flight")] = ("2000000", "7000000", []),
            [("block-maker.reap-deadline", "consensus.timeout-propose")] = ("500ms", "500ms", []),
            [("ledger.keep-blocks", "state-sync.enabled")] = ("5000", "false", Cluster),
            [("ledger.keep-blocks", "state-sync.every-heights")] = ("999", "500", Cluster),
            [("ledger.keep-blocks", "state-sync.least-ahead-heights")] = ("1000", "501", Cluster),
            [("ledger.keep-blocks", "workers.backup.verify")] = ("5000", "chain", [("workers.backup.directory", "backups")]),
            [("workers.backup.schedule", "workers.backup.old-after")] =
                ("cron 0 4 * * 1", "172800s", [("workers.backup.directory", "backups")]),
            [("genesis.block-interval", "genesis.empty-block-interval")] = ("2s", "1s", []),
            [("workers.gc.retry.first-pause", "workers.gc.retry.longest-pause")] = ("2s", "1s", []),
            [("workers.state-sync.retry.first-pause", "workers.state-sync.retry.longest-pause")] = ("2s", "1s", []),
            [("workers.pool.retry.first-pause", "workers.pool.retry.longest-pause")] = ("2s", "1s", []),
            [("workers.block-maker.retry.first-pause", "workers.block-maker.retry.longest-pause")] = ("2s", "1s", []),
            [("workers.validator.retry.first-pause", "workers.validator.retry.longest-pause")] = ("2s", "1s", []),
            [("workers.backup.retry.first-pause", "workers.backup.retry.longest-pause")] =
                ("2s", "1s", [("workers.backup.directory", "backups")]),
        };

    public static TheoryData<string> Rules => [.. Broken.Keys.Select(rule => $"{rule.First} {rule.Second}")];

    [Theory]
    [MemberData(nameof(Rules))]
    public void Two_settings_that_do_not_go_together_are_refused_with_both_values_and_what_to_change(string pair)
    {
        var (first, second) = (pair.Split(' ')[0], pair.Split(' ')[1]);
        var broken = Broken[(first, second)];

        var message = Assert.Throws<SettingsException>(() => Read(broken.Beside, (first, broken.First), (second, broken.Second))).Message;

        Assert.StartsWith(
            $"vivim.{first} = \"{broken.First}\" (the command line) and vivim.{second} = "
            + $"\"{broken.Second}\" (the command line) do not go together: ",
            message,
            StringComparison.Ordinal);
        Assert.Matches("together: .*(make|change|keep) ", message);
    }

    [Fact]
    public void A_cluster_may_drop_old_blocks_where_whoever_joins_still_finds_enough()
    {
        Read(Cluster, ("ledger.keep-blocks", "1000"));
        Read([], ("ledger.keep-blocks", "5"));
    }

    [Theory]
    [InlineData("300s", 400_000u, "at least 406s")]
    [InlineData("300s", 298_000u, "at least 304s")]
    [InlineData("30s", 30_000u, "at least 36s")]
    public void A_node_does_not_start_that_would_end_itself_between_two_empty_blocks(string limit, uint interval, string allowed)
    {
        var settings = ChainSettings.From(Read([], ("consensus.stall-limit", limit)).Reader);

        var message = Assert.Throws<StartException>(() =>
            SettingsRules.Check(settings, new ChainParameters { EmptyBlockIntervalMs = interval }, "the genesis's interval")).Message;

        Assert.StartsWith(
            $"vivim.consensus.stall-limit = {limit} and the genesis's interval = {interval / 1_000}s do not go together",
            message,
            StringComparison.Ordinal);
        Assert.EndsWith(allowed, message, StringComparison.Ordinal);
        SettingsRules.Check(settings, new ChainParameters { EmptyBlockIntervalMs = 20_000 }, "the genesis");
    }

    private static NodeSettings Read((string Key, string Value)[] beside, params (string Key, string Value)[] changed) =>
        TestSettings.Of(beside.Where(other => changed.All(own => own.Key != other.Key)).Concat(changed));
}
