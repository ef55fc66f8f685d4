using System.Runtime.CompilerServices;
using Google.Protobuf;
using Vivim.Client;
using Vivim.Devices;
using Vivim.Devices.Circles;
using Vivim.Devices.Events;
using Vivim.Devices.Keys;
using Vivim.Devices.Notices;
using Vivim.Devices.Store;
using Vivim.Devices.Transfer;
using Vivim.Protocol.Circles;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;

namespace Vivim.Devices;

/// <summary>The outcome of sending.</summary>
/// <param name="Id">The id of the message, or of the change.</param>
/// <param name="IsDelivered">
/// Whether the circle's operator has it, which says nothing of its readers. If not, it waits in the outbox, from where the
/// next synchronisation sends it.
/// </param>
internal sealed record Sent(string Id, bool IsDelivered, SyncReport Report)
{
    /// <summary>How far it has come so far. <see cref="SocialMessage.Delivery"/> tells later.</summary>
    public DeliveryState State { get; init; } = IsDelivered ? DeliveryState.Sent : DeliveryState.Waiting;
}

/// <summary>
/// One device's end of private messages (docs/spec/messages.md). Its operations take turns, also with other processes.
/// They throw <see cref="VivimException"/> if they are refused, and <see cref="MalformedException"/> for a bad draft.
/// </summary>
internal sealed class MessageDevice : IDisposable
{
    private readonly DeviceOptions options;
    private readonly DeviceStore store;
    private readonly MessageSender sender;
    private readonly ByteString opening = DeviceSession.GenerateSalt();
    private readonly RememberedKeys remembered = new();
    private long lastChange;

    private MessageDevice(DeviceOptions options, DeviceStore store)
    {
        this.options = options;
        this.store = store;
        lastChange = store.Read(EventTable.ReadLastChange);
        History = new MessageHistory(store, options.Person.ToString(), options.Clock);
        Notifications = new PrivateNotifications(store, History, options.Person.ToString());
        Attachments = new Attachments(options.Files, store);
        sender = new MessageSender(this);
    }

    /// <summary>The person for whom the device acts.</summary>
    public Did Person => options.Person;

    /// <summary>The genesis that the device trusts.</summary>
    public GenesisFile Genesis => options.Genesis;

    /// <summary>What the device has read so far.</summary>
    public MessageHistory History { get; }

    /// <summary>The invitations and replies among that.</summary>
    public PrivateNotifications Notifications { get; }

    /// <summary>The files of messages.</summary>
    public Attachments Attachments { get; }

    internal DeviceOptions Options => options;

    internal DeviceStore Store => store;

    /// <summary>Opens or creates a device's store, which belongs to one key on one chain. It calls no node.</summary>
    /// <param name="path">A file in a folder of its own. It holds the messages and their keys unencrypted.</param>
    public static async Task<MessageDevice> OpenAsync(DeviceOptions options, string path, CancellationToken cancellation) =>
        new(options, await DeviceStore.OpenAsync(path, cancellation));

    /// <summary>
    /// Receives all new messages, sends those that wait, erases the expired ones, and updates the archive.
    /// </summary>
    public Task<SyncReport> SyncAsync(MailboxClaim claim, CancellationToken cancellation) =>
        SyncAsync(claim, () => Task.CompletedTask, cancellation);

    /// <inheritdoc cref="SyncAsync(MailboxClaim, CancellationToken)"/>
    /// <param name="prepare">Runs before any log is read, and only at the person's own operator.</param>
    public Task<SyncReport> SyncAsync(MailboxClaim claim, Func<Task> prepare, CancellationToken cancellation) =>
        sender.UploadAllThenAsync(() => SyncWithoutUploadsAsync(claim, prepare, cancellation), cancellation);

    /// <summary>Synchronises, but leaves the messages whose files have yet to go up in the outbox.</summary>
    /// <param name="prepare">Runs before any log is read, and only at the person's own operator.</param>
    public Task<SyncReport> SyncWithoutUploadsAsync(MailboxClaim claim, Func<Task> prepare, CancellationToken cancellation)
    {
        return RunAsync(claim, SynchronizeAsync, cancellation);

        async Task SynchronizeAsync(DeviceSession session, Mailbox mailbox)
        {
            await prepare();
            await SyncAsync(session, mailbox, cancellation);
        }
    }

