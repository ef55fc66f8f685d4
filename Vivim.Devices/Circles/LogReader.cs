using Vivim.Client;
using Vivim.Devices.Events;
using Vivim.Devices.Keys;
using Vivim.Devices.Store;
using Vivim.Mls;
using Vivim.Protocol;
using Vivim.Protocol.Circles;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;

namespace Vivim.Devices.Circles;

/// <summary>
/// Follows a circle's log, and trusts no entry because a node has sent it. Each page is applied atomically.
/// </summary>
internal sealed class LogReader(DeviceSession session)
{
    /// <summary>The reason when the key that has changed a roster cannot be proven.</summary>
    public const string RosterUnproven = "ROSTER_UNPROVEN";

    /// <summary>Twice what a node remembers. MLS and the ids of events still stop the replay of a forgotten one.</summary>
    private const int MaxCounters = 4_000;

    /// <summary>A sequence is a time in microseconds, and must stay a date.</summary>
    public static readonly ulong MaxSequence = (ulong)DateTimeOffset.MaxValue.ToUnixTimeMilliseconds() * 1_000;

    private readonly PayloadReader payloads = new(session);

    /// <summary>Reads up to the head.</summary>
    /// <returns>False if the node has no such circle for this person.</returns>
    public async Task<bool> ReadAsync(LocalCircle circle, CancellationToken cancellation)
    {
        var state = circle.State;
        while (await ReadPageAsync(circle, state.Cursor, cancellation) is { } page)
        {
            var before = state.Cursor;
            foreach (var (sequence, entry) in await DecodePageAsync(circle, page, cancellation))
            {
                if (sequence <= state.Cursor) Refuse(circle, "it is out of order");
                else await ApplyAsync(circle, entry, sequence, cancellation);
                state.Cursor = Math.Max(state.Cursor, sequence);
            }

            state.Cursor = Math.Max(state.Cursor, page.Next);
            var isAtHead = !page.HasMore || state.Cursor == before;
            var hasMissedCommit = isAtHead && page.Epoch != state.Epoch;
            if (hasMissedCommit)
            {
                circle.LoseGroup();
                state.Epoch = page.Epoch;
            }

            if (state.Cursor > before || hasMissedCommit) session.Save(circle);
            if (isAtHead) return true;
        }

        return false;
    }

    /// <summary>Opens an archive's earlier entries again, after this device has learned a key.</summary>
    public async Task RereadAsync(LocalCircle circle, CancellationToken cancellation)
    {
        circle.State.HasLockedEntries = false;
        var after = 0UL;
        while (await ReadPageAsync(circle, after, cancellation) is { } page && page.Next > after)
        {
            after = page.Next;
            foreach (var (sequence, entry) in await DecodePageAsync(circle, page, cancellation))
            {
                if (entry.Body.Sender == session.Self
                    && await session.Chain.VerifyAsync(entry, cancellation) is { } standing)
                {
                    ReadPayload(circle, entry, sequence, standing);
                }
            }

            session.Store.Commit();
        }

        session.Save(circle);
    }

    private async Task<ReadEntriesResponse?> ReadPageAsync(LocalCircle circle, ulong after, CancellationToken cancellation)
    {
        try
        {
            return await session.Service.ReadEntriesAsync(
                new ReadEntriesRequest { Circle = circle.Id, After = after }, cancellation);
        }
        catch (VivimException e) when (e.Reason == ErrorReason.CircleUnknown.Name)
        {
            return null;
        }
    }

    private async Task<List<(ulong Sequence, CircleEntry Entry)>> DecodePageAsync(
        LocalCircle circle, ReadEntriesResponse page, CancellationToken cancellation)
    {
        List<(ulong Sequence, CircleEntry Entry)> entries = [];
        foreach (var logged in page.Entries)
        {
            try
            {
                var entry = CircleEntry.Verify(logged.Entry, session.ChainId);
                if (entry.Body.Circle != circle.Id) throw new MalformedException("it belongs to another circle");
                if (logged.Sequence > MaxSequence) throw new MalformedException("its sequence is no time");
                entries.Add((logged.Sequence, entry));
            }
            catch (MalformedException e)
            {
                Refuse(circle, e.Message);
            }
        }

        await session.Chain.LoadMissingAsync(entries.Select(one => one.Entry.Body.Sender), cancellation);
        return entries;
    }

