using Vivim.Client;
using Vivim.Devices.Events;
using Vivim.Devices.Keys;
using Vivim.Devices.Store;
using Vivim.Devices.V1;
using Vivim.Mls;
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
        while (await ReadPageAsync(circle, new() { After = state.Cursor }, cancellation) is { } page)
        {
            var before = state.Cursor;
            foreach (var (logged, entry) in await DecodePageAsync(circle, page, cancellation))
            {
                if (logged.Sequence <= state.Cursor) Refuse(circle, "it is out of order");
                else await ApplyAsync(circle, entry, logged, cancellation);
                state.Cursor = Math.Max(state.Cursor, logged.Sequence);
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

    /// <summary>Notes a gap for each message between the person's invitation and their joining.</summary>
    public async Task ReadBacklogAsync(LocalCircle circle, CancellationToken cancellation)
    {
        while (circle.State.Backlog is [var range, ..])
        {
            var request = new ReadEntriesRequest { After = range.After, SinceInvitation = true };
            var page = await ReadPageAsync(circle, request, cancellation) ?? new ReadEntriesResponse();
            foreach (var (logged, entry) in await DecodePageAsync(circle, page, cancellation))
            {
                if (logged.Sequence > range.After && logged.Sequence < range.Before
                    && entry.Body.Packet is not null
                    && (logged.IsPruned || !entry.Message.Payload.IsEmpty)
                    && await session.Chain.VerifyAsync(entry, cancellation) is { } standing)
                {
                    session.NoteUnreadable(circle, entry, logged.Sequence, standing);
                }
            }

            if (page.HasMore && page.Next > range.After && page.Next < range.Before) range.After = page.Next;
            else circle.State.Backlog.RemoveAt(0);
            session.Save(circle);
        }
    }

    /// <summary>Opens an archive's earlier entries again, after this device has learned a key.</summary>
    public async Task RereadAsync(LocalCircle circle, CancellationToken cancellation)
    {
        circle.State.HasLockedEntries = false;
        var after = 0UL;
        while (await ReadPageAsync(circle, new() { After = after }, cancellation) is { } page && page.Next > after)
        {
            after = page.Next;
            foreach (var (logged, entry) in await DecodePageAsync(circle, page, cancellation))
            {
                if (entry.Body.Sender == session.Self
                    && await session.Chain.VerifyAsync(entry, cancellation) is { } standing)
                {
                    ReadPayload(circle, entry, logged, standing);
                }
            }

            session.Store.Commit();
        }

        session.Save(circle);
    }

    private async Task<ReadEntriesResponse?> ReadPageAsync(
        LocalCircle circle, ReadEntriesRequest request, CancellationToken cancellation)
    {
        request.Circle = circle.Id;
        try
        {
            return await session.Service.ReadEntriesAsync(request, cancellation);
        }
        catch (VivimException e) when (e.Reason == ErrorReason.CircleUnknown.Name)
        {
            return null;
        }
    }

    private async Task<List<(LoggedEntry Logged, CircleEntry Entry)>> DecodePageAsync(
        LocalCircle circle, ReadEntriesResponse page, CancellationToken cancellation)
    {
        List<(LoggedEntry Logged, CircleEntry Entry)> entries = [];
        foreach (var logged in page.Entries)
        {
            try
            {
                var entry = CircleEntry.Verify(logged.Entry, session.ChainId);
                if (entry.Body.Circle != circle.Id) throw new MalformedException("it belongs to another circle");
                if (logged.Sequence > MaxSequence) throw new MalformedException("its sequence is no time");
                entries.Add((logged, entry));
            }
            catch (MalformedException e)
            {
                Refuse(circle, e.Message);
            }
        }

        await session.Chain.LoadMissingAsync(entries.Select(one => one.Entry.Body.Sender), cancellation);
        return entries;
    }

    private async Task ApplyAsync(LocalCircle circle, CircleEntry entry, LoggedEntry logged, CancellationToken cancellation)
    {
        var state = circle.State;
        var sequence = logged.Sequence;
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
            GroupFollower.Follow(session, circle, entry, sequence);
            if (!standing.IsAgent) payloads.NoteHolders(circle, entry);
            ReadPayload(circle, entry, logged, standing);
        }

        if (entry.BeginsEpoch) state.Epoch = sequence;
    }

    /// <summary>If this store has not written such an entry, it is a copy, or was restored from a backup.</summary>
    private bool IsOfThisInstallation(CircleEntry entry) =>
        entry.Key == session.Options.Key.PublicKey
        && entry.Body.Installation == session.Installation.Id
        // A notice that this store has given up may still arrive.
        && (entry.Body.Notice is null || entry.Body.Counter > session.Installation.Counter);

    private bool TryApplyRoster(LocalCircle circle, CircleEntry entry, ulong sequence, KeyStanding standing)
    {
        var state = circle.State;
        var wasInvited = entry.ChangesRoster && state.Roster?.RoleOf(session.Self) == CircleRole.Invited;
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
            Id = SystemMessages.DeriveId(entry.Id.Bytes),
            Event = SystemMessages.Describe(entry, sequence, standing.IsAgent),
            Conversation = Conversation.OfCircle(circle.Id),
            Sequence = sequence,
            IsByFormerKey = standing.IsFormer,
        };
        session.Add(record, EventStage.Archived);
        var role = state.Roster.RoleOf(session.Self);
        FollowInvitation(state, wasInvited, role, sequence);
        if (role >= CircleRole.Member) return true;
        circle.Group = null;
        state.NeedsRestart = false;
        return true;
    }

    private static void FollowInvitation(CircleState state, bool wasInvited, CircleRole role, ulong sequence)
    {
        if (role == CircleRole.Invited)
        {
            if (!wasInvited) state.Invited = sequence;
            return;
        }

        if (role >= CircleRole.Member && wasInvited)
        {
            // An older program has stored no sequence. The node then decides where the stretch begins.
            state.Backlog.Add(new SequenceRange { After = state.Invited, Before = sequence });
        }

        state.Invited = 0;
    }

    private void ReadPayload(LocalCircle circle, CircleEntry entry, LoggedEntry logged, KeyStanding standing)
    {
        var isMissing = logged.IsPruned && entry.LacksPayload;
        try
        {
            if (circle.Kind == CircleKind.Friends) GrantedKeys.Follow(circle.State, entry);
            if (!entry.Message.Payload.IsEmpty) payloads.Read(circle, entry, logged.Sequence, standing);
        }
        catch (Exception e) when (e is MalformedException or MlsException)
        {
            Refuse(circle, $"{e.Message} (sent by {entry.Sender})");
            // The event may be good, and only this device's group out of step.
            isMissing = e is MlsException;
        }

        if (isMissing && entry.Body.Packet is not null && circle.Kind != CircleKind.Archive)
        {
            session.NoteUnreadable(circle, entry, logged.Sequence, standing);
        }
    }

    private void Refuse(LocalCircle circle, string problem) =>
        session.Report.Warnings.Add($"an entry of the circle {circle.Id[..12]} is refused: {problem}");
}
