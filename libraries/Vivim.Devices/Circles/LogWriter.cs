using System.Security.Cryptography;
using Vivim.Client;
using Vivim.Devices.Store;
using Vivim.Devices.V1;
using Vivim.Protocol.Circles;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;

namespace Vivim.Devices.Circles;

/// <summary>An entry before it is signed.</summary>
/// <param name="Effects">What this device does once the entry is in the log.</param>
internal sealed record EntryDraft(EntryBody Body, EntryPayload? Payload = null, PendingEntry? Effects = null);

/// <summary>
/// Appends entries. An entry is durable here before it leaves, and the same bytes are sent until the home has answered.
/// So a crash neither loses nor repeats one.
/// </summary>
internal sealed class LogWriter(DeviceSession session, LogReader reader)
{
    private const int MaxAttempts = 30;
    private const int MaxPauseMs = 400;

    /// <summary>How often to look for an acknowledged entry, which may have to come back from another operator.</summary>
    private const int MaxPolls = 100;

    private static readonly TimeSpan PollPause = TimeSpan.FromMilliseconds(50);

    /// <summary>Whether the node has certainly not stored the entry, and would refuse it again.</summary>
    public static bool IsFinal(VivimException failure) => !failure.IsTransient && failure.RetryAfter is null;

    /// <summary>Reads a circle that only needs its terms to exist, and creates it if the home lacks it.</summary>
    public async Task<LocalCircle> OpenAsync(CircleTerms terms, CancellationToken cancellation, Succession? succession = null)
    {
        var circle = session.GetCircle(CircleId.Derive(terms, session.Self));
        if (await SettleAsync(circle, cancellation)) return circle;
        try
        {
            var creation = new EntryBody { Create = terms, Succession = succession };
            await SignAsync(circle, [new EntryDraft(creation)], terms.Home, cancellation);
            await SubmitAsync(circle, cancellation);
        }
        catch (VivimException e) when (e.Reason == ErrorReason.CircleExists.Name)
        {
            await reader.ReadAsync(circle, cancellation);
        }

        return circle.State.Roster is null
            ? throw new VivimException("CIRCLE_HIDDEN", "the node does not show the new circle")
            : circle;
    }

    /// <summary>Builds an entry on the head of the log and appends it, again if another entry has come first.</summary>
    /// <param name="home">Needed only before this device has the circle's roster.</param>
    /// <returns>The entry's sequence.</returns>
    public async Task<ulong> AppendAsync(
        LocalCircle circle, Func<Task<EntryDraft>> build, CancellationToken cancellation, string? home = null)
    {
        for (var attempt = 1; ; attempt++)
        {
            await SettleAsync(circle, cancellation);
            RequireSettled(circle);
            var draft = await build();
            await SignAsync(circle, [draft], home ?? circle.State.Roster.Terms.Home, cancellation);
            try
            {
                return await SubmitAsync(circle, cancellation);
            }
            catch (VivimException e) when (IsWorthRebuilding(e) && attempt < MaxAttempts)
            {
                var pauseMs = RandomNumberGenerator.GetInt32(Math.Min(MaxPauseMs, 20 * attempt));
                await Task.Delay(TimeSpan.FromMilliseconds(pauseMs), session.Options.Clock, cancellation);
            }
        }
    }

    /// <summary>Appends an entry that has a condition, without reading the log first.</summary>
    /// <returns>False if the node has refused it. It is not pending then.</returns>
    public async Task<bool> TryAppendAtOnceAsync(LocalCircle circle, EntryDraft draft, CancellationToken cancellation)
    {
        await SignAsync(circle, [draft], session.Home, cancellation);
        ulong sequence;
        try
        {
            sequence = await SendOrDropAsync(circle, cancellation);
        }
        catch (VivimException e) when (IsFinal(e))
        {
            return false;
        }
        catch (VivimException e) when (e.WasNeverSent)
        {
            // So a message that is written without a connection can still be cancelled.
            PendingEntries.Drop(circle.State);
            session.Save(circle);
            throw;
        }

        await AwaitEchoAsync(circle, sequence, cancellation);
        return true;
    }

