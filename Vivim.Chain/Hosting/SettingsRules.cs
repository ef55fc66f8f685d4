using System.Globalization;
using Vivim.Actors.Parts;
using Vivim.Actors.Settings;
using Vivim.Chain.Consensus;
using Vivim.Extensions;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Genesis;
using Vivim.Storage.Backups;

namespace Vivim.Chain.Hosting;

/// <summary>
/// Checks settings against each other, and against the chain's genesis. A node that starts with two that cannot work together would fail
/// hours later, with an error that names neither.
/// </summary>
internal static class SettingsRules
{
    /// <summary>Rounds that a height may need before a node takes the chain for one that stands.</summary>
    private const int Rounds = 2;

    /// <summary>Runs of a schedule that are looked at for the longest time between two.</summary>
    private const int RunsLookedAt = 100;

    /// <summary>Checks settings against each other.</summary>
    /// <exception cref="SettingsException">Two do not go together; it names both with their values, and says what to change.</exception>
    public static void Check(ChainSettings settings, SettingsReader reader)
    {
        // Nobody joins a node on its own.
        var findsAll = settings.KeepBlocks == 0 || reader.Text("cluster.name").Length == 0;
        reader.RequireTogether(
            "block-maker.reap-deadline",
            "consensus.timeout-propose",
            settings.ReapDeadline < settings.Timeouts.Propose,
            "the other validators would give up waiting before a proposer has its block: make the first shorter than the second");
        reader.RequireTogether(
            "ledger.keep-blocks",
            "state-sync.enabled",
            findsAll || settings.StateSync.IsEnabled,
            "a node that has lost its chain would get neither all blocks nor a snapshot: keep all blocks (0), or enable state sync");
        reader.RequireTogether(
            "ledger.keep-blocks",
            "state-sync.every-heights",
            findsAll || (settings.StateSync.EveryHeights > 0 && settings.KeepBlocks >= 2 * settings.StateSync.EveryHeights),
            "a node that comes up by a snapshot needs the blocks after it, and they would be gone: "
            + "keep at least twice as many blocks as lie between two snapshots, or all (0)");
        reader.RequireTogether(
            "ledger.keep-blocks",
            "state-sync.least-ahead-heights",
            findsAll || settings.KeepBlocks >= settings.StateSync.EveryHeights + settings.StateSync.LeastAheadHeights,
            "a node that is too little behind for a snapshot needs blocks, and they would be gone: "
            + "keep at least as many as state-sync.every-heights and state-sync.least-ahead-heights together, or all (0)");
        reader.RequireTogether(
            "ledger.keep-blocks",
            "workers.backup.verify",
            settings.KeepBlocks == 0 || settings.Backup?.Check != BackupCheck.Chain,
            "without its first blocks a chain cannot be executed again: verify backups by restore, or keep all blocks (0)");
        reader.RequireTogether(
            "workers.backup.schedule",
            "workers.backup.old-after",
            settings.Backup is not { } backup || LongestBetweenRuns(backup.Schedule.When) < backup.OldAfter,
            "the newest backup would be called old before the next one is due: make backups more often, or make the second longer");
        reader.RequireTogether(
            "genesis.block-interval",
            "genesis.empty-block-interval",
            settings.Genesis.Parameters.BlockIntervalMs <= settings.Genesis.Parameters.EmptyBlockIntervalMs,
            "a chain without work is not faster than one with work: make the second at least as long as the first");
    }

    /// <summary>Checks settings against the parameters of the chain.</summary>
    /// <param name="place">For people: where the parameters are from.</param>
    /// <exception cref="StartException">They do not go together.</exception>
    public static void Check(ChainSettings settings, ChainParameters genesis, string place)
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

    /// <summary>Checks settings against a mined chain.</summary>
    /// <exception cref="StartException">They do not fit one.</exception>
    public static void CheckMined(ChainSettings settings)
    {
        if (settings.KeepBlocks == 0) return;
        throw new StartException(
            $"vivim.ledger.keep-blocks = {settings.KeepBlocks} does not fit a mined chain, whose proofs and new nodes "
            + "need every block: set it to 0");
    }

    private static TimeSpan LengthOf(ConsensusTimeouts timeouts, uint round) =>
        timeouts.Of(Step.Propose, round) + timeouts.Of(Step.Prevote, round) + timeouts.Of(Step.Precommit, round);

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
