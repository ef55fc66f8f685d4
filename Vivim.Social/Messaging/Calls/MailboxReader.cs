using Google.Protobuf;
using Vivim.Actors.Stores;
using Vivim.Protocol.Circles;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.V1;
using Vivim.Social.Feeds;
using Vivim.Social.Messaging.Entities;
using Vivim.Social.Messaging.Operators;
using Vivim.Social.Messaging.Queries;
using Vivim.Social.Messaging.Tables;
using Vivim.Storage.Tables;

namespace Vivim.Social.Messaging.Calls;

/// <summary>
/// Reads the tables for one person, and leaves out what that person may not or will not see. Thread-safe.
/// </summary>
internal sealed class MailboxReader(TableStore store, IChainState chain, IBlockList blocks, HomeKey home, TimeProvider clock)
{
    private const int MailboxPageSize = 500;
    private const int PublicPageSize = 50;

    public required TimeSpan Keep { get; init; }

    public required TimeSpan KeepHeaders { get; init; }

    public async Task<GetMailboxResponse> ListMailbox(
        Reader reader, GetMailboxRequest request, CancellationToken cancellation)
    {
        var person = reader.Person.ToString();
        var circles = await store.Read(
            sql => MemberTable.List(sql, person, request.PageToken, request.WithNotices, MailboxPageSize), cancellation);
        var response = new GetMailboxResponse
        {
            NextPageToken = circles.Count == MailboxPageSize ? circles[^1].Circle : "",
        };
        if (circles.Count == 0) return response;

        var blocked = await blocks.ListBlocked(reader.Person, cancellation);
        var ties = await ReadTies(reader, circles, cancellation);
        foreach (var (circle, tie) in circles.Zip(ties))
        {
            var item = new MailboxItem
            {
                Circle = circle.Circle,
                Kind = circle.Kind,
                Head = circle.Head,
                Other = circle.Member.Other,
                Status = Classify(circle, tie, blocked.Contains(circle.Member.Other)),
            };
            if (circle.Kind.IsNamed() && circle.RosterHash is { } hash)
            {
                item.RosterHash = circle.Member.Until == 0 ? hash : ByteString.Empty;
            }

            response.Items.Add(item);
        }

        return response;
    }

    /// <summary>Returns the status with which a person's mailbox lists one circle.</summary>
    public async Task<MailboxStatus> ReadStatus(
        Reader reader, Membership circle, IReadOnlySet<string> blocked, CancellationToken cancellation)
    {
        var tie = circle.Kind.IsNamed() ? Tie.None : (await ReadTies(reader, [circle], cancellation))[0];
        return Classify(circle, tie, blocked.Contains(circle.Member.Other));
    }

    public async Task<ReadEntriesResponse> ReadEntries(
        Reader reader, ReadEntriesRequest request, CancellationToken cancellation)
    {
        var circle = request.Circle;
        var person = reader.Person.ToString();

        // The end first, so that the person's row is at least as new.
        var end = await store.Read(sql => CircleTable.FindEnd(sql, circle), cancellation);
        var membership = await store.Read(sql => MemberTable.Find(sql, person, circle), cancellation);
        if (end is null || membership is null || !await MayRead(reader, membership, cancellation))
        {
            throw ErrorReason.CircleUnknown.Because($"you are in no circle {circle}");
        }

        if (await store.Read(sql => HasGoneBack(sql, end, request), cancellation))
        {
            return request.WithHealing ? new ReadEntriesResponse { HasGoneBack = true } : throw RefuseWithoutHealing();
        }

        var head = Math.Min(membership.Head, end.Head);
        var isInRoster = membership.Member.Until == 0 || membership.Member.Until > end.Head;
        var stays = await ListStays(membership, request, cancellation);
        var since = stays.Count > 0 ? stays.Min(stay => stay.Since) : long.MaxValue;
        var lostSince = request.SinceInvitation
            ? await store.Read(sql => FindLostStay(sql, circle, membership.Member), cancellation)
            : null;
        since = Math.Min(since, lostSince ?? since);
        var page = await store.Read(sql => EntryTable.Read(sql, circle, request.After, head, since), cancellation);
        RequireUnderstood(request, page.Rows);
        var hasOthers = page.Rows.Exists(row => row.Sender != person);
        var blocked = hasOthers ? await blocks.ListBlocked(reader.Person, cancellation) : new HashSet<string>();
        var nowMs = clock.GetUtcNow().ToUnixTimeMilliseconds();
        var response = new ReadEntriesResponse
        {
            Next = page.Through,
            HasMore = page.Through < head,
            Epoch = end.Epoch,
            RosterHash = isInRoster ? end.Roster.Hash : ByteString.Empty,
        };
        foreach (var row in page.Rows)
        {
            // A device takes its own grant for lost unless it comes back in the log.
            var isForOthers = row.Audience.Length > 0 && !row.Audience.Contains(person, StringComparison.Ordinal);
            if (isForOthers && row.Sender != person) continue;
            var isInStay = stays.Exists(stay => stay.Covers(row.Sequence)) || row.OriginalSequence > lostSince;
            if (row.Class != EntryClass.Roster && !isInStay) continue;
            // The commit of a blocked sender still comes, or the reader would drop out of the group.
            var isWithheld = row.Sender != person && (row.IsWithheld || blocked.Contains(row.Sender));
            var isPruned = !isWithheld
                && row is { IsWithdrawn: false, Entry.Payload.IsEmpty: true }
                && CircleEntry.Decode(row.Entry).LacksPayload;
            // All members must see one tally, and a node cannot tell a vote from other changes.
            var mayBeVote = isWithheld && request.WithBlockedVotes && membership.Kind.IsNamed()
                && CircleEntry.Decode(row.Entry).Body.Packet?.PushHint == PushHint.Silent;
            if ((isWithheld && !mayBeVote) || (row.ExpiresMs > 0 && row.ExpiresMs <= nowMs)) row.Entry.Payload = ByteString.Empty;
            response.Entries.Add(new LoggedEntry(row.ToLogged()) { IsPruned = isPruned, IsBlocked = mayBeVote });
        }

        await Stamp(response.Entries, end.Roster, cancellation);
        return response;
    }