    /// <summary>Appends messages as one batch, to a circle that was just read.</summary>
    /// <returns>False if the home has taken none of them, as an older one does.</returns>
    public async Task<bool> TryAppendAsync(LocalCircle circle, IReadOnlyList<EntryDraft> drafts, CancellationToken cancellation)
    {
        await SignAsync(circle, drafts, circle.State.Roster.Terms.Home, cancellation);
        ulong last;
        try
        {
            last = await SendOrDropAsync(circle, cancellation);
        }
        catch (VivimException e) when (IsFinal(e))
        {
            return false;
        }

        await AwaitEchoAsync(circle, last, cancellation);
        return true;
    }

    /// <summary>Refuses to write while the log lacks what this device has written or read before.</summary>
    public static void RequireSettled(LocalCircle circle)
    {
        if (circle.State.Pending is not null)
        {
            throw new VivimException(
                ErrorReason.HomeUnreachable.Name, "the circle's operator has not yet delivered your last entry here");
        }

        if (circle.State.IsRewound)
        {
            throw new VivimException(
                ErrorReason.HomeUnreachable.Name, "the circle's operator has not yet delivered its whole log here");
        }
    }

    /// <summary>Reads the log, and learns the fate of an entry that an earlier operation has left open.</summary>
    /// <returns>False if the node has no such circle for this person.</returns>
    public async Task<bool> SettleAsync(LocalCircle circle, CancellationToken cancellation)
    {
        var exists = await reader.ReadAsync(circle, cancellation);
        if (circle.State is not { Pending: not null, Successor: "" }) return exists;
        if (IsBuiltAnew(circle))
        {
            PendingEntries.Drop(circle.State);
            session.Save(circle);
            return exists;
        }

        try
        {
            await SubmitAsync(circle, cancellation);
        }
        catch (VivimException e) when (circle.State.Pending is null)
        {
            // An event is still in the outbox, and will be encrypted anew.
            if (!IsWorthRebuilding(e)) session.Report.Warnings.Add($"an earlier entry has failed: {e.Message}");
        }

        return await reader.ReadAsync(circle, cancellation);
    }

    private static bool IsWorthRebuilding(VivimException failure) =>
        failure.Reason == ErrorReason.CircleConflict.Name || failure.Reason == ErrorReason.EntryReplayed.Name;

    /// <summary>
    /// A message in a notice may have been deleted meanwhile. What waits for the person's former operator now leaves
    /// through a circle at the new one.
    /// </summary>
    private bool IsBuiltAnew(LocalCircle circle) => circle.Kind switch
    {
        CircleKind.Notices => true,
        _ when PendingEntries.IsWithdrawal(circle.State.Pending) => true,
        CircleKind.Direct or CircleKind.Friends or CircleKind.Archive =>
            circle.State.Pending.Request is { Entry.Payload.IsEmpty: false } request && request.Home != session.Home,
        _ => false,
    };

    private async Task SignAsync(LocalCircle circle, IReadOnlyList<EntryDraft> drafts, string home, CancellationToken cancellation)
    {
        // Reading may have renewed the installation, and a leaf without a package would soon be removed.
        await session.Installation.PublishAsync(session.Service, session.Home, isForced: false, cancellation);
        circle.State.Pending = PendingEntries.Chain([.. drafts.Select(draft => Sign(circle, draft, home))]);
        session.Save(circle);
    }

    private PendingEntry Sign(LocalCircle circle, EntryDraft draft, string home)
    {
        var body = draft.Body;
        body.Circle = circle.Id;
        body.Sender = session.Self;
        body.Installation = session.Installation.Id;
        body.Counter = session.Installation.TakeCounter();
        body.Height = session.Chain[session.Self].Identity.Height;
        if (body.Create is null && body.RosterHash.IsEmpty) body.RosterHash = circle.State.Roster.Hash;
        var signed = CircleEntry.Sign(body, draft.Payload, session.Options.Key, session.ChainId);
        return new PendingEntry(draft.Effects ?? new PendingEntry())
        {
            Request = new AppendEntryRequest { Entry = signed, Home = home },
        };
    }

    private async Task<ulong> SubmitAsync(LocalCircle circle, CancellationToken cancellation)
    {
        var wasAcknowledged = circle.State.Pending.Sequence > 0;
        var sequence = wasAcknowledged ? circle.State.Pending.Sequence : await SendOrDropAsync(circle, cancellation);
        await AwaitEchoAsync(circle, wasAcknowledged ? await HandBackAsync(circle, cancellation) : sequence, cancellation);
        return sequence;
    }

