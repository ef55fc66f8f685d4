using Vivim.Client;
using Vivim.Devices.Events;
using Vivim.Devices.Store;
using Vivim.Devices.V1;
using Vivim.Protocol.Circles;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;

namespace Vivim.Devices.Circles;

/// <summary>Brings a device level with its person's mailbox. A circle that fails does not hold up the others.</summary>
internal sealed class Mailbox
{
    /// <summary>The name of the store's <see cref="MailboxState"/>.</summary>
    public const string RecordName = "mailbox";

    /// <summary>Bounds the listing of a node that never ends it.</summary>
    private const int MaxPages = 200;

    private readonly DeviceSession session;
    private readonly LogReader reader;
    private readonly GroupWriter groups;
    private readonly Withdrawer withdrawer;
    private bool lacksEndpoint;

    public Mailbox(DeviceSession session)
    {
        this.session = session;
        reader = new LogReader(session);
        Writer = new LogWriter(session, reader);
        groups = new GroupWriter(session, Writer);
        var audiences = new AudienceWriter(session, Writer);
        Outbox = new Outbox(session, Writer, groups, audiences);
        Archive = new Archive(session, reader, audiences);
        withdrawer = new Withdrawer(session, Writer, Archive);
    }

    public LogWriter Writer { get; }

    public Outbox Outbox { get; }

    public Archive Archive { get; }

    /// <summary>The conversations of which this operation could not read everything.</summary>
    public HashSet<string> Incomplete { get; } = [];

    /// <summary>Checks this device's key, and publishes its package. Only a move waits for a block.</summary>
    public async Task ConnectAsync(MailboxClaim claim, CancellationToken cancellation)
    {
        var mailbox = await ListPageAsync("", cancellation);
        if (!mailbox.HasHealing)
        {
            throw new VivimException(
                ErrorReason.MethodUnknown.Name, "the node runs 0.1: its operator must upgrade to 0.2.0 or later");
        }

        mailbox.Items.Clear();
        session.Operator = mailbox;
        var key = session.Options.Key.PublicKey;
        await session.Chain.LoadSelfAsync(session.Self, key, cancellation);
        var self = session.Chain[session.Self];
        if (!self.Keys.ContainsKey(key))
        {
            throw new VivimException(
                ErrorReason.SignerNotAuthorized.Name, $"this key may not use the messages of {session.Self}");
        }

        var named = MailboxEndpoint.Find(self.Identity.Endpoints);
        if (named is not null && named != mailbox.Home && claim != MailboxClaim.Move)
        {
            throw new VivimException(
                "MAILBOX_ELSEWHERE", "your mailbox is at another operator: call its node, or run: vivim messages move");
        }

        await session.Installation.ShowUseAsync(session.Service, session.Home, session.Opening, cancellation);
        if (claim == MailboxClaim.Move && named != mailbox.Home) await EndpointClaim.NameAsync(session, cancellation);
        lacksEndpoint = claim == MailboxClaim.IfMissing && mailbox.HasPeers && named is null;
    }

    /// <summary>In place of <see cref="ConnectAsync"/> and a flush, sends the only waiting event of a conversation in one call.</summary>
    /// <returns>False if the conversation needs more than that. The event still waits then.</returns>
    public async Task<bool> TrySendAtOnceAsync(SendingView view, EventRow sent, CancellationToken cancellation)
    {
        if (!Outbox.IsPlain(view.Circle, sent) || !session.Chain.TryRecall(view.Keys)) return false;
        session.Operator = view.Operator;
        await session.Installation.ShowUseAsync(session.Service, session.Home, session.Opening, cancellation);
        return Outbox.IsAllowed(sent.Event) && await groups.TryWriteAtOnceAsync(view, sent, cancellation);
    }

    /// <summary>Makes the person reachable from other operators, if that is wanted and missing.</summary>
    /// <returns>Whether they have just become so.</returns>
    public async Task<bool> ClaimAsync(CancellationToken cancellation)
    {
        if (!lacksEndpoint) return false;
        lacksEndpoint = false;
        return await EndpointClaim.TryNameAsync(session, cancellation);
    }

    /// <summary>Reads all logs, sends what waits, and updates the archive.</summary>
    public async Task SyncAsync(CancellationToken cancellation)
    {
        await ReadAllAsync(cancellation);
        if (await ClaimAsync(cancellation)) await ReadAllAsync(cancellation);
        if (await MergeAllAsync(cancellation)) await ReadAllAsync(cancellation);
        foreach (var conversation in Outbox.ListConversations()) await SendWaitingAsync(conversation, cancellation);
        await GroupUpkeep.RunAsync(session, groups, cancellation);
        await session.TryAsync("your archive cannot be read", () => Archive.FindCarriersAsync(cancellation));
        await CompleteAsync(cancellation);
    }