    /// <summary>Whether a log lacks what a reader has read of it. To an outsider, every log does.</summary>
    public Task<bool> HasGoneBack(Reader reader, ReadEntriesRequest request, CancellationToken cancellation) => store.Read(
        sql => MemberTable.Find(sql, $"{reader.Person}", request.Circle) is null
            || CircleTable.FindEnd(sql, request.Circle) is not { } end
            || HasGoneBack(sql, end, request),
        cancellation);

    /// <summary>Lists the key packages that persons have published at this operator.</summary>
    public Task<List<PersonKeyPackages>> ListKeyPackages(IEnumerable<string> persons, CancellationToken cancellation) =>
        store.Read(
        sql => persons.Select(person => new PersonKeyPackages
        {
            Person = person,
            KeyPackages = { MailboxTable.Read(sql, person).Record.KeyPackages.Select(stored => stored.KeyPackage) },
        }).ToList(),
        cancellation);

    public async Task<PublicCircle?> FindPublicCircle(string circle, CancellationToken cancellation) =>
        await store.Read(sql => CircleTable.FindRoster(sql, circle), cancellation) is { Terms.Kind: CircleKind.Public } roster
            ? Describe(roster)
            : null;

    public async Task<ListPublicCirclesResponse> ListPublicCircles(string after, CancellationToken cancellation)
    {
        var rosters = await store.Read(sql => CircleTable.ListPublic(sql, after, PublicPageSize), cancellation);
        return new ListPublicCirclesResponse
        {
            Circles = { rosters.Select(Describe).Where(circle => circle.Members > 0) },
            NextPageToken = rosters.Count == PublicPageSize ? rosters[^1].Circle : "",
        };
    }

    /// <summary>
    /// A missing entry shows nothing if it is a notice, which replace each other, or past its retention. Below the floor,
    /// it may have expired. The reader's anchor then decides, since nothing prunes that one before the retention ends.
    /// </summary>
    private bool HasGoneBack(Sql sql, LogEnd end, ReadEntriesRequest request)
    {
        var circle = end.Roster.Circle;
        if (request.After >= end.Head) return request.After > end.Head;
        if (end.Roster.Terms.Kind == CircleKind.Notices || !IsMissing(request.After, KeepHeaders)) return false;
        return request.After > Retention.ReadFloor(sql, circle) || IsMissing(request.Anchor, Keep);

        bool IsMissing(ulong sequence, TimeSpan retention) =>
            sequence >= CircleCore.SequenceAt((clock.GetUtcNow() - retention).ToUnixTimeMilliseconds())
            && EntryTable.FindLast(sql, circle, sequence) != sequence;
    }

    /// <summary>
    /// Returns the first sequence after which restored entries are a member's, or null if the home has never lost them.
    /// After a merge, it cannot tell when their time began.
    /// </summary>
    private static ulong? FindLostStay(Sql sql, string circle, MemberRow member)
    {
        var start = member.Invited > 0 ? member.Invited : member.Since;
        if (member.Since == 0 || EntryTable.Read(sql, circle, start - 1, start, since: 0).Rows is not [var row]) return null;
        if (CircleEntry.Decode(row.Entry).Body.Change is { Action: RosterAction.Invite, IsMerge: true }) return 0;
        return row.OriginalSequence > 0 ? row.OriginalSequence : null;
    }

