using System.Data.Common;
using Vivim.Chain.Queries;
using Vivim.Extensions;
using Vivim.Protocol;
using Vivim.Storage.Backups;
using Vivim.Storage.Backups.Log;

namespace Vivim.Chain.Backups;

/// <summary>
/// Writes all that changes after a backup into the backup log, about once a second (docs/operations/backup.md#what-is-backed-up).
/// The databases themselves record what the log lacks, so the node never waits for it except by choice, and catches up
/// after any outage. Where it cannot, the log has a gap, and only a new backup makes it usable again. Thread-safe.
/// </summary>
internal sealed class BackupLog : IAsyncDisposable
{
    /// <summary>With the time of a round, this must stay well below the five seconds that a lost disk may cost.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly LogSources sources;
    private readonly BackupPlace place;
    private readonly BackupKeys keys;
    private readonly TimeProvider clock;
    private readonly SegmentNumbers numbers;
    private readonly BlockFeed blockFeed;
    private readonly LogLane blocks;
    private readonly LogLane tables;
    private readonly List<LogLane> lanes;
    private (Hash256 Keys, int Adoptions) loggedKeys;
    private int gaps;

    public BackupLog(LogSources sources, BackupPlace place, BackupKeys keys, TimeProvider clock)
    {
        this.sources = sources;
        this.place = place;
        this.keys = keys;
        this.clock = clock;
        numbers = new SegmentNumbers(place.FindFreeSegmentNumber);
        blockFeed = new BlockFeed(sources.Chain, place.Log);
        blocks = CreateLane(LogStreams.Blocks, ShipBlocks);
        tables = CreateLane("tables", ShipTables);
        lanes = [blocks, tables, CreateLane(LogStreams.Keys, ShipKeys)];
        if (sources.Leaves is not { } changes) return;

        var leaves = new LeafFeed(changes, sources.Files!, place.RequireFileRoom, clock);
        lanes.Add(CreateLane(LogStreams.Leaves, log =>
        {
            if (changes.HasChanges() is true) leaves.Ship(log);
        }));
    }

    public IEnumerable<Loop> Loops => lanes.Select(lane => lane.Repeat(Interval));

    /// <summary>Why the log is behind, or null.</summary>
    public string? Problem => lanes.Select(lane => lane.Problem).FirstOrDefault(problem => problem is not null);

    /// <summary>Counts the gaps since the node's start. A backup closes those that came before it began.</summary>
    public int Gaps => Volatile.Read(ref gaps) + place.Adoptions;

    private long NowMs => clock.GetUtcNow().ToUnixTimeMilliseconds();

    /// <inheritdoc cref="IBackups.AwaitTables"/>
    public Task AwaitTables() => tables.AwaitRound();

    /// <inheritdoc cref="IBackups.AwaitBlock"/>
    public Task AwaitBlock(ulong height) => height <= blockFeed.LoggedHeight ? Task.CompletedTask : blocks.AwaitRound();

    /// <summary>Brings blocks and rows up to date, if that is possible within seconds.</summary>
    public Task Flush() => Task.WhenAll(blocks.TryRound(), tables.TryRound());

    /// <summary>Begins new segments, and returns the number from which they hold all that follows this call.</summary>
    public async Task<long> Cut()
    {
        var from = numbers.Cut();

        // A round under way has written to an old segment what its database still notes as missing.
        await Flush();
        return from;
    }

    /// <summary>
    /// Whether the log leads from a backup to the present. It does not after a restore, a migration, a lost segment, or a
    /// time without backups. This reads the whole log since that backup.
    /// </summary>
    public async Task<bool> Continues(BackupFolder backup, CancellationToken cancellation)
    {
        await Flush();
        var height = blockFeed.LoggedHeight;
        var present = sources.All.Select(feed => feed.ReadPosition()).ToList();
        if (backup.Manifest.LogFrom is not { } from) return false;

        var index = new LogIndex();
        index.Add(place.Log.Node, place.Log.ListSegments().Where(segment => segment.Number >= from), cancellation);
        var starts = backup.Manifest.Files.Where(file => file.Name.EndsWith(".db", StringComparison.Ordinal))
            .SelectMany(file => ChangeTables.ReadPositions(Path.Combine(backup.Path, file.Name)))
            .Where(position => position.Node == place.Log.Node)
            .ToList();
        return index.Damaged.Count == 0 && blockFeed.Reaches(index, backup.Manifest, height) && present.TrueForAll(IsReached);

        bool IsReached(LogPosition? position) =>
            starts.Find(start => start.Stream == position?.Stream) is { } start
            && (start.Id == position!.Id || index.Trace(start.Stream, start.Id).Exists(stored => stored.Entry.Id == position.Id));
    }

    public async ValueTask DisposeAsync() => await Task.WhenAll(lanes.Select(lane => lane.DisposeAsync().AsTask()));

    private LogLane CreateLane(string name, Action<LogWriter> round) =>
        new(name, new LogWriter(place.Log, name, numbers), round, clock) { HasLongRounds = name == LogStreams.Leaves };

    private void ShipBlocks(LogWriter log)
    {
        if (blockFeed.HasWork)
        {
            place.RequireLogRoom();
            var isWhole = blockFeed.Ship(log, () => place.List().FirstOrDefault()?.Manifest, NowMs);
            if (!isWhole) Interlocked.Increment(ref gaps);
        }

        // After the blocks, because a block leaves the branches when it is final.
        if (sources.Branches is { } branches) Ship(branches, log);
    }

    /// <summary>One database that fails must not hold back the others.</summary>
    private void ShipTables(LogWriter log)
    {
        List<Exception> failures = [];
        foreach (var feed in sources.Tables) Try(() => Ship(feed, log));
        if (sources.Leaves is { } leaves) Try(() => KeepOpen(leaves));
        Try(() =>
        {
            if (sources.Pool.ListGrown() is not [_, ..] grown) return;
            place.RequireLogRoom();
            sources.Pool.Ship(grown, log, NowMs);
        });
        if (failures.Count > 0) throw new IOException(failures[0].Message, failures[0]);

        void Try(Action ship)
        {
            try
            {
                ship();
            }
            catch (Exception e) when (e is DbException or BackupException)
            {
                failures.Add(e);

                // A cluster's tables share one server, whose timeouts must not add up.
                if (e is Npgsql.NpgsqlException and not Npgsql.PostgresException) throw;
            }
        }
    }

    private void Ship(ChangeFeed feed, LogWriter log)
    {
        if (!KeepOpen(feed)) return;
        place.RequireLogRoom();
        feed.Ship(log, NowMs);
    }

    /// <returns>Whether the feed has changes.</returns>
    private bool KeepOpen(ChangeFeed feed)
    {
        if (feed.HasChanges() is { } hasChanges) return hasChanges;
        if (feed.Open(NowMs)) Interlocked.Increment(ref gaps);
        return feed.HasChanges() is true;
    }

    /// <summary>This round also notices a lost disk while nothing else is written.</summary>
    private void ShipKeys(LogWriter log)
    {
        place.RequireDisk();
        if (keys.Read() is not { } present || loggedKeys == (present.Hash, place.Adoptions)) return;
        log.Append(new LogEntry(LogStreams.Keys, NowMs), present.Seal());
        log.Sync();
        loggedKeys = (present.Hash, place.Adoptions);
    }
}
