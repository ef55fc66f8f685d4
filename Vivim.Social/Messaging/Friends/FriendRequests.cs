using System.Runtime.CompilerServices;
using Vivim.Actors.Residents;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;
using Vivim.Social.Feeds;
using Vivim.Social.Messaging.Entities;
using Vivim.Social.Messaging.Operators;
using Vivim.Social.Messaging.Queries;
using Vivim.Social.Messaging.Tables;
using Vivim.Social.Messaging.V1;
using Vivim.Storage.Tables;
using Friendship = Vivim.Protocol.V1.Friendship;
using FriendState = Vivim.Protocol.V1.FriendState;

namespace Vivim.Social.Messaging.Friends;

/// <summary>
/// Holds the friend requests of this operator's people. Each read judges them by the chain's present state, so one that was
/// accepted, or whose key was revoked, needs no write to end. Thread-safe.
/// </summary>
internal sealed class FriendRequests(IChainState chain, EntityContext context, Routes routes, HomeKey home, IResidents residents)
    : IFriendRequests
{
    private const int PageSize = 64;

    private static readonly TimeSpan MaxLifetime = TimeSpan.FromDays(90);

    /// <summary>Null if this cluster talks to no other operator.</summary>
    public required FriendRequestRelay? Relay { get; init; }

    public async Task<bool> ArePrivate(string origin, CancellationToken cancellation) =>
        await chain.ReadRulesVersion(origin, cancellation) >= FriendshipConsent.RulesVersion;

    public async Task<Friendship> GetFriendship(Reader reader, Did other, CancellationToken cancellation)
    {
        var person = reader.Person;
        var values = await chain.Read(reader.Origin, [SocialKey.Friendship(person, other)], cancellation);
        var friendship = new Friendship { Height = chain.Height };
        if (values is [{ } bytes])
        {
            var record = FriendshipRecord.FromBytes(bytes);
            friendship.State = record.IsAccepted ? FriendState.Friends : Orient(record.Requester);
            return friendship;
        }

        // If both have asked, each can accept.
        var rows = await context.Store.Read(
            sql => new[] { FriendRequestTable.Find(sql, other, person), FriendRequestTable.Find(sql, person, other) }, cancellation);
        if (await KeepValid(reader.Origin, [.. rows.OfType<FriendRequestRow>().Where(row => !row.IsClosed)], cancellation)
            is [var open, ..])
        {
            friendship.State = Orient(open.Consent.Requester);
            friendship.Consent = open.Consent.ToMessage();
        }

        return friendship;

        FriendState Orient(Did requester) => requester == person ? FriendState.Outgoing : FriendState.Incoming;
    }

    public async Task Send(Reader reader, Protocol.V1.FriendConsent message, CancellationToken cancellation)
    {
        if (!await ArePrivate(reader.Origin, cancellation))
        {
            throw ErrorReason.UnknownAction.Because(
                $"private friend requests need rules-version {FriendshipConsent.RulesVersion}; to activate the next version, "
                + "each validator runs: vivim validators activate-rules VERSION --height N");
        }

        var consent = Verify(message);
        if (consent.Requester != reader.Person) throw ErrorReason.InvalidArgument.Because("the requester must be the caller");
        await chain.Require(consent.Height, cancellation);
        var present = await GetFriendship(reader, consent.Addressee, cancellation);
        if (consent.ToMessage().Equals(present.Consent)) return;
        if (present.State != FriendState.Unspecified) throw ErrorReason.AlreadyRequested.Because();
        if ((await Judge(reader.Origin, [consent], cancellation))[0] is var code and not ReceiptCode.Ok) throw Explain(code);

        await Store(sql => FriendRequestTable.Put(sql, new(consent, IsClosed: false, context.NowMs), chain.Height, isDue: true));
        await Announce(consent.Requester, consent.Addressee, cancellation);
    }

    public async Task Close(Reader reader, Did other, CancellationToken cancellation)
    {
        await Store(sql => FriendRequestTable.Close(sql, reader.Person, other, context.NowMs));
        await Announce(reader.Person, other, cancellation);
    }

    public async IAsyncEnumerable<OpenRequest> ListOpen(
        Reader reader, FriendState direction, EventCursor? before, [EnumeratorCancellation] CancellationToken cancellation)
    {
        var isIncoming = direction == FriendState.Incoming;
        while (await context.Store.Read(ListPage, cancellation) is [.., var last] rows)
        {
            foreach (var row in await KeepValid(reader.Origin, rows, cancellation))
            {
                yield return new OpenRequest(isIncoming ? row.Consent.Requester : row.Consent.Addressee, row.Cursor, row.ChangedMs);
            }

            if (rows.Count < PageSize) yield break;
            before = last.Cursor;
        }

        List<FriendRequestRow> ListPage(Sql sql) => FriendRequestTable.ListUnclosed(sql, reader.Person, isIncoming, before, PageSize);
    }

    /// <summary>Takes a request, or its end, from another operator. One that no longer counts is dropped.</summary>
    /// <exception cref="CallRefusedException">It is malformed, or neither of its persons has a mailbox here.</exception>
    public async Task Receive(FriendRequestNews news, string origin, CancellationToken cancellation)
    {
        var consent = Verify(news.Consent ?? new());
        await chain.Require(consent.Height, cancellation);
        if (!await ConcernsResident(consent, cancellation))
        {
            throw ErrorReason.NotAResident.Because("neither person of this request has a mailbox here");
        }

        if (await Judge(origin, [consent], cancellation) is not [ReceiptCode.Ok]) return;
        var row = new FriendRequestRow(consent, news.IsClosed, context.NowMs);
        await Store(sql => IsNews(row, FriendRequestTable.Find(sql, consent.Requester, consent.Addressee))
            ? FriendRequestTable.Put(sql, row, chain.Height, isDue: false)
            : 0);
        Signal(consent.Requester, consent.Addressee);
    }

    /// <summary>Operators repeat what they send, and in any order. A later consent wins, and for the same one its end.</summary>
    private static bool IsNews(FriendRequestRow received, FriendRequestRow? known)
    {
        if (known is null) return true;
        if (received.Consent == known.Consent) return received.IsClosed && !known.IsClosed;
        return received.Consent.Height == known.Consent.Height
            ? received.Consent.ExpiresMs > known.Consent.ExpiresMs
            : received.Consent.Height > known.Consent.Height;
    }

    private static CallRefusedException Explain(ReceiptCode code) => code switch
    {
        ReceiptCode.PersonUnknown => ErrorReason.PersonNotFound.Because("that person is not registered, or is yourself"),
        ReceiptCode.PersonDeleted => ErrorReason.PersonNotFound.Because("that person has deleted their account"),
        ReceiptCode.AlreadyRequested => ErrorReason.AlreadyRequested.Because(),
        _ => ErrorReason.SignerNotAuthorized.Because(
            "the consent has expired, is older than the end of your last friendship, or its key lacks the permission 'friend'"),
    };

    private FriendshipConsent Verify(Protocol.V1.FriendConsent message)
    {
        FriendshipConsent consent;
        try
        {
            consent = FriendshipConsent.FromMessage(message);
        }
        catch (MalformedException e)
        {
            throw ErrorReason.InvalidArgument.Because(e.Message);
        }

        if (!consent.IsSigned(chain.ChainId)) throw ErrorReason.BadSignature.Because("the consent is not signed for this chain");
        return consent.ExpiresMs <= context.NowMs + (long)MaxLifetime.TotalMilliseconds
            ? consent
            : throw ErrorReason.InvalidArgument.Because($"a request expires within {MaxLifetime.Days} days; check this device's clock");
    }

    private async Task<bool> ConcernsResident(FriendshipConsent consent, CancellationToken cancellation)
    {
        var self = await home.GetName(cancellation);
        foreach (var (person, name) in await routes.Find([$"{consent.Addressee}", $"{consent.Requester}"], cancellation))
        {
            if (name == self && await residents.MayLiveHere(Did.Parse(person), cancellation)) return true;
        }

        return false;
    }

    private async Task<List<FriendRequestRow>> KeepValid(string origin, List<FriendRequestRow> rows, CancellationToken cancellation)
    {
        var codes = await Judge(origin, rows.ConvertAll(row => row.Consent), cancellation);
        return [.. rows.Where((_, i) => codes[i] == ReceiptCode.Ok)];
    }

    /// <summary>What accepting each consent in the next block would give.</summary>
    private async Task<List<ReceiptCode>> Judge(string origin, List<FriendshipConsent> consents, CancellationToken cancellation)
    {
        if (consents.Count == 0) return [];
        var values = await chain.Read(origin, consents.SelectMany(ConsentCore.ListKeys), cancellation);
        var ofEach = values.Chunk(values.Count / consents.Count);
        return [.. consents.Zip(ofEach, (consent, own) => ConsentCore.Judge(consent, own, chain.Height + 1, context.NowMs))];
    }

    private Task<int> Store(Func<Sql, int> write) => context.Store.Commit(write, FriendRequestTable.LockName);

    /// <summary>Tells the devices here, and the other operator, of a change that one of the two has made here.</summary>
    private async Task Announce(Did one, Did other, CancellationToken cancellation)
    {
        Signal(one, other);
        if (Relay is not null) await Relay.DeliverNow(one, other, cancellation);
    }

    /// <summary>Both persons' devices hear of it as of any change of their mailboxes.</summary>
    private void Signal(Did one, Did other) => context.Signals.Publish(
        [ChangeSignals.OfFriendRequests(one), ChangeSignals.OfFriendRequests(other), $"{one}", $"{other}"]);
}