    /// <summary>
    /// Synchronises whenever the node signals a change, until cancelled. It outlasts a restart of the node.
    /// </summary>
    public async IAsyncEnumerable<SyncReport> WatchAsync([EnumeratorCancellation] CancellationToken cancellation)
    {
        var watched = lastChange;
        await foreach (var _ in options.Service.WatchMailboxAsync(cancellation))
        {
            SyncReport report;
            try
            {
                report = await sender.UploadAllThenAsync(
                    () => RunAsync(MailboxClaim.None, watched, SynchronizeAsync, cancellation), cancellation);
                watched = report.LastChange;
            }
            catch (VivimException e) when (e.IsTransient)
            {
                continue;
            }

            yield return report;
        }

        Task SynchronizeAsync(DeviceSession session, Mailbox mailbox) => SyncAsync(session, mailbox, cancellation);
    }

    /// <summary>Stores a message or a post, and sends it. If no node answers, it waits in the outbox.</summary>
    /// <param name="conversation">See <see cref="Conversation"/>.</param>
    /// <param name="draft">Without the derived fields.</param>
    /// <param name="lifetime">After this time, devices and nodes erase it.</param>
    public Task<Sent> SendAsync(string conversation, SocialMessage draft, TimeSpan? lifetime, CancellationToken cancellation) =>
        SendAsync(conversation, draft, files: [], lifetime, cancellation);

    /// <inheritdoc cref="SendAsync(string, SocialMessage, TimeSpan?, CancellationToken)"/>
    /// <param name="files">They are stored with it. The first one decides its type.</param>
    public Task<Sent> SendAsync(
        string conversation, SocialMessage draft, IReadOnlyList<FileDraft> files, TimeSpan? lifetime,
            CancellationToken cancellation)
    {
        var expiresMs = lifetime is { } span ? (options.Clock.GetUtcNow() + span).ToUnixTimeMilliseconds() : 0;
        var sent = new MessageEvent { Message = draft.Clone(), ExpiresMs = expiresMs };
        return sender.SendAsync(conversation, sent, files, cancellation);
    }

    /// <summary>Takes a waiting or failed message out of the outbox. It calls no node.</summary>
    /// <returns>False if the message is not there, or may have left.</returns>
    public Task<bool> CancelAsync(string id, CancellationToken cancellation) => sender.TryWithdrawAsync(id, cancellation);

    /// <summary>Replaces the text of one of the person's messages. Its readers keep the earlier text.</summary>
    public Task<Sent> EditAsync(SocialMessage message, string text, CancellationToken cancellation)
    {
        RequireChangeable(message, isOwnOnly: true);
        if (message.Poll is not null) throw new VivimException(ErrorReason.CircleForbidden.Name, "a poll cannot be edited");
        if (string.IsNullOrWhiteSpace(text) && message.Attachments.Count == 0)
        {
            throw new MalformedException("the text is empty");
        }

        var edit = new EditMessage { Target = message.Id, Text = text };
        return SendAsync(
            message.Conversation, new MessageEvent { Edit = edit, ExpiresMs = message.ExpiresMs }, cancellation);
    }

    /// <summary>Sets the person's reaction to a message, or takes it back if the emoji is empty.</summary>
    public Task<Sent> ReactAsync(SocialMessage message, string emoji, CancellationToken cancellation)
    {
        RequireChangeable(message, isOwnOnly: false);
        var react = new ReactToMessage { Target = message.Id, Emoji = emoji };
        var sent = new MessageEvent { React = react, ExpiresMs = message.ExpiresMs };
        return SendAsync(Conversation.ForAnswer(message, Person), sent, cancellation);
    }

