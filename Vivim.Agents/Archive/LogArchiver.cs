using Google.Protobuf;
using Vivim.Agents.Auditing;
using Vivim.Agents.Forms.V1;
using Vivim.Agents.Persistence;
using Vivim.Agents.Reasoning;
using Vivim.Agents.Runtime;
using Vivim.Chain.Queries;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Archive;

/// <summary>
/// The gc worker's job for the log: it moves old entries into segments, and deletes the segments that the operator does
/// not keep. Each segment is one transaction, which checks that no other node has come first.
/// </summary>
internal sealed class LogArchiver(AgentRuntime runtime, IChain chain, ArchiveSettings settings)
{
    /// <summary>The name of the job.</summary>
    public const string Job = "archive-log";

    private const int AnchorsPerPage = 200;

    /// <summary>Turns end loops between agents, so a short <see cref="ArchiveSettings.Keep"/> does not apply to them.</summary>
    private const long LeastTurnAgeMs = 30 * TimeSpan.MillisecondsPerDay;

    private AgentStore Store => runtime.Store;

    private long NowMs => runtime.Clock.GetUtcNow().ToUnixTimeMilliseconds();

    /// <returns>A report for people.</returns>
    public async Task<string> Run(CancellationToken cancellation)
    {
        var archived = await Archive(NowMs - (long)settings.ArchiveAfter.TotalMilliseconds, cancellation);
        if (settings.Keep is not { } keep) return $"{archived} entries are archived";
        var deleted = await Delete(NowMs - (long)keep.TotalMilliseconds, cancellation);
        return $"{archived} entries are archived, and {deleted} are deleted";
    }

    private static void DropArchivedRows(AgentTables tables) => tables.Log.DropArchived(
    [
        .. tables.Agents.List().SelectMany(agent => agent.RecentActs),
        .. tables.Transcripts.ListAll().SelectMany(transcript => transcript.ListCalls()).Select(call => call.Decision),
    ]);

    private async Task<long> Archive(long beforeMs, CancellationToken cancellation)
    {
        var anchors = await CountAnchors(beforeMs, cancellation);
        long archived = 0;
        while (await Store.ReadForCaller(tables => Collect(tables, anchors, beforeMs), cancellation) is { } segment)
        {
            var file = segment.Encode();
            archived += await Store.Write(tables =>
            {
                if (tables.Segments.FindEnd() + 1 != segment.Info.FirstSequence) return 0;
                tables.Segments.Add(segment.Info, file, segment.Agents);
                DropArchivedRows(tables);
                return segment.Info.LastSequence - segment.Info.FirstSequence + 1;
            });
        }

        return archived;
    }

    /// <summary>Reads how many anchors the chain has. A later one may still get another transaction.</summary>
    private async Task<ulong> CountAnchors(long beforeMs, CancellationToken cancellation)
    {
        if (await Store.Read(tables => AgentKeys.FindDid(tables, AgentKeys.LogKey), cancellation) is { } sender)
        {
            return (await chain.Identities.Account("agents", sender, prove: false, cancellation)).Value.Record.Nonce;
        }

        // Where only people's assistants write to the log, it has no anchors.
        // They are public, so only a wish to delete starts them.
        if (settings.Keep is null) return 0;
        var first = await Store.Read(tables => tables.Log.ReadAfter(0, limit: 1).FirstOrDefault(), cancellation);
        if (first?.TryParse()?.AtMs < beforeMs) await runtime.Keys.EnsureLogKey(cancellation);
        return 0;
    }

    /// <summary>Collects the next segment, or returns null if none is due.</summary>
    private SegmentBuilder? Collect(AgentTables tables, ulong anchorsOnChain, long beforeMs)
    {
        // The next entry and the next anchor continue from the last ones, so those stay in their tables.
        var nonceLimit = Math.Min(anchorsOnChain, tables.Anchors.FindLast()?.Nonce ?? 0);
        var segment = new SegmentBuilder(runtime.ChainId, tables.Segments.FindEnd() + 1, NowMs);
        while (tables.Anchors.ListAfterEntry(segment.Info.LastSequence, AnchorsPerPage) is [_, ..] page && page.All(TryAdd))
        {
            // Each anchor of the page was added, so the next page follows.
        }

        // Waiting for more saves many small segments, but must not delay a quiet log's for long.
        var delayMs = Math.Min(TimeSpan.MillisecondsPerDay, (long)settings.ArchiveAfter.TotalMilliseconds / 4);
        return segment.IsFull || segment.FirstMs < beforeMs - delayMs ? segment : null;

        bool TryAdd(LogAnchor anchor) =>
            !segment.IsFull && anchor.Nonce < nonceLimit && segment.TryAdd(anchor, tables.Log, beforeMs);
    }

    private async Task<long> Delete(long beforeMs, CancellationToken cancellation)
    {
        long deleted = 0;
        while (await Store.ReadForCaller(tables => ReplayOldest(tables, beforeMs), cancellation) is { } baseline)
        {
            deleted += await Store.Write(tables => DeleteThrough(tables, baseline));
        }

        if (deleted == 0) return 0;
        await Store.Write(tables => tables.Turns.DeleteBefore(Math.Min(beforeMs, tables.NowMs - LeastTurnAgeMs)));
        for (string? after = ""; after is { } id; cancellation.ThrowIfCancellationRequested())
        {
            after = await Store.Write(tables => tables.Assignments.DeleteEnded(id, beforeMs));
        }

        await Store.TryPurge(cancellation);
        return deleted;
    }

    /// <summary>Computes the baseline after the oldest segment, or returns null if that is not due.</summary>
    private LogBaseline? ReplayOldest(AgentTables tables, long beforeMs)
    {
        var former = LogBaseline.Parser.ParseFrom(tables.Segments.ReadBaseline());
        if (tables.Segments.List(former.LastSequence, limit: 1) is not [var segment] || segment.LastMs >= beforeMs) return null;

        var approvals = new ApprovalAudit(runtime.ChainId, former.Approvals);
        var entries = tables.Segments.ReadEntries(segment);
        if (entries.Count == 0)
        {
            // A baseline without its starts and approvals would make every later audit fail.
            throw new InvalidDataException(
                $"the segment from entry {segment.FirstSequence} is damaged, and stays: see vivim audit, and restore a backup");
        }

        foreach (var entry in entries.Select(stored => stored.TryParse()).OfType<DecisionLogEntry>()) approvals.Visit(entry);
        var last = entries.Find(entry => entry.Sequence == segment.LastSequence);
        return new LogBaseline
        {
            FirstSequence = former.LastSequence + 1,
            LastSequence = segment.LastSequence,
            LastHash = ByteString.CopyFrom(last?.Hash.ToArray() ?? []),
            LastMs = Math.Max(former.LastMs, segment.LastMs),
            Approvals = approvals.ToBaseline(),
        };
    }

    private static long DeleteThrough(AgentTables tables, LogBaseline baseline)
    {
        if (tables.Segments.FindDeletedEnd() + 1 != baseline.FirstSequence) return 0;
        baseline.NextNonce = tables.Anchors.DeleteThrough(baseline.LastSequence);
        var hash = tables.Segments.DeleteThrough(baseline);
        DropArchivedRows(tables);
        tables.Decisions.DeleteThrough(baseline.LastSequence);
        tables.Log.Append(new()
        {
            Kind = DecisionLogKind.SegmentDeleted,
            Detail = $"entries {baseline.FirstSequence} to {baseline.LastSequence}; baseline {hash}",
        });
        return baseline.LastSequence - baseline.FirstSequence + 1;
    }
}