    /// <summary>A reader that knows no healing would miss the loss, or take a restored commit for another epoch.</summary>
    private static CallRefusedException RefuseWithoutHealing() => ErrorReason.CircleForbidden.Because(
        "this circle's log has been restored, and this program cannot follow that: upgrade it to 0.2.0 or later, "
        + "or set with_healing");

    private static void RequireUnderstood(ReadEntriesRequest request, List<EntryRow> rows)
    {
        if (!request.WithHealing && rows.Exists(row => row.OriginalSequence > 0)) throw RefuseWithoutHealing();
        if (!request.WithReleases && rows.Exists(IsRelease))
        {
            throw ErrorReason.CircleForbidden.Because(
                "this circle has passed on from an erased owner, and this program cannot follow that: upgrade it to 0.3.0 or later");
        }
    }

    private static bool IsRelease(EntryRow row) =>
        row.Class == EntryClass.Roster && CircleEntry.Decode(row.Entry).Body.Change?.Action == RosterAction.Release;

    private static PublicCircle Describe(Roster roster) => new()
    {
        Circle = roster.Circle,
        Terms = roster.Terms,
        Creator = roster.Creator,
        Members = (uint)roster.ListJoined().Count(),
        RosterHash = roster.Hash,
        Name = roster.Name,
    };

    private static MailboxStatus Classify(Membership circle, Tie tie, bool isBlocked)
    {
        var member = circle.Member;
        if (member.Other == member.Person) return MailboxStatus.Active;
        if (isBlocked) return MailboxStatus.Hidden;
        return circle.Kind switch
        {
            CircleKind.Friends => tie == Tie.Friend ? MailboxStatus.Active : MailboxStatus.Hidden,
            CircleKind.Notices => MailboxStatus.Active,
            CircleKind.Direct when circle.IsAccepted is { } isAccepted =>
                isAccepted ? MailboxStatus.Active : MailboxStatus.Hidden,
            CircleKind.Direct => tie == Tie.None ? MailboxStatus.Request : MailboxStatus.Active,
            _ => member.Until > 0 ? MailboxStatus.Active : MailboxStatus.Request,
        };
    }

    /// <summary>A replica's entries have their stamps from the home.</summary>
    private async Task Stamp(IEnumerable<LoggedEntry> entries, Roster roster, CancellationToken cancellation)
    {
        if (roster.Terms.Home != await home.GetName(cancellation)) return;
        var stamps = await home.GetStamps(cancellation);
        foreach (var logged in entries) stamps.Apply(logged);
    }

    /// <summary>Lists the person's times as a member that a page may reach into.</summary>
    private async Task<List<MemberRow>> ListStays(
        Membership membership, ReadEntriesRequest request, CancellationToken cancellation)
    {
        List<MemberRow> former = membership.Kind.IsNamed()
            ? await store.Read(sql => MemberTable.ListFormer(sql, membership.Member.Person, request.Circle), cancellation)
            : [];
        return former.Append(membership.Member)
            .Where(stay => stay.Since > 0 && (stay.Until == 0 || stay.Until > request.After))
            .Select(stay => request.SinceInvitation && stay.Invited > 0 ? stay with { Since = stay.Invited } : stay)
            .ToList();
    }

    private async Task<bool> MayRead(Reader reader, Membership circle, CancellationToken cancellation) =>
        circle.Kind != CircleKind.Friends
        || circle.Member.Other == circle.Member.Person
        || await ReadTies(reader, [circle], cancellation) is [Tie.Friend];

    private async Task<List<Tie>> ReadTies(Reader reader, List<Membership> circles, CancellationToken cancellation)
    {
        var keys = circles.Select(circle => Did.Parse(circle.Member.Other))
            .SelectMany(other => new[] { SocialKey.Friendship(reader.Person, other), StateKey.Edge(reader.Person, other) });
        var values = await chain.Read(reader.Origin, keys, cancellation);
        return [.. values.Chunk(2).Select(pair => ToTie(pair[0], pair[1]))];

        static Tie ToTie(byte[]? friendship, byte[]? edge)
        {
            if (friendship is not null && FriendshipRecord.FromBytes(friendship).IsAccepted) return Tie.Friend;
            return edge is null ? Tie.None : Tie.Followed;
        }
    }

    /// <summary>How the reader stands to the other person of a circle.</summary>
    private enum Tie
    {
        None,
        Followed,
        Friend,
    }
}