    private async Task ApplyAsync(LocalCircle circle, CircleEntry entry, ulong sequence, CancellationToken cancellation)
    {
        var state = circle.State;
        if (state.Counters.TryGetValue(entry.Source, out var last) && entry.Body.Counter <= last)
        {
            Refuse(circle, "it is replayed, or out of order");
            return;
        }

        if (await session.Chain.VerifyAsync(entry, cancellation) is not { } standing)
        {
            var problem = $"{entry.Body.Key} is no key of {entry.Sender}";
            // Nothing that follows could be checked, and another node may have the proof.
            if (entry.ChangesRoster)
            {
                throw new VivimException(RosterUnproven, $"its members cannot be verified: {problem}");
            }

            Refuse(circle, problem);
            return;
        }

        if (!TryApplyRoster(circle, entry, sequence, standing)) return;
        if (state.Counters.Count >= MaxCounters) state.Counters.Remove(state.Counters.Keys.First());
        state.Counters[entry.Source] = entry.Body.Counter;
        if (state.Pending?.Request.Entry.Body == entry.Message.Body)
        {
            PendingEntries.Complete(session, circle, sequence);
        }
        else
        {
            if (IsOfThisInstallation(entry)) session.Installation.Renew();
            if (entry.Body.Packet is { } packet) GroupFollower.Follow(session, circle, entry, packet);
            ReadPayload(circle, entry, sequence, standing);
        }

        if (entry.BeginsEpoch) state.Epoch = sequence;
    }

    /// <summary>If this store has not written such an entry, it is a copy, or was restored from a backup.</summary>
    private bool IsOfThisInstallation(CircleEntry entry) =>
        entry.Key == session.Options.Key.PublicKey && entry.Body.Installation == session.Installation.Id;

    private bool TryApplyRoster(LocalCircle circle, CircleEntry entry, ulong sequence, KeyStanding standing)
    {
        var state = circle.State;
        try
        {
            // A home that has lost a direct circle takes its creation again.
            var next = RosterCore.Apply(entry.Body.Create is null ? state.Roster : null, entry);
            if (entry.Body.Create is not null && state.Roster is not null) return true;
            if (next.Terms.Kind == CircleKind.Archive && next.Creator != session.Self)
            {
                throw ErrorReason.CircleForbidden.Because("it is another person's archive");
            }

            state.Roster = next;
        }
        catch (CallRefusedException e)
        {
            Refuse(circle, e.Message);
            return false;
        }

        if (!entry.ChangesRoster || !circle.Kind.IsNamed()) return true;
        var record = new ReceivedEvent
        {
            // No event begins with a zero byte, so no member can take this id first.
            Id = Hash256.Of([0, .. entry.Id.Bytes]).ToString(),
            Event = SystemMessages.Describe(entry, sequence, standing.IsAgent),
            Conversation = Conversation.OfCircle(circle.Id),
            Sequence = sequence,
            IsByFormerKey = standing.IsFormer,
        };
        session.Add(record, EventStage.Archived);
        if (state.Roster.RoleOf(session.Self) >= CircleRole.Member) return true;
        circle.Group = null;
        state.NeedsRestart = false;
        return true;
    }

    private void ReadPayload(LocalCircle circle, CircleEntry entry, ulong sequence, KeyStanding standing)
    {
        try
        {
            if (!entry.Message.Payload.IsEmpty) payloads.Read(circle, entry, sequence, standing);
        }
        catch (Exception e) when (e is MalformedException or MlsException)
        {
            Refuse(circle, $"{e.Message} (sent by {entry.Sender})");
        }
    }

    private void Refuse(LocalCircle circle, string problem) =>
        session.Report.Warnings.Add($"an entry of the circle {circle.Id[..12]} is refused: {problem}");
}