    /// <summary>Casts the person's one vote in a poll.</summary>
    /// <param name="option">Counts from 0.</param>
    public Task<Sent> VoteAsync(SocialMessage message, uint option, CancellationToken cancellation)
    {
        var self = options.Person.ToString();
        var problem = message.Poll switch
        {
            null => "the message is no poll",
            var poll when option >= poll.Options.Count => $"the poll has {poll.Options.Count} options",
            var poll when poll.Votes.Any(vote => vote.Person == self) => "you have voted, and a second vote does not count",
            var poll when poll.ClosesMs <= options.Clock.GetUtcNow().ToUnixTimeMilliseconds() => "the poll is closed",
            _ => null,
        };
        if (problem is not null) throw new VivimException(ErrorReason.CircleForbidden.Name, problem);
        var vote = Polls.Sign(message.Id, self, option, options.Key, options.Genesis.ChainId);
        var cast = new CastVote { Target = message.Id, Vote = vote };
        var sent = new MessageEvent { Vote = cast, ExpiresMs = message.ExpiresMs };
        return SendAsync(message.Conversation, sent, cancellation);
    }

    /// <summary>Lists, by person, the names of the AIs' devices that take part in that person's conversations.</summary>
    public async Task<ILookup<string, string>> ListAgentsAsync(IReadOnlyList<string> persons, CancellationToken cancellation)
    {
        List<ProvenIdentity> identities = [];
        foreach (var batch in persons.Select(Did.Parse).Chunk(ChainKeys.BatchSize))
        {
            identities.AddRange(await options.Client.ProveIdentitiesAsync(batch, options.Genesis, cancellation));
        }

        return identities.SelectMany(
                identity => identity.Devices.Where(
                    one => one is { UsesMessages: true, IsAgent: true } && one.IsValidAt(identity.Height + 1, identity.TimeMs)),
                (identity, device) => (Person: identity.Did.ToString(), device.Name))
            .ToLookup(agent => agent.Person, agent => agent.Name);
    }

    /// <summary>Asks all devices to erase one of the person's messages, and frees its files.</summary>
    public async Task<Sent> DeleteAsync(SocialMessage message, CancellationToken cancellation)
    {
        RequireChangeable(message, isOwnOnly: true);
        if (await CancelAsync(message.Id, cancellation)) return new Sent(message.Id, IsDelivered: true, new SyncReport());
        return await SendAsync(message.Conversation, new MessageEvent { Delete = new() { Target = message.Id } }, cancellation);
    }

    /// <summary>Creates a public, invite or private circle at the called operator, and returns its id.</summary>
    public async Task<string> CreateCircleAsync(
        CircleKind kind, string name, string description, CancellationToken cancellation)
    {
        var terms =
            new CircleTerms { Kind = kind, Name = name, Description = description, Salt = DeviceSession.GenerateSalt() };
        await RunAsync(
            MailboxClaim.IfMissing,
            async (session, mailbox) =>
            {
                terms.Home = session.Home;
                CircleFields.Validate(terms, session.Self);
                await mailbox.ClaimAsync(cancellation);
                await mailbox.Writer.OpenAsync(terms, cancellation);
            },
            cancellation);
        return CircleId.Derive(terms, options.Person.ToString());
    }

    /// <summary>Joins or leaves a circle, or changes its members. Leaving works also while its home is away.</summary>
    public Task<SyncReport> ChangeCircleAsync(string id, RosterChange change, CancellationToken cancellation) => RunAsync(
        MailboxClaim.IfMissing,
        async (session, mailbox) =>
        {
            await mailbox.ClaimAsync(cancellation);
            await RosterWriter.WriteAsync(session, mailbox.Writer, id, change, cancellation);
        },
        cancellation);

    /// <summary>Takes erased accounts out of circles, which passes on those that they have owned.</summary>
    /// <returns>The erased accounts that stay in a roster until its admin does this. A list of members leaves them out.</returns>
    public async Task<IReadOnlySet<string>> DropErasedAsync(IReadOnlyList<string> circles, CancellationToken cancellation)
    {
        HashSet<string> staying = [];
        await RunAsync(
            MailboxClaim.None,
            async (session, mailbox) =>
            {
                foreach (var id in circles)
                {
                    staying.UnionWith(await ErasedMembers.DropAsync(session, mailbox.Writer, session.GetNewest(id), cancellation));
                }
            },
            cancellation);
        return staying;
    }

