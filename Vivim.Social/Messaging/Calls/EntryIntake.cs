using System.Diagnostics.Metrics;
using Vivim.Actors.Disks;
using Vivim.Actors.Residents;
using Vivim.Actors.Stores;
using Vivim.Protocol.Circles;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.V1;
using Vivim.Social.Feeds;
using Vivim.Social.Messaging.Entities;
using Vivim.Social.Messaging.Operators;
using Vivim.Social.Messaging.Queries;
using Vivim.Social.Messaging.Tables;
using Vivim.Social.Messaging.V1;

namespace Vivim.Social.Messaging.Calls;

/// <summary>What one person, and what one other operator, may store here in a day.</summary>
/// <param name="OfNotices">One person's notices, which must not use up the quota of their messages.</param>
internal sealed record Quotas(Usage OfPerson, Usage OfOperator, Usage OfNotices);

/// <summary>Checks and charges each entry before its circle sees it. Thread-safe.</summary>
internal sealed class EntryIntake(
    IChainState chain, EntityRegions entities, IBlockList blocks, Quotas quotas, TimeProvider clock)
{
    /// <summary>
    /// Anybody can make operators, so all strangers share one quota, which is this part of one operator's.
    /// </summary>
    private const int StrangersShare = 16;

    /// <summary>What replaying a replica's rosters costs of its home's quota, since a tiny push can ask for that.</summary>
    private const int ReplayBytes = 256 << 10;

    private const int MaxBatchEntries = 64;

    /// <summary>Retention goes by the sequence, so a later one could keep an entry for ever.</summary>
    private static readonly TimeSpan MaxClockSkew = TimeSpan.FromDays(1);

    /// <summary>The disk that holds the logs, or null if they are in PostgreSQL.</summary>
    public required DiskReserve? Disk { get; init; }

    public required TotalQuota Total { get; init; }

    public required PushRecipients Recipients { get; init; }

    public required Routes Routes { get; init; }

    public required TableStore Store { get; init; }

    public required Counter<long> Stored { get; init; }

    public required Counter<long> StoredNotices { get; init; }

    /// <inheritdoc cref="CircleEntry.Verify"/>
    public CircleEntry Verify(SignedEntry? entry) => CircleEntry.Verify(entry, chain.ChainId);

    /// <summary>Builds the command that charges a person with one entry.</summary>
    public MailboxCommand Charge(Did person, int size) =>
        new() { Owner = person.ToString(), Charge = new Usage { Entries = 1, Bytes = size }, Quota = quotas.OfPerson };

    /// <summary>Verifies the entries of a batch, and that they may form one.</summary>
    /// <exception cref="MalformedException">They may not.</exception>
    public List<CircleEntry> Verify(AppendEntriesRequest batch)
    {
        if (batch.Entries.Count is 0 or > MaxBatchEntries || batch.Entries.Sum(entry => entry.CalculateSize()) > CircleEntry.MaxBytes)
        {
            throw new MalformedException($"a batch has 1 to {MaxBatchEntries} entries, and at most {CircleEntry.MaxBytes} bytes");
        }

        List<CircleEntry> entries = [.. batch.Entries.Select(Verify)];
        if (!entries.TrueForAll(entry => entry is { Body: { Packet: not null, PayloadHash.IsEmpty: false }, BeginsEpoch: false }))
        {
            throw new MalformedException("a batch holds only packets with a payload and without a commit");
        }

        return entries.Zip(entries.Skip(1), CanFollow).All(follows => follows)
            ? entries
            : throw new MalformedException("a batch's entries have one circle, one installation and rising counters");

        static bool CanFollow(CircleEntry first, CircleEntry next) =>
            next.Body.Circle == first.Body.Circle && next.Sender == first.Sender && next.Source == first.Source
            && next.Body.Counter > first.Body.Counter;
    }

    /// <summary>Appends one entry, or a verified batch, to a circle of this home.</summary>
    /// <param name="origin">Whose turn the read of the chain takes.</param>
    /// <returns>The last entry's sequence, once all are durable.</returns>
    public async Task<ulong> Append(List<CircleEntry> entries, string home, string origin, CancellationToken cancellation)
    {
        if (entries.Exists(one => one.LacksPayload)) throw ErrorReason.InvalidArgument.Because("the entry lacks its payload");

        // The entries of a batch agree in all that is checked here.
        var entry = entries.MaxBy(one => one.Body.Height)!;
        var body = entry.Body;
        var size = entries.Sum(one => one.Message.CalculateSize());
        RequireRoom(entries, size);
        await RequireKey(entry, origin, cancellation);
        if (body.Grant is { } grant) await RequireFriends(entry.Sender, grant, origin, cancellation);
        await RequireRecipient(body, origin, cancellation);
        if (body.Change is { Action: RosterAction.Release } release) await RequireErased(release.Persons[0], origin, cancellation);
        var command = new CircleCommand { Circle = body.Circle, Home = home };
        if (entries.Count == 1) command.Append = entry.Message;
        else command.AppendBatch = new EntryBatch { Entries = { entries.Select(one => one.Message) } };
        var recipient = FindRecipient(body);
        // The sender is not told, as the entry is stored all the same.
        await NoteBlocked(command, entries, cancellation);
        var charge = Charge(entry.Sender, size);
        charge.Charge.Entries = entries.Count;
        charge.Charge.Requests = CountRequests(body);
        if (IsOfNotices(entry))
        {
            charge.Owner += MailboxTable.NoticesSuffix;
            charge.Quota = quotas.OfNotices;
        }

        // An archive has a limit of its own, and grows with what others send.
        var isOfArchive = body.Circle == CircleId.Derive(new CircleTerms { Kind = CircleKind.Archive, Home = home }, body.Sender);
        if (isOfArchive && entries.Exists(one => one.Body.Withdraws.Count > 0)) await RefuseAgent(entry, origin, cancellation);
        var answer = isOfArchive
            ? await entities.Send(command, cancellation)
            : await ChargeAndSend(charge, command, cancellation);
        if (answer.IsRepeat) return answer.Sequence;

        Total.Add(size);
        (IsOfNotices(entry) ? StoredNotices : Stored).Add(entries.Count);
        if (recipient is not null && !body.PayloadHash.IsEmpty) await AcceptRecipient(body, cancellation);
        return answer.Sequence;
    }

    /// <summary>Copies a part of another operator's log.</summary>
    /// <param name="self">This cluster's name.</param>
    /// <returns>The head of the replica.</returns>
    /// <exception cref="MalformedException">No honest home sends such a slice.</exception>
    public async Task<ulong> Replicate(Push push, string self, bool isStranger, CancellationToken cancellation)
    {
        var entries = VerifySlice(push);
        if (push.Slice.Through > CircleCore.SequenceAt((clock.GetUtcNow() + MaxClockSkew).ToUnixTimeMilliseconds()))
        {
            throw ErrorReason.InvalidArgument.Because("the home's clock is more than a day ahead");
        }

        if (push.Slice.After != push.Slice.Through)
        {
            await RequireMailbox(push, self, cancellation);
            await Recipients.RequireResident(push, entries, self, cancellation);
        }

        var size = push.CalculateSize();
        RequireRoom(entries, size);
        var charge = ChargeOperator(push.Proof.Home, isStranger, size);
        charge.Charge.Requests = entries.Count(entry => entry.Body.Create is not null);
        if (entries.Count > 0 && entries.TrueForAll(IsOfNotices)) charge.Owner += MailboxTable.NoticesSuffix;
        var command = new CircleCommand { Circle = push.Circle, Home = push.Proof.Home, Replicate = push.Slice };
        var end = await Store.Read(sql => CircleTable.FindEnd(sql, push.Circle), cancellation);
        if (end is not null && Branches.HasForked(end, push, entries))
        {
            await entities.Send(ChargeOperator(push.Proof.Home, isStranger, ReplayBytes), cancellation);
            command.Branches.AddRange(await Store.Read(sql => Branches.Find(sql, end, push, entries), cancellation));
        }

        await NoteBlocked(command, entries, cancellation);
        var answer = await ChargeAndSend(charge, command, cancellation);
        if (!answer.IsRepeat) Total.Add(size);
        return answer.Sequence;
    }

    /// <summary>Names in a command the senders whom the recipient of their direct messages has blocked.</summary>
    public async Task NoteBlocked(CircleCommand command, IEnumerable<CircleEntry> entries, CancellationToken cancellation)
    {
        foreach (var entry in entries.Where(entry => entry.Body.Packet is not null).DistinctBy(entry => entry.Sender))
        {
            if (FindRecipient(entry.Body) is { } recipient && await blocks.IsBlocked(recipient, entry.Sender, cancellation))
            {
                command.Blocked.Add(entry.Body.Sender);
            }
        }
    }

    /// <summary>Whether an entry's key is a message key of its sender now.</summary>
    public async Task<bool> HasCurrentKey(CircleEntry entry, string origin, CancellationToken cancellation)
    {
        var (identities, height) = await chain.FindIdentities(origin, [entry.Sender], cancellation);
        var identity = identities[0];
        var nowMs = clock.GetUtcNow().ToUnixTimeMilliseconds();
        return (identity.Record?.SigningKey == entry.Key && identity.Deletion is null)
            || identity.Devices.Any(device => device.Key == entry.Key && device.UsesMessages && device.IsValidAt(height + 1, nowMs));
    }

    private static bool IsOfNotices(CircleEntry entry) =>
        entry.Body is { Notice: not null } or { Create.Kind: CircleKind.Notices };

    private static Did? FindRecipient(EntryBody body) =>
        Did.TryParse(body.Packet?.Recipient, out var recipient) ? recipient : null;

    private static int CountRequests(EntryBody body) => body switch
    {
        { Create.Kind: var kind } when !kind.IsAudience() => 1,
        { Change.Action: RosterAction.Invite } => body.Change.Persons.Count,
        _ => 0,
    };

    /// <summary>A full operator must keep nobody in a circle.</summary>
    private void RequireRoom(List<CircleEntry> entries, int size)
    {
        if (entries.TrueForAll(entry => entry.Body.Change?.Action is RosterAction.Leave or RosterAction.Remove)) return;
        Disk?.RequireRoom(size);
        Total.RequireRoom(size);
    }

    private MailboxCommand ChargeOperator(string home, bool isStranger, int size)
    {
        var share = isStranger ? StrangersShare : 1;
        var whole = quotas.OfOperator;
        return new MailboxCommand
        {
            Owner = isStranger ? "strangers" : home,
            Charge = new Usage { Entries = 1, Bytes = size },
            Quota = new Usage(whole) { Bytes = whole.Bytes / share, Requests = whole.Requests / share },
        };
    }

    /// <summary>Only what is stored stays charged, or anybody who holds a signed entry could drain its sender.</summary>
    private async Task<EntityAnswer> ChargeAndSend(
        MailboxCommand charge, CircleCommand command, CancellationToken cancellation)
    {
        await entities.Send(charge, cancellation);
        var refund = new MailboxCommand { Owner = charge.Owner, Refund = charge.Charge };
        EntityAnswer answer;
        try
        {
            // A caller who hangs up must not prevent the refund.
            answer = await entities.Send(command, CancellationToken.None);
        }
        catch (CallRefusedException e) when (e.Reason != ErrorReason.NotAnswered)
        {
            await entities.Send(refund, CancellationToken.None);
            throw;
        }

        if (answer.IsRepeat) await entities.Send(refund, CancellationToken.None);
        return answer;
    }

    /// <summary>Who writes to somebody wants their answers.</summary>
    private async Task AcceptRecipient(EntryBody body, CancellationToken cancellation)
    {
        var contact = new Contact { Person = body.Packet.Recipient, IsAccepted = true };
        try
        {
            await entities.Send(new MailboxCommand { Owner = body.Sender, Contact = contact }, cancellation);
        }
        catch (CallRefusedException)
        {
            // The message is stored, so its sender must not see a refusal. The next one tries again.
        }
    }

    /// <summary>Nobody would ever read a direct message to a deleted account, so its sender must hear of that.</summary>
    private async Task RequireRecipient(EntryBody body, string origin, CancellationToken cancellation)
    {
        // A mere renewal of the sender's key passes, or the device would repeat it for ever.
        var addressed = body switch
        {
            { Create: { Kind: CircleKind.Direct } terms } => terms.Peer,
            { PayloadHash.IsEmpty: false } => body.Packet?.Recipient,
            _ => null,
        };
        if (!Did.TryParse(addressed, out var recipient)) return;
        var (identities, _) = await chain.FindIdentities(origin, [recipient], cancellation);
        if (identities[0].Deletion is not null) throw ErrorReason.CircleForbidden.Because("this person has deleted their account");
    }

    /// <summary>Readers refuse what an AI's device writes to an archive, but could not undo a withdrawal.</summary>
    private async Task RefuseAgent(CircleEntry entry, string origin, CancellationToken cancellation)
    {
        var (identities, _) = await chain.FindIdentities(origin, [entry.Sender], cancellation);
        if (!identities[0].Devices.Any(device => device.Key == entry.Key && device.IsAgent)) return;
        throw ErrorReason.CircleForbidden.Because("an AI's device may not change its person's archive");
    }

    /// <summary>An operator of 0.2.0 would take a release for a malformed entry. Under rules-version 5 there is none.</summary>
    private async Task RequireErased(string owner, string origin, CancellationToken cancellation)
    {
        const uint ReleaseRules = 5;
        var (identities, _) = await chain.FindIdentities(origin, [Did.Parse(owner)], cancellation);
        if (!(identities[0].Deletion?.OpenUntilMs < chain.TimeMs)) throw ErrorReason.CircleForbidden.Because($"{owner} is not erased");
        if (await chain.ReadRulesVersion(origin, cancellation) is var version and < ReleaseRules)
        {
            throw ErrorReason.CircleForbidden.Because(
                $"the circle of an erased owner passes on from rules-version {ReleaseRules}; to activate the next version, "
                + $"each validator runs: vivim validators activate-rules {version + 1} --height N");
        }
    }

    /// <summary>Each person of a grant gets a lasting row.</summary>
    private async Task RequireFriends(Did sender, KeyGrant grant, string origin, CancellationToken cancellation)
    {
        var keys = grant.Persons.Select(Did.Parse).Where(person => person != sender)
            .Select(person => SocialKey.Friendship(sender, person));
        var friendships = await chain.Read(origin, keys, cancellation);
        if (friendships.TrueForAll(value => value is not null && FriendshipRecord.FromBytes(value).IsAccepted)) return;
        throw ErrorReason.CircleForbidden.Because("a key goes only to friends, and a friendship has ended: try again");
    }

    private async Task RequireMailbox(Push push, string self, CancellationToken cancellation)
    {
        var person = CircleFields.ParsePerson(push.Person);
        if ((await Routes.Find([push.Person], cancellation))[push.Person] == self) return;

        // This node may simply be behind the home's chain.
        await chain.Require(push.Height, cancellation);
        if ((await Routes.Find([push.Person], cancellation))[push.Person] == self) return;
        throw ErrorReason.CircleForbidden.Because($"{person} has no mailbox here");
    }

    private List<CircleEntry> VerifySlice(Push push)
    {
        if (push.Slice is not { } slice || !CircleFields.IsId(push.Circle))
        {
            throw new MalformedException("a push names no log");
        }

        List<CircleEntry> entries = [];
        var previous = slice.After;
        foreach (var logged in slice.Entries)
        {
            var entry = Verify(logged.Entry);
            if (logged.Sequence <= previous || logged.Sequence > slice.Through || entry.Body.Circle != push.Circle)
            {
                throw new MalformedException("a slice holds an entry that is out of order, or of another circle");
            }

            if (logged.OriginalSequence >= logged.Sequence || logged.Stamp.Length > Stamps.Size)
            {
                throw new MalformedException("a slice holds an entry with a malformed stamp");
            }

            previous = logged.Sequence;
            entries.Add(entry);
        }

        return entries;
    }

    private async Task RequireKey(CircleEntry entry, string origin, CancellationToken cancellation)
    {
        if (entry.Body.Height > chain.Height) await chain.Require(entry.Body.Height, cancellation);
        if (await HasCurrentKey(entry, origin, cancellation)) return;
        throw ErrorReason.SignerNotAuthorized.Because($"{entry.Body.Key} may not send messages for {entry.Sender}");
    }
}
