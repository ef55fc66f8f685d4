using Microsoft.Extensions.Logging;
using Vivim.Client;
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

    /// <summary>A sequence is a time in microseconds, and must stay a date.</summary>
    public static readonly ulong MaxSequence = (ulong)DateTimeOffset.MaxValue.ToUnixTimeMilliseconds() * 1_000;

    private static readonly TimeSpan PollPause = TimeSpan.FromMilliseconds(100);

    private readonly EntryReader entries = new(session);

    /// <summary>Returns the request for the page after a circle's cursor.</summary>
    public static ReadEntriesRequest AskForNext(LocalCircle circle) =>
        Complete(circle, new() { After = circle.State.Cursor, Anchor = circle.State.Anchor });

    /// <summary>Reads up to the head, and heals a log that has gone back.</summary>
    /// <returns>False if the node has no such circle for this person.</returns>
    public async Task<bool> ReadAsync(LocalCircle circle, CancellationToken cancellation)
    {
        LogRewinder.BeginJournal(session, circle);
        ReadEntriesResponse? end = null;
        var commands = new Queue<HealingCommand>();
        Take(HealingCore.Start(circle.Healing, circle.State.IsRewound));
        while (commands.TryDequeue(out var command))
        {
            switch (command)
            {
                case HealingCommand.Read:
                    end = await ReadToHeadAsync(circle, cancellation);
                    Take(HealingCore.OnRead(circle.Healing, Describe(circle, end)));
                    break;
                case HealingCommand.Rewind:
                    await LogRewinder.NoteLossAsync(session, circle, cancellation);
                    break;
                case HealingCommand.HandBack:
                    Take(await HandBack.RunAsync(session, circle, cancellation) is { } answer
                        ? HealingCore.OnAnswer(circle.Healing, Describe(circle, end), answer.Head, answer.Refused > 0)
                        : HealingCore.OnAbsence());
                    break;
                case HealingCommand.Pause:
                    await Task.Delay(PollPause, session.Options.Clock, cancellation);
                    break;
                case HealingCommand.Resume:
                    circle.State.IsRewound = false;
                    session.Save(circle);
                    break;
                case HealingCommand.Align:
                    Align(circle, end);
                    break;
            }
        }

        Invariant.Holds(
            circle.State.IsRewound == (circle.Healing.Phase != HealingPhase.Following),
            "the store calls a log rewound until it is healed");
        return end is not null;

        void Take(HealingStep step)
        {
            if (step.State.Phase != circle.Healing.Phase)
            {
                session.Options.Logger.LogDebug("The log of the circle {Circle} is now {Phase}", circle.Id, step.State.Phase);
            }

            circle.Healing = step.State;
            foreach (var next in step.Commands) commands.Enqueue(next);
        }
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

    private static ReadEntriesRequest Complete(LocalCircle circle, ReadEntriesRequest request) =>
        new(request) { Circle = circle.Id, WithHealing = true, WithReleases = true, WithBlockedVotes = true };

    /// <returns>The last page, or null if the node has no such circle for this person.</returns>
    private async Task<ReadEntriesResponse?> ReadToHeadAsync(LocalCircle circle, CancellationToken cancellation)
    {
        var state = circle.State;
        while ((circle.NextPage ?? await ReadPageAsync(circle, AskForNext(circle), cancellation)) is { } page)
        {
            circle.NextPage = null;
            var before = state.Cursor;
            foreach (var (logged, entry) in await DecodePageAsync(circle, page, cancellation))
            {
                if (logged.Sequence <= state.Cursor) session.Refuse(circle, logged.Sequence, "it is out of order");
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

    private LogView Describe(LocalCircle circle, ReadEntriesResponse? end) => new(
        end switch
        {
            null => LogEnd.Missing,
            { HasGoneBack: true } => LogEnd.GoneBack,
            _ => LogEnd.Head,
        },
        circle.State.Cursor,
        ShowsRoster: end is { RosterHash.IsEmpty: false },
        IsInRoster: circle.State.Roster?.RoleOf(session.Self) > CircleRole.Unspecified,
        IsForeign: circle.Kind.IsNamed() && circle.State.Roster?.Terms.Home != session.Home);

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
        try
        {
            return await session.Service.ReadEntriesAsync(Complete(circle, request), cancellation);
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
                session.Refuse(circle, logged.Sequence, e.Message);
            }
        }

        await session.Chain.LoadMissingAsync(decoded.Select(one => one.Entry.Body.Sender), cancellation);
        return decoded;
    }
}
