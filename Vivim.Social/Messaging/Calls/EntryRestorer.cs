using System.Diagnostics.Metrics;
using Google.Protobuf;
using Microsoft.Extensions.Logging;
using Vivim.Protocol.Circles;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;
using Vivim.Social.Messaging.Entities;
using Vivim.Social.Messaging.Operators;
using Vivim.Social.Messaging.Queries;
using Vivim.Social.Messaging.Tables;
using Vivim.Social.Messaging.V1;
using Vivim.Storage.Tables;

namespace Vivim.Social.Messaging.Calls;

/// <summary>
/// Verifies the entries that devices and other operators hand back to this home (docs/spec/healing.md). They cost no
/// quota, since each was charged when it first came, and is taken only once. Thread-safe.
/// </summary>
internal sealed class EntryRestorer(
    IChainState chain, EntityContext context, EntityRegions entities, EntryIntake intake, HomeKey home)
{
    private const int MaxAttempts = 5;

    public required TimeSpan Keep { get; init; }

    public required TimeSpan KeepHeaders { get; init; }

    public required Counter<long> HandedBack { get; init; }

    public required ILogger Log { get; init; }

    /// <exception cref="MalformedException">The request exceeds a page, or names no log.</exception>
    public static void Validate(RestoreEntriesRequest request)
    {
        if (!CircleFields.IsId(request.Circle)) throw new MalformedException("a circle's id has 64 hexadecimal digits");
        if (request.Entries.Count > CircleFields.PageEntries || request.CalculateSize() > CircleEntry.MaxBytes + (1 << 10))
        {
            throw new MalformedException($"hand back one page at a time, of at most {CircleFields.PageEntries} entries");
        }
    }

    /// <param name="endorser">The person who hands them back, or null if they come from another operator.</param>
    /// <param name="origin">Whose turn the reads of the chain take.</param>
    public async Task<RestoreEntriesResponse> Restore(
        RestoreEntriesRequest request, Did? endorser, string origin, CancellationToken cancellation)
    {
        var stamps = await home.GetStamps(cancellation);
        var stamped = request.Entries.Where(stamps.Verify).DistinctBy(CircleFields.FirstSequence)
            .Select(logged => Decode(logged, request.Circle))
            .OfType<Candidate>()
            .ToList();
        if (stamped.Count == 0) return new RestoreEntriesResponse { Refused = (uint)request.Entries.Count };
        intake.Disk?.RequireRoom(request.CalculateSize());
        stamped = await DropErasedPayloads(stamped, origin, cancellation);
        for (var attempt = 0; attempt < MaxAttempts; attempt++)
        {
            try
            {
                return await RestoreMissing(stamped, endorser, origin, cancellation);
            }
            catch (CallRefusedException e) when (e.Reason == ErrorReason.CircleConflict)
            {
                // Somebody else has been faster, perhaps with the same entries.
            }
        }

        throw ErrorReason.NotAnswered.Because("others are handing back this circle's entries: try again shortly");
    }

    /// <summary>Leaves out what the home deletes on purpose, which must not come back.</summary>
    private Candidate? Decode(LoggedEntry logged, string circle)
    {
        try
        {
            var entry = intake.Verify(logged.Entry);
            var isOutdated = !entry.ChangesRoster
                && logged.FirstSequence() < CircleCore.SequenceAt(context.NowMs - (long)KeepHeaders.TotalMilliseconds);
            return entry.Body.Circle == circle && entry.Body.Notice is null && !isOutdated
                ? new Candidate(entry, logged.FirstSequence())
                : null;
        }
        catch (MalformedException)
        {
            return null;
        }
    }

    /// <summary>An erased account's packets come back only as headers, which the group still needs.</summary>
    private async Task<List<Candidate>> DropErasedPayloads(List<Candidate> stamped, string origin, CancellationToken cancellation)
    {
        var (senders, _) = await chain.FindIdentities(origin, stamped.Select(one => one.Entry.Sender).Distinct(), cancellation);
        var erased = senders.Where(sender => sender.Deletion?.OpenUntilMs < context.NowMs).Select(sender => sender.Did).ToHashSet();
        return stamped.ConvertAll(one => one.Entry.Body.Packet is not null && erased.Contains(one.Entry.Sender)
            ? one with { Entry = intake.Verify(new SignedEntry(one.Entry.Message) { Payload = ByteString.Empty }) }
            : one);
    }

    private async Task<RestoreEntriesResponse> RestoreMissing(
        List<Candidate> stamped, Did? endorser, string origin, CancellationToken cancellation)
    {
        var circle = stamped[0].Entry.Body.Circle;
        var head = await context.Store.Read(sql => CircleTable.ReadPosition(sql, circle).Head, cancellation);
        var missing = await context.Store.Read(ListMissing, cancellation);
        if (missing.Count == 0) return new RestoreEntriesResponse { Head = head };

        var restoration = await CheckKeys(missing, origin, cancellation);
        restoration.Head = head;
        restoration.Endorser = endorser?.ToString() ?? "";
        var command = new CircleCommand { Circle = circle, Home = await home.GetName(cancellation), Restore = restoration };
        await intake.NoteBlocked(command, missing.Select(one => one.Entry), cancellation);
        var answer = await entities.Send(command, cancellation);
        var refused = (uint)missing.Count - answer.Restored;
        HandedBack.Add(answer.Restored, new KeyValuePair<string, object?>("result", "restored"));
        HandedBack.Add(refused, new KeyValuePair<string, object?>("result", "refused"));
        if (answer.Restored > 0)
        {
            Log.LogWarning(
                "The log of the circle {Circle} had gone back: {Restored} entries are restored, and {Refused} refused",
                circle,
                answer.Restored,
                refused);
        }

        return new RestoreEntriesResponse { Head = answer.Sequence, Restored = answer.Restored, Refused = refused };

        List<Candidate> ListMissing(Sql sql)
        {
            var floor = Retention.ReadFloor(sql, circle);
            return stamped.FindAll(one => one.Entry.Body.Create is null
                ? !IsPruned(one, floor) && !EntryTable.HasFirst(sql, circle, one.Sequence)
                : head == 0);
        }
    }

    /// <summary>Whether the log lacks an entry on purpose: it has expired, or it is old and was confirmed.</summary>
    private bool IsPruned(Candidate candidate, ulong floor)
    {
        var body = candidate.Entry.Body;
        var hasExpired = body.ExpiresMs > 0 && body.ExpiresMs <= context.NowMs;
        var isOld = candidate.Sequence < CircleCore.SequenceAt(context.NowMs - (long)Keep.TotalMilliseconds);
        return Retention.IsDispensable(body) && (hasExpired || (isOld && candidate.Sequence <= floor));
    }

    /// <summary>
    /// The chain may have gone back too. An entry of a key that it has never had would stop the log's readers.
    /// </summary>
    private async Task<Restoration> CheckKeys(List<Candidate> missing, string origin, CancellationToken cancellation)
    {
        var restoration = new Restoration();
        HashSet<Candidate> unproven = [];
        foreach (var ofKey in missing.GroupBy(one => (one.Entry.Sender, one.Entry.Key)))
        {
            if (await intake.HasCurrentKey(ofKey.First().Entry, origin, cancellation)) continue;
            if (await chain.HasHadKey(origin, ofKey.Key.Sender, ofKey.Key.Key, cancellation))
            {
                var changes = ofKey.Where(one => one.Entry.Body.Change is not null);
                restoration.ByFormerKeys.AddRange(changes.Select(one => one.Sequence));
            }
            else
            {
                unproven.UnionWith(ofKey.Where(one => one.Entry.ChangesRoster || one.Entry.Body.Height > chain.Height));
            }
        }

        restoration.Entries.AddRange(
            missing.Except(unproven).Select(one => new LoggedEntry { Sequence = one.Sequence, Entry = one.Entry.Message }));
        return restoration;
    }

    /// <param name="Sequence">The entry's first one.</param>
    private sealed record Candidate(CircleEntry Entry, ulong Sequence);
}
