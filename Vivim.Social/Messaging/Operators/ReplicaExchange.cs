using Google.Protobuf;
using Vivim.Actors.Stores;
using Vivim.Protocol.Circles;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;
using Vivim.Social.Messaging.Tables;
using Vivim.Social.Messaging.V1;
using Vivim.Storage.Tables;

namespace Vivim.Social.Messaging.Operators;

/// <summary>Verifies and appends what another operator hands back.</summary>
internal delegate Task<RestoreEntriesResponse> RestoreEntries(
    RestoreEntriesRequest request, string origin, CancellationToken cancellation);

/// <summary>A replica has entries that its home had lost.</summary>
/// <param name="Fork">The roster from which its first refused change goes on, or null.</param>
internal sealed record Divergence(ByteString? Fork);

/// <summary>
/// Compares a home's logs with another operator's replicas, and fetches what the home has lost (docs/spec/healing.md).
/// It holds both sides of the exchange. Thread-safe.
/// </summary>
internal sealed class ReplicaExchange(TableStore store, OperatorLinks links, RestoreEntries restore)
{
    /// <summary>Bounds a listing of heads and the fetching of one log, whatever the operator claims.</summary>
    private const int MaxPages = 500;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(15);

    /// <summary>Tells a home the heads of this operator's replicas, unless it knows them.</summary>
    public Task<HeadList> Answer(string home, Compare request, CancellationToken cancellation) => store.Read(
        sql => !request.Digest.IsEmpty && request.Digest == HeadTable.Digest(HeadTable.ListHeld(sql, home))
            ? new HeadList { IsEqual = true }
            : new HeadList { Heads = { HeadTable.ListHeld(sql, home, CircleFields.IsId(request.After) ? request.After : "") } },
        cancellation);

    /// <summary>Gives a home a page of one of its own logs.</summary>
    public async Task<LogSlice> Answer(string home, Pull request, CancellationToken cancellation)
    {
        var circle = request.Circle;
        var end = CircleFields.IsId(circle) ? await store.Read(sql => CircleTable.FindEnd(sql, circle), cancellation) : null;
        if (end?.Roster.Terms.Home != home) throw ErrorReason.CircleUnknown.Because();
        var page = await store.Read(sql => EntryTable.Read(sql, circle, request.After, end.Head, since: 0), cancellation);
        return new LogSlice
        {
            After = request.After,
            Through = page.Through,
            Entries = { page.Rows.Select(row => row.ToLogged()) },
        };
    }

    /// <summary>Visits each of an operator's heads that is not the recorded one. A missing replica has the head 0.</summary>
    public async Task Compare(string @operator, Func<Head, Task> visit, CancellationToken cancellation)
    {
        var recorded = await store.Read(sql => HeadTable.ListRecorded(sql, @operator), cancellation);
        var unlisted = recorded.ToDictionary(head => head.Circle, head => head.Sequence);
        var request = new Compare { Proof = await links.ProveSelf(cancellation), Digest = HeadTable.Digest(recorded) };
        for (var pages = 0; pages < MaxPages; pages++)
        {
            var answer = await Ask(@operator, new PeerRequest { Compare = request }, cancellation);
            if (answer.Heads is not { IsEqual: false, Heads: var heads }) return;
            foreach (var head in heads.Where(head => CircleFields.IsId(head.Circle) && head.Sequence <= long.MaxValue))
            {
                if (!unlisted.Remove(head.Circle, out var sequence) || sequence != head.Sequence) await visit(head);
            }

            if (heads.Count < HeadTable.PageSize) break;
            request = new Compare(request) { Digest = ByteString.Empty, After = heads[^1].Circle };
        }

        foreach (var circle in unlisted.Keys) await visit(new Head { Circle = circle });
    }

    /// <summary>Restores what an operator has beyond this home's log.</summary>
    /// <returns>Null if the log has the operator's head.</returns>
    public async Task<Divergence?> Pull(string @operator, Head head, CancellationToken cancellation)
    {
        var after = await store.Read(sql => EntryTable.FindLast(sql, head.Circle, head.Sequence), cancellation);
        if (after == head.Sequence) return null;
        ByteString? fork = null;
        var proof = await links.ProveSelf(cancellation);
        for (var pages = 0; pages < MaxPages && after < head.Sequence; pages++)
        {
            var pull = new Pull { Proof = proof, Circle = head.Circle, After = after };
            var answer = await Ask(@operator, new PeerRequest { Pull = pull }, cancellation);
            if (answer.Slice is not { Entries.Count: <= CircleFields.PageEntries } slice || slice.Through <= after) break;
            var request = new RestoreEntriesRequest { Circle = head.Circle, Entries = { slice.Entries } };
            var outcome = await restore(request, @operator, cancellation);
            if (outcome.Head == 0) break;
            if (outcome.Refused > 0) fork ??= await store.Read(sql => FindFork(sql, request), cancellation);
            after = slice.Through;
        }

        return new Divergence(fork);
    }

    private static ByteString? FindFork(Sql sql, RestoreEntriesRequest offered)
    {
        var tree = EntryTable.ReadRosters(sql, offered.Circle);
        try
        {
            return offered.Entries.Select(logged => CircleEntry.Decode(logged.Entry)).FirstOrDefault(tree.Add)?.Body.RosterHash;
        }
        catch (MalformedException)
        {
            return null;
        }
    }

    /// <summary>Returns a lasting refusal too.</summary>
    private async Task<PeerAnswer> Ask(string @operator, PeerRequest request, CancellationToken cancellation)
    {
        var answer = await links.AskDirectly(@operator, request, Timeout, cancellation);
        return answer is null || ErrorReason.All.GetValueOrDefault(answer.Refusal?.Reason ?? "") is { IsTemporary: true }
            ? throw ErrorReason.HomeUnreachable.Because()
            : answer;
    }
}