    /// <summary>Sends what waits for a conversation. Only a failure of the called node is thrown.</summary>
    public Task SendWaitingAsync(string conversation, CancellationToken cancellation) =>
        session.TryAsync("a message still waits in the outbox", () => Outbox.RetryAsync(conversation, cancellation));

    /// <summary>
    /// Shows changes of keys, updates the archive, and withdraws what is deleted. No failure of the node ends it, since
    /// the operation before it has taken effect.
    /// </summary>
    /// <param name="mayDefer">Whether a few events may wait for a later update of the archive.</param>
    public async Task CompleteAsync(CancellationToken cancellation, bool mayDefer = false)
    {
        await WarnAsync("a change of key cannot be shown", () => KeyChanges.AnnounceAsync(session, cancellation));
        if (!mayDefer || Archive.IsDue())
        {
            await WarnAsync("your archive is not up to date", () => Archive.UpdateAsync(cancellation));
        }

        await WarnAsync("deleted messages are not yet withdrawn", () => withdrawer.RunAsync(cancellation));
        session.Store.Commit();

        async Task WarnAsync(string failure, Func<Task> step)
        {
            try
            {
                await step();
            }
            catch (Exception e) when (Failures.IsOfCircle(e))
            {
                session.Report.Warnings.Add($"{failure}: {e.Message}");
            }
        }
    }

    /// <summary>Follows the circles that have moved, and signs what their rosters lack.</summary>
    /// <returns>Whether a roster has changed.</returns>
    private async Task<bool> MergeAllAsync(CancellationToken cancellation)
    {
        Successors.LinkAll(session);
        var isChanged = false;
        foreach (var circle in session.ListCircles().Where(circle => AbsentHomes.IsDue(session, circle)))
        {
            isChanged |= await RosterWriter.TryMergeAsync(session, Writer, circle, cancellation);
        }

        return isChanged;
    }

    /// <summary>Looks for the circles that the node no longer lists, as after a restore or a move.</summary>
    /// <returns>Whether it has one of them again.</returns>
    private async Task<bool> HealUnlistedAsync(List<MailboxItem> items, CancellationToken cancellation)
    {
        var unlisted = session.ListCircles().ExceptBy(items.Select(item => item.Circle), circle => circle.Id)
            .Where(circle => circle.State.Cursor > 0 || (circle.State.IsRewound && AbsentHomes.IsDue(session, circle)))
            .ToList();
        foreach (var circle in unlisted)
        {
            await session.TryAsync($"the circle {circle.Id[..12]} cannot be restored", () => HealAsync(circle));
        }

        return unlisted.Exists(circle => circle.State.Cursor > 0);

        async Task HealAsync(LocalCircle circle)
        {
            if (await reader.ReadAsync(circle, cancellation)) return;

            // Without its signed creation, the creator makes it again under its id, and the merge brings the members back.
            if (circle.State is { IsShutOut: true, IsLeaving: false, Successor: "", Roster: var roster }
                && roster.Creator == session.Self
                && roster.Terms.Home == session.Home)
            {
                await Writer.OpenAsync(roster.Terms, cancellation);
            }
        }
    }

    private async Task ReadAllAsync(CancellationToken cancellation)
    {
        var items = await ListAsync(cancellation);
        if (await HealUnlistedAsync(items, cancellation)) items = await ListAsync(cancellation);
        // The archive first, so that few gaps open. Notices last, since they name what the others hold.
        var isComplete = await ReadEachAsync(items.Where(item => item.Kind == CircleKind.Archive), cancellation);
        isComplete &= await ReadEachAsync(
            items.Where(item => item.Kind is not (CircleKind.Archive or CircleKind.Notices)), cancellation);
        if (session.Installation.HasNewKeys) await Archive.UnlockAsync(cancellation);
        await ReadEachAsync(items.Where(item => item.Kind == CircleKind.Notices), cancellation);
        var answered = items.Where(item => item is { Kind: CircleKind.Direct, Status: not MailboxStatus.Request });
        Statuses.Confirm(session, answered.Select(item => item.Other));
        session.Store.Stage(sql => JournalTable.Prune(sql, Journal.FindOldest(session.NowMs), session.NowMs));
        if (!isComplete) return;
        session.Installation.Prune();
        NoteSynchronisation();
    }