    /// <summary>Lists those of some persons whose operators a circle's home cannot reach now, if this operator can tell.</summary>
    public async Task<IReadOnlyCollection<string>> ListUnreachableAsync(
        string id, IReadOnlyList<string> persons, CancellationToken cancellation)
    {
        var report = await RunAsync(
            MailboxClaim.None,
            async (session, _) =>
            {
                if (session.GetCircle(id).State.Roster?.Terms.Home != session.Home) return;
                session.ReportUnreachable(await session.Directory.LoadAsync(persons, cancellation));
            },
            cancellation);
        return report.Unreachable;
    }

    /// <summary>As an admin, changes the name that a circle shows. Its id and its members stay.</summary>
    public Task RenameCircleAsync(string id, string name, CancellationToken cancellation) => RunAsync(
        MailboxClaim.None,
        (session, mailbox) => RosterWriter.RenameAsync(session, mailbox.Writer, id, name, cancellation),
        cancellation);

    /// <summary>
    /// As its owner, continues a circle at the called operator. Its members' devices follow, and keep one history.
    /// </summary>
    /// <returns>The successor's id. The former id leads to it too.</returns>
    public async Task<string> MoveCircleAsync(string id, CancellationToken cancellation)
    {
        var successor = "";
        await RunAsync(
            MailboxClaim.IfMissing,
            async (session, mailbox) =>
            {
                await mailbox.SyncAsync(cancellation);
                successor = await Successors.CreateAsync(session, mailbox.Writer, id, cancellation);
                await mailbox.SyncAsync(cancellation);
            },
            cancellation);
        return successor;
    }

    /// <summary>Accepts or declines a stranger's direct messages, for all of the person's devices.</summary>
    public async Task<SyncReport> AnswerAsync(Did person, bool isAccepted, CancellationToken cancellation)
    {
        var request = new AnswerContactRequest { Person = person.ToString(), IsAccepted = isAccepted };
        await options.Service.AnswerContactAsync(request, cancellation);
        return await RunAsync(
            MailboxClaim.None,
            (session, mailbox) =>
            {
                Statuses.Set(session, request.Person, isAccepted ? MailboxStatus.Active : MailboxStatus.Hidden);
                return SyncAsync(session, mailbox, cancellation);
            },
            cancellation);
    }

    /// <summary>Opens the archive with a former key or the recovery key, when no other device is left to do it.</summary>
    public Task<SyncReport> RestoreAsync(SigningKey key, CancellationToken cancellation) => RunAsync(
        MailboxClaim.IfMissing,
        async (session, mailbox) =>
        {
            session.Installation.BorrowedKey = key;
            await mailbox.SyncAsync(cancellation);
            await mailbox.Archive.UnlockAsync(cancellation);
            await NoticeExchange.RunAsync(session, mailbox, cancellation);
        },
        cancellation);

    /// <summary>
    /// Copies the archive's keys and all events from the store of a key that this one has replaced, also the events that
    /// no archive holds.
    /// </summary>
    public async Task InheritAsync(string path, CancellationToken cancellation)
    {
        using var former = await DeviceStore.OpenAsync(path, cancellation);
        using var turn = await store.LockAsync(cancellation);
        BeginSession().Installation.AddArchiveKeys(Installation.ReadArchiveKeys(former));
        store.Commit();
        store.Files.CopyFrom(former.Files);
        var after = "";
        while (former.Read(sql => EventTable.ListAll(sql, after)) is [.., var last] rows)
        {
            // This device finds its own gaps.
            foreach (var row in rows.Where(row => former.Read(sql => GapTable.ReadState(sql, row.Record.Id)) == default))
            {
                var id = row.Record.Id;
                var confirmers = former.Read(sql => DeliveryTable.ListConfirmers(sql, id));
                store.Stage(sql => EventTable.Add(sql, row));
                store.Stage(sql => confirmers.ForEach(one => DeliveryTable.AddReceipt(sql, DeliveryTable.PrefixOf(id), one)));
                if (former.Read(sql => DeliveryTable.FindFailure(sql, id)) is { } failure)
                {
                    store.Stage(sql => DeliveryTable.Fail(sql, id, failure));
                }
            }

            store.Commit();
            after = last.Record.Id;
        }
    }