    private async Task<ulong> SendOrDropAsync(LocalCircle circle, CancellationToken cancellation)
    {
        try
        {
            return await SendAsync(circle, cancellation);
        }
        catch (VivimException e) when (IsFinal(e))
        {
            // A home checks the quota before it sees that a batch is a repeat.
            if (circle.State.Pending.IsBatchAccepted && e.Reason == ErrorReason.MessageQuotaExceeded.Name) RequireSettled(circle);
            if (e.Reason == ErrorReason.EntryReplayed.Name) session.Installation.Renew();
            PendingEntries.Drop(circle.State);
            session.Save(circle);
            throw;
        }
    }

    /// <returns>The sequence of the pending entry, or of the last one of its batch.</returns>
    private async Task<ulong> SendAsync(LocalCircle circle, CancellationToken cancellation)
    {
        var pending = circle.State.Pending;
        if (pending.Following.Count > 0) return await SendBatchAsync(circle, [pending, .. pending.Following], cancellation);
        var answer = pending.Condition is null
            ? await session.Service.AppendEntryAsync(pending.Request, cancellation)
            : await AppendAndReadAsync(circle, pending, cancellation);
        pending.Stamp = answer.Stamp;
        PendingEntries.Acknowledge(session, circle, answer.Sequence);
        session.Save(circle);
        return answer.Sequence;
    }

    private async Task<AppendEntryResponse> AppendAndReadAsync(LocalCircle circle, PendingEntry pending, CancellationToken cancellation)
    {
        var request = new AppendAndReadRequest { Append = pending.Request, Keys = pending.Condition, Read = LogReader.AskForNext(circle) };
        var answer = await session.Service.AppendAndReadAsync(request, cancellation);
        circle.NextPage = answer.Page;
        return answer.Appended ?? new AppendEntryResponse();
    }

    private async Task<ulong> SendBatchAsync(LocalCircle circle, List<PendingEntry> batch, CancellationToken cancellation)
    {
        var request = new AppendEntriesRequest { Entries = { batch.Select(entry => entry.Request.Entry) }, Home = batch[0].Request.Home };
        var answer = await session.Service.AppendEntriesAsync(request, cancellation);
        foreach (var entry in batch) entry.IsBatchAccepted = true;
        session.Save(circle);
        return answer.Sequence;
    }

    /// <summary>Offers an acknowledged entry again, since the home may have lost it before this device has read it.</summary>
    /// <returns>The sequence by which the log must show it.</returns>
    private async Task<ulong> HandBackAsync(LocalCircle circle, CancellationToken cancellation)
    {
        var pending = circle.State.Pending;
        if (pending.Stamp.IsEmpty) return pending.Sequence;
        var entry = new LoggedEntry { Sequence = pending.Sequence, Entry = pending.Request.Entry, Stamp = pending.Stamp };
        var request = new RestoreEntriesRequest { Circle = circle.Id, Home = pending.Request.Home, Entries = { entry } };
        var answer = await session.Service.RestoreEntriesAsync(request, cancellation);
        return answer.Refused > 0 || circle.State.IsShutOut ? 0 : answer.Head;
    }

    private async Task AwaitEchoAsync(LocalCircle circle, ulong latest, CancellationToken cancellation)
    {
        var state = circle.State;
        var isLocal = state.Pending.Request.Home == session.Home;
        for (var poll = 0; poll < MaxPolls; poll++)
        {
            await reader.ReadAsync(circle, cancellation);
            if (state.Pending is null) return;
            if (isLocal || state.Cursor >= latest)
            {
                if (PendingEntries.HasExpired(session, state.Pending) && state.Pending.NextGroup.IsEmpty)
                {
                    PendingEntries.Drop(state);
                    session.Save(circle);
                    return;
                }

                const string Problem = "the circle's operator has acknowledged an entry that its log lacks";
                // The events of a batch are still in the outbox.
                if (state.Pending is { Sequence: > 0, Event: { } lost })
                {
                    session.Store.Stage(sql => DeliveryTable.Fail(sql, lost.Id, Problem));
                }

                // If it had a commit, the reader has noticed.
                PendingEntries.Drop(state);
                session.Save(circle);
                throw new VivimException("ENTRY_LOST", Problem);
            }

            await Task.Delay(PollPause, session.Options.Clock, cancellation);
        }
    }
}