    private async Task<bool> ReadEachAsync(IEnumerable<MailboxItem> items, CancellationToken cancellation)
    {
        var isComplete = true;
        foreach (var item in items)
        {
            isComplete &= await session.TryAsync(
                $"the circle {item.Circle[..12]} cannot be read", () => ReadAsync(item, cancellation));
            var state = session.GetCircle(item.Circle).State;
            if (state.Cursor >= item.Head) continue;
            if (state.Roster is { } roster) Incomplete.Add(Conversation.Of(roster, session.Self));
            else if (item.Kind == CircleKind.Direct) Incomplete.Add(item.Other);
            else if (item.Kind == CircleKind.Friends) Incomplete.Add(Conversation.OfFriends(item.Other));
        }

        return isComplete;
    }

    /// <summary>After a very long absence, not even a placeholder can tell of a message.</summary>
    private void NoteSynchronisation()
    {
        var state = session.Store.ReadRecord(RecordName, MailboxState.Parser);
        var awayMs = session.NowMs - state.SyncedMs;
        if (awayMs < TimeSpan.MillisecondsPerDay) return;
        var keepHeadersMs = session.Operator!.KeepHeadersMs;
        if (state.SyncedMs > 0 && keepHeadersMs > 0 && awayMs > keepHeadersMs)
        {
            session.Report.Warnings.Add(
                $"this device was away for {awayMs / TimeSpan.MillisecondsPerDay} days; messages that are older than "
                + $"{keepHeadersMs / TimeSpan.MillisecondsPerDay} days may be missing without a trace");
        }

        state.SyncedMs = session.NowMs;
        session.Store.StageRecord(RecordName, state);
        session.Store.Commit();
    }

    private Task<GetMailboxResponse> ListPageAsync(string token, CancellationToken cancellation) =>
        session.Service.ListMailboxAsync(
            new GetMailboxRequest { PageToken = token, WithNotices = true, WithHealing = true }, cancellation);

    private async Task<List<MailboxItem>> ListAsync(CancellationToken cancellation)
    {
        List<MailboxItem> items = [];
        var token = "";
        for (var pages = 0; pages == 0 || (token.Length > 0 && pages < MaxPages); pages++)
        {
            var page = await ListPageAsync(token, cancellation);
            items.AddRange(page.Items.Where(item => CircleFields.IsId(item.Circle)));
            token = page.NextPageToken;
        }

        return items;
    }

    private bool NeedsHealing(LocalCircle circle, MailboxItem item)
    {
        var state = circle.State;
        if (item.Head < state.Cursor || !state.HasJournalSince) return true;
        if (state.IsRewound) return AbsentHomes.IsDue(session, circle);

        // A replica can follow its home to another roster without a new entry.
        var isInRoster = !state.IsShutOut && state.Roster?.RoleOf(session.Self) >= CircleRole.Invited;
        return item.HasRosterHash && (isInRoster ? item.RosterHash != state.Roster!.Hash : !item.RosterHash.IsEmpty);
    }

    private async Task ReadAsync(MailboxItem item, CancellationToken cancellation)
    {
        var circle = session.GetCircle(item.Circle);
        var state = circle.State;
        await Statuses.FollowAsync(session, circle, item, cancellation);

        // A home that has lost the person's joining shows a blocked person's invitation again.
        var hasJoined = circle.Kind.IsNamed() && state.Roster.RoleOf(session.Self) >= CircleRole.Member;
        if ((item.Status == MailboxStatus.Hidden && !hasJoined) || session.NowMs < state.RetryAtMs) return;
        try
        {
            var isBehind = item.Head > state.Cursor || NeedsHealing(circle, item);
            if (state is { Pending: not null, IsLeaving: false, Successor: "" }) await Writer.SettleAsync(circle, cancellation);
            else if (isBehind) await reader.ReadAsync(circle, cancellation);
        }
        catch (VivimException e) when (e.Reason == LogReader.RosterUnproven)
        {
            // Another operator can plant such circles, and each attempt searches the chain.
            state.RetryAtMs = session.NowMs + TimeSpan.MillisecondsPerDay;
            session.Save(circle);
            throw;
        }
        catch (VivimException e) when (e.Reason == ErrorReason.HomeUnreachable.Name)
        {
            // The log is read. A renewal of the group needs no warning, nor the joining of somebody who cannot leave to end it.
            var isRenewal = state.Pending is { Event: null, NextGroup.IsEmpty: false };
            var isOutside = circle.Kind.IsNamed() && state.Roster.RoleOf(session.Self) == CircleRole.Unspecified;
            if (!state.IsRewound) await reader.ReadBacklogAsync(circle, cancellation);
            if (isRenewal || isOutside) return;
            throw;
        }

        if (!state.IsRewound) await reader.ReadBacklogAsync(circle, cancellation);
    }
}