    /// <summary>Reads what an export takes along. It calls no node.</summary>
    /// <param name="preferences">The person's, with their times.</param>
    public Task<ExportedHistory> CollectHistoryAsync(IReadOnlyList<Preference> preferences, CancellationToken cancellation) =>
        InspectAsync(session => Task.FromResult(HistoryCollector.Collect(session, preferences)), cancellation);

    /// <inheritdoc cref="HistoryFile.SealAsync"/>
    public Task<byte[]> SealHistoryAsync(ExportedHistory history, CancellationToken cancellation) =>
        InspectAsync(session => HistoryFile.SealAsync(session, history, cancellation), cancellation);

    /// <inheritdoc cref="HistoryFile.OpenAsync"/>
    public Task<ExportedHistory?> OpenHistoryAsync(byte[] file, SigningKey? recoveryKey, CancellationToken cancellation) =>
        InspectAsync(session => HistoryFile.OpenAsync(session, file, recoveryKey, cancellation), cancellation);

    /// <summary>Makes the called operator the person's own, takes an exported history, and synchronises.</summary>
    public Task<SyncReport> AdoptAsync(ExportedHistory history, CancellationToken cancellation) => RunAsync(
        MailboxClaim.Move,
        (session, mailbox) =>
        {
            new HistoryAdopter(session).Adopt(history);
            return SyncAsync(session, mailbox, cancellation);
        },
        cancellation);

    /// <summary>Closes the store.</summary>
    public void Dispose() => store.Dispose();

    /// <summary>Synchronises, gives the archive's keys to the person's present devices, and returns them.</summary>
    /// <param name="known">Archive keys from elsewhere, which the other devices get too.</param>
    internal async Task<(ArchiveAccess Access, SyncReport Report)> ShareArchiveAsync(
        MailboxClaim claim, IReadOnlyList<ByteString> known, CancellationToken cancellation)
    {
        ArchiveAccess? access = null;
        var report = await RunAsync(
            claim,
            async (session, mailbox) =>
            {
                await SyncAsync(session, mailbox, cancellation);
                access = await mailbox.Archive.ShareAsync(known, cancellation);
            },
            cancellation);
        return (access!, report);
    }

    /// <summary>The archive keys that this device has so far. It calls no node.</summary>
    internal IReadOnlyList<ByteString> ReadArchiveKeys() => Installation.ReadArchiveKeys(store);

    internal async Task AddTranslationsAsync(
        string language, IEnumerable<(SocialMessage Message, string Text)> translations, CancellationToken cancellation)
    {
        using var turn = await store.LockAsync(cancellation);
        // A message may have been erased while the model was reading it.
        foreach (var (message, text) in translations.Where(one => History.Find(one.Message.Id) is [{ IsDeleted: false }]))
        {
            store.Stage(sql => TranslationTable.Add(sql, message, language, text));
        }

        store.Commit();
    }

    internal Task<Sent> SendAsync(string conversation, MessageEvent sent, CancellationToken cancellation) =>
        sender.SendAsync(conversation, sent, files: [], cancellation);

    /// <summary>The caller must have the store's lock.</summary>
    internal DeviceSession BeginSession() => new(options, store, opening) { Remembered = remembered };

    /// <summary>Runs a change that needs no node with the store locked, and commits it.</summary>
    internal async Task<T> RunOfflineAsync<T>(Func<DeviceSession, T> change, CancellationToken cancellation)
    {
        using var turn = await store.LockAsync(cancellation);
        try
        {
            var result = change(BeginSession());
            store.Commit();
            return result;
        }
        finally
        {
            store.Files.Sweep(store);
        }
    }

    /// <summary>Runs an operation with the store locked and the mailbox connected.</summary>
    internal Task<SyncReport> RunAsync(
        MailboxClaim claim, Func<DeviceSession, Mailbox, Task> operation, CancellationToken cancellation) =>
        RunAsync(claim, since: null, operation, cancellation);

