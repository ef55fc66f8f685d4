using System.Globalization;
using System.Net;
using Vivim.Actors.Tasks;
using Vivim.Actors.Workers;
using Vivim.Chain.Consensus;
using Vivim.Gateway.Node;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Genesis;
using Vivim.Storage.Backups;

namespace Vivim.Gateway.Configuration;

/// <summary>Two settings of which each value is possible, but not every pair.</summary>
/// <param name="Holds">Whether a node can work with the two.</param>
/// <param name="Otherwise">What would happen, and what to change.</param>
internal sealed record SettingsRule(string First, string Second, Func<NodeSettings, bool> Holds, string Otherwise);

/// <summary>
/// Checks settings against each other, and against the chain's genesis. A node that starts with two that cannot work together would fail
/// hours later, with an error that names neither.
/// </summary>
internal static class SettingsRules
{
    private const string PortOfItsOwn = "each needs a port of its own: change one, or set it to 0 for a free port where that is allowed";

    private const string PausesInOrder = "make the second at least as long as the first";

    /// <summary>Rounds that a height may need before a node takes the chain for one that stands.</summary>
    private const int Rounds = 2;

    /// <summary>Runs of a schedule that are looked at for the longest time between two.</summary>
    private const int RunsLookedAt = 100;

    /// <summary>Each pair of settings that has a rule.</summary>
    public static readonly IReadOnlyList<SettingsRule> All =
    [
        new("http.port", "grpc.port", s => !Collide(s.Http, s.Grpc), PortOfItsOwn),
        new("cluster.port", "http.port", s => s.Cluster.IsAlone || !Collide(Remoting(s), s.Http), PortOfItsOwn),
        new("cluster.port", "grpc.port", s => s.Cluster.IsAlone || !Collide(Remoting(s), s.Grpc), PortOfItsOwn),
        new(
            "limits.max-message-bytes",
            "limits.max-bytes-in-flight",
            s => s.Limits.MaxMessageBytes * 4L <= s.Limits.MaxBytesInFlight,
            "the largest message that is allowed would find no room: make the second at least four times the first"),
        new(
            "block-maker.reap-deadline",
            "consensus.timeout-propose",
            s => s.ReapDeadline < s.Timeouts.Propose,
            "the other validators would give up waiting before a proposer has its block: make the first shorter than the second"),
        new(
            "ledger.keep-blocks",
            "state-sync.enabled",
            s => FindsAll(s) || s.StateSync.IsEnabled,
            "a node that has lost its chain would get neither all blocks nor a snapshot: keep all blocks (0), or enable state sync"),
        new(
            "ledger.keep-blocks",
            "state-sync.every",
            s => FindsAll(s) || (s.StateSync.Every > 0 && s.KeepBlocks >= 2 * s.StateSync.Every),
            "a node that comes up by a snapshot needs the blocks after it, and they would be gone: "
            + "keep at least twice as many blocks as lie between two snapshots, or all (0)"),
        new(
            "ledger.keep-blocks",
            "state-sync.least-ahead",
            s => FindsAll(s) || s.KeepBlocks >= s.StateSync.Every + s.StateSync.Least,
            "a node that is too little behind for a snapshot needs blocks, and they would be gone: "
            + "keep at least as many as state-sync.every and state-sync.least-ahead together, or all (0)"),
        new(
            "ledger.keep-blocks",
            "workers.backup.verify",
            s => s.KeepBlocks == 0 || s.Backup?.Check != BackupCheck.Chain,
            "without its first blocks a chain cannot be executed again: verify backups by restore, or keep all blocks (0)"),
        new(
            "workers.backup.schedule",
            "workers.backup.old-after",
            s => s.Backup is not { } backup || LongestBetweenRuns(backup.Schedule.When) < backup.OldAfter,
            "the newest backup would be called old before the next one is due: make backups more often, or make the second longer"),
        new(
            "genesis.block-interval",
            "genesis.empty-block-interval",
            s => s.Genesis.Parameters.BlockIntervalMs <= s.Genesis.Parameters.EmptyBlockIntervalMs,
            "a chain without work is not faster than one with work: make the second at least as long as the first"),
        PausesOf("gc", s => s.Gc.Config),
        PausesOf("statesync", s => s.StateSync.Config),
        PausesOf("txpool", s => s.ChainWorkers.Pool),
        PausesOf("blockmaker", s => s.ChainWorkers.BlockMaker),
        PausesOf("validator", s => s.ChainWorkers.Validator),
        PausesOf("backup", s => s.Backup?.Config),
    ];

    /// <summary>Checks settings against each other.</summary>
    /// <exception cref="SettingsException">Two do not go together; it names both with their values, and says what to change.</exception>
    public static void Check(NodeSettings settings, SettingsReader reader)
    {
        if (All.FirstOrDefault(rule => !rule.Holds(settings)) is not { } broken) return;
        var (first, second) = (reader.Given(broken.First), reader.Given(broken.Second));
        throw new SettingsException($"{first} and {second} do not go together: {broken.Otherwise}");
    }

    /// <summary>Checks settings against the parameters of the chain.</summary>
    /// <param name="place">For people: where the parameters are from.</param>
    /// <exception cref="StartException">They do not go together.</exception>
    public static void Check(NodeSettings settings, ChainParameters genesis, string place)
    {
        var idle = TimeSpan.FromMilliseconds(genesis.EmptyBlockIntervalMs);
        var least = idle;
        for (var round = 0U; round < Rounds; round++) least += LengthOf(settings.Timeouts, round);
        if (settings.StallLimit >= least) return;
        throw new StartException(string.Create(
            CultureInfo.InvariantCulture,
            $"vivim.consensus.stall-limit = {settings.StallLimit.TotalSeconds}s and {place} = {idle.TotalSeconds}s do not go together: "
            + $"a node without work would end itself before the next block is due; "
            + $"set the first to at least {Math.Ceiling(least.TotalSeconds)}s"));
    }

    private static SettingsRule PausesOf(string worker, Func<NodeSettings, WorkerConfig?> config) => new(
        $"workers.{worker}.retry.first-pause",
        $"workers.{worker}.retry.longest-pause",
        settings => config(settings)?.RetryPolicy is not { } retry || retry.First <= retry.Longest,
        PausesInOrder);

    private static TimeSpan LengthOf(ConsensusTimeouts timeouts, uint round) =>
        timeouts.Of(Step.Propose, round) + timeouts.Of(Step.Prevote, round) + timeouts.Of(Step.Precommit, round);

    /// <summary>Whoever joins finds all blocks; a node on its own is joined by nobody.</summary>
    private static bool FindsAll(NodeSettings settings) => settings.KeepBlocks == 0 || settings.Cluster.IsAlone;

    private static Endpoint Remoting(NodeSettings settings) => new(settings.Cluster.BindHost, settings.Cluster.Address.Port);

    private static bool Collide(Endpoint first, Endpoint second) =>
        first.Port != 0 && first.Port == second.Port
        && (first.Host == second.Host || IsEverywhere(first.Host) || IsEverywhere(second.Host));

    private static bool IsEverywhere(string host) =>
        IPAddress.TryParse(host, out var address) && (address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any));

    /// <summary>At most the true one: a schedule may have a longer pause after the runs that are looked at.</summary>
    private static TimeSpan LongestBetweenRuns(ScheduleTimes times)
    {
        var (longest, last) = (0L, times.NextAfter(0));
        for (var i = 0; i < RunsLookedAt && last is { } before && times.NextAfter(before) is { } next; i++)
        {
            longest = Math.Max(longest, next - before);
            last = next;
        }

        return TimeSpan.FromMilliseconds(longest);
    }
}
