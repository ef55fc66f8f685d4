using Vivim.Client;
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

    /// <summary>How often to look for restored entries, which may have to come back from another operator.</summary>
    private const int MaxPolls = 20;

    /// <summary>A sequence is a time in microseconds, and must stay a date.</summary>
    public static readonly ulong MaxSequence = (ulong)DateTimeOffset.MaxValue.ToUnixTimeMilliseconds() * 1_000;

    private static readonly TimeSpan PollPause = TimeSpan.FromMilliseconds(100);

    private readonly EntryReader entries = new(session);

    /// <summary>Reads up to the head, and heals a log that has gone back.</summary>
    /// <returns>False if the node has no such circle for this person.</returns>
    public async Task<bool> ReadAsync(LocalCircle circle, CancellationToken cancellation)
    {
        var state = circle.State;
        LogRewinder.BeginJournal(session, circle);
        var end = await ReadToHeadAsync(circle, cancellation);
        if (end is null or { HasGoneBack: true } && state.Cursor > 0)
        {
            await LogRewinder.NoteLossAsync(session, circle, cancellation);
            if (end is not null) end = await ReadToHeadAsync(circle, cancellation);
        }

        if (state.IsRewound) end = await HealAsync(circle, end, cancellation);
        if (!state.IsRewound && end is not { HasGoneBack: true }) Align(circle, end);
        return end is not null;
    }

    /// <summary>Opens each message between the person's invitation and their joining, or notes a gap.</summary>
    public async Task ReadBacklogAsync(LocalCircle circle, CancellationToken cancellation)
    {
        while (circle.State.Backlog is [var range, ..])
        {
            var request = new ReadEntriesRequest { After = range.After, SinceInvitation = true };
            var page = await ReadPageAsync(circle, request, cancellation) ?? new ReadEntriesResponse();
            foreach (var (logged, entry) in await DecodePageAsync(circle, page, cancellation))
            {
                if (logged.Sequence <= range.After || logged.Sequence >= range.Before) continue;
                await entries.ReadBacklogAsync(circle, entry, logged, cancellation);
            }

            if (page.HasGoneBack && range.After > 0) range.After = 0;
            else if (page.HasMore && page.Next > range.After && page.Next < range.Before) range.After = page.Next;
            else circle.State.Backlog.RemoveAt(0);
            session.Save(circle);
        }
    }

    /// <summary>Opens an archive's earlier entries again, after this device has learned a key, or to note their events.</summary>
    public async Task RereadAsync(LocalCircle circle, CancellationToken cancellation)
    {
        circle.State.HasLockedEntries = false;
        var after = 0UL;
        while (await ReadPageAsync(circle, new() { After = after }, cancellation) is { } page && page.Next > after)
        {
            after = page.Next;
            foreach (var (logged, entry) in await DecodePageAsync(circle, page, cancellation))
            {
                await entries.RereadAsync(circle, entry, logged, cancellation);
            }

            session.Store.Commit();
        }

        circle.State.HasCarriers = true;
        session.Save(circle);
    }

    /// <returns>The last page, or null if the node has no such circle for this person.</returns>
    private async Task<ReadEntriesResponse?> ReadToHeadAsync(LocalCircle circle, CancellationToken cancellation)
    {
        var state = circle.State;
        while (await ReadPageAsync(circle, new() { After = state.Cursor, Anchor = state.Anchor }, cancellation) is { } page)
        {
            var before = state.Cursor;
            foreach (var (logged, entry) in await DecodePageAsync(circle, page, cancellation))
            {
                if (logged.Sequence <= state.Cursor) session.Refuse(circle, "it is out of order");
                else await entries.ApplyAsync(circle, entry, logged, cancellation);
                state.Cursor = Math.Max(state.Cursor, logged.Sequence);
                if (entry.Body.ExpiresMs == 0) state.Anchor = logged.Sequence;
            }

            state.Cursor = Math.Max(state.Cursor, page.Next);
            if (state.Cursor > before) session.Save(circle);
            if (!page.HasMore || state.Cursor == before) return page;
        }

        return null;
    }

    /// <summary>Hands back what the log lacks, and ends the rewind once the node's copy has caught up with the home.</summary>
    private async Task<ReadEntriesResponse?> HealAsync(
        LocalCircle circle, ReadEntriesResponse? end, CancellationToken cancellation)
    {
        var state = circle.State;
        var polls = circle.HandedBack is null ? MaxPolls : 0;
        circle.HandedBack ??= await HandBack.RunAsync(session, circle, cancellation);
        if (circle.HandedBack is not { } answer) return end;
        for (var poll = 0; poll < polls && state.Cursor < answer.Head; poll++)
        {
            end = await ReadToHeadAsync(circle, cancellation);
            if (IsLevel()) break;
            await Task.Delay(PollPause, session.Options.Clock, cancellation);
        }

        // Another operator's circle may be about to be pushed here.
        var isAwaited = end is null && answer.Head == 0 && circle.Kind.IsNamed() && state.Roster.Terms.Home != session.Home;
        if (isAwaited || !IsLevel()) return end;
        state.IsRewound = false;
        session.Save(circle);
        return end;

        // Somebody who is not in the home's roster never reads up to its head.
        bool IsLevel() => state.Cursor >= answer.Head
            || (end is not { RosterHash.IsEmpty: false }
                && (answer.Refused > 0 || state.Roster.RoleOf(session.Self) == CircleRole.Unspecified));
    }

    /// <summary>Takes the roster and the epoch in which the log ends, since the home takes entries only on those.</summary>
    private void Align(LocalCircle circle, ReadEntriesResponse? end)
    {
        var isChanged = RosterFollower.Align(session, circle, end?.RosterHash);
        if (end is not null && end.Epoch != circle.State.Epoch)
        {
            circle.LoseGroup();
            circle.State.Epoch = end.Epoch;
            isChanged = true;
        }

        if (isChanged) session.Save(circle);
    }

    private async Task<ReadEntriesResponse?> ReadPageAsync(
        LocalCircle circle, ReadEntriesRequest request, CancellationToken cancellation)
    {
        request.Circle = circle.Id;
        request.WithHealing = true;
        request.WithReleases = true;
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
        List<(LoggedEntry Logged, CircleEntry Entry)> decoded = [];
        foreach (var logged in page.Entries)
        {
            try
            {
                var entry = CircleEntry.Verify(logged.Entry, session.ChainId);
                if (entry.Body.Circle != circle.Id) throw new MalformedException("it belongs to another circle");
                if (logged.Sequence > MaxSequence) throw new MalformedException("its sequence is no time");
                if (logged.OriginalSequence > logged.Sequence) throw new MalformedException("it is restored before its time");
                decoded.Add((logged, entry));
            }
            catch (MalformedException e)
            {
                session.Refuse(circle, e.Message);
            }
        }

        await session.Chain.LoadMissingAsync(decoded.Select(one => one.Entry.Body.Sender), cancellation);
        return decoded;
    }
}