    /// <summary>Sends a waiting event with the keys that the last one to its conversation has used.</summary>
    /// <returns>Null if it needs an operation that asks the node first.</returns>
    internal async Task<SyncReport?> TrySendAtOnceAsync(EventRow sent, CancellationToken cancellation)
    {
        using var turn = await store.LockAsync(cancellation);
        var conversation = sent.Record.Conversation;
        if (remembered.Find(conversation, options.Clock.GetUtcNow().ToUnixTimeMilliseconds()) is not { } view) return null;

        var before = store.Read(EventTable.ReadLastChange);
        var session = BeginSession();
        var mailbox = new Mailbox(session);
        try
        {
            if (!await mailbox.TrySendAtOnceAsync(view, sent, cancellation))
            {
                remembered.Remove(conversation);
                return null;
            }
        }
        catch (VivimException)
        {
            remembered.Clear();
            throw;
        }

        options.OnArchiveDeferred?.Invoke();
        await mailbox.CompleteAsync(cancellation, mayDefer: options.OnArchiveDeferred is not null);
        await NoticeExchange.ConfirmAsync(session, mailbox, cancellation);
        return Finish(session, before);
    }

    /// <summary>Uploads what the archive lacks, if anything.</summary>
    internal async Task<SyncReport> UpdateArchiveAsync(CancellationToken cancellation) =>
        store.Read(sql => EventTable.ListUnarchived(sql, skipped: [], refillThrough: 0, limit: 1)).Count == 0
            ? new SyncReport()
            : await RunAsync(MailboxClaim.None, (_, mailbox) => mailbox.CompleteAsync(cancellation), cancellation);

    /// <param name="since">The change after which the report begins, or null for the operation's own changes.</param>
    private async Task<SyncReport> RunAsync(
        MailboxClaim claim, long? since, Func<DeviceSession, Mailbox, Task> operation, CancellationToken cancellation)
    {
        using var turn = await store.LockAsync(cancellation);
        var before = since ?? store.Read(EventTable.ReadLastChange);
        var session = BeginSession();
        var mailbox = new Mailbox(session);
        try
        {
            await mailbox.ConnectAsync(claim, cancellation);
        }
        catch (VivimException)
        {
            remembered.Clear();
            throw;
        }

        await operation(session, mailbox);
        return Finish(session, before);
    }

    private SyncReport Finish(DeviceSession session, long before)
    {
        var report = session.Finish(before);
        lastChange = report.LastChange;
        store.Purge();
        return report;
    }

    /// <summary>Runs an operation that needs no mailbox, and stores nothing.</summary>
    private async Task<T> InspectAsync<T>(Func<DeviceSession, Task<T>> operation, CancellationToken cancellation)
    {
        using var turn = await store.LockAsync(cancellation);
        return await operation(BeginSession());
    }

    private async Task SyncAsync(DeviceSession session, Mailbox mailbox, CancellationToken cancellation)
    {
        var expired = store.Read(sql => EventTable.ListExpired(sql, session.NowMs));
        var own = expired.Where(row => row.Event.Sender == session.Self);
        store.Stage(sql => AttachmentTable.AddUnpins(sql, own.SelectMany(row => row.Event.Message?.Attachments ?? [])));
        store.Stage(sql => expired.ForEach(row => EventTable.Remove(sql, row.Record.Id)));
        store.Commit();
        if (expired.Exists(row => row is { Stage: EventStage.Outbox, Event.Message: not null }))
        {
            session.Report.Warnings.Add("a message has expired in the outbox, and was not sent");
        }

        await mailbox.SyncAsync(cancellation);
        await NoticeExchange.RunAsync(session, mailbox, cancellation);
        await new AttachmentKeeper(session).RunAsync(cancellation);
    }

    private void RequireChangeable(SocialMessage message, bool isOwnOnly)
    {
        var problem = message switch
        {
            { Type: MessageType.System } => "a system message cannot be changed",
            { Type: MessageType.Call } => "a call cannot be changed",
            { IsDeleted: true } => "the message is deleted",
            _ when isOwnOnly && message.Sender != options.Person.ToString() =>
                "only its sender may edit or delete a message",
            _ => null,
        };
        if (problem is not null) throw new VivimException(ErrorReason.CircleForbidden.Name, problem);
    }
}
