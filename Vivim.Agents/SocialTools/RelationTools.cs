using System.Text.Json;
using Vivim.Agents.Accounts;
using Vivim.Chain.Queries;
using Vivim.Extensions;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.V1;
using Vivim.Social.Feeds;
using static Vivim.Agents.SocialTools.ToolArguments;

namespace Vivim.Agents.SocialTools;

/// <summary>
/// The tools that follow people and ask them for friendship. Neither fails if its goal is already reached.
/// </summary>
internal sealed class RelationTools(IChain chain, DurableSender sender, IFriendRequests friends)
{
    private const string Person = "did";
    private const string Unfollow = "unfollow";

    public IEnumerable<SocialTool> Create()
    {
        yield return new(SharedActs.Follow, Follow)
        {
            IsInEffect = (call, _, cancellation) => IsFollowInEffect(call, cancellation),
            Reverse = ReverseFollow,
            Undo = (arguments, _) =>
                Proposal.CreateCall(SocialToolNames.Follow, ReverseFollow(new ToolArguments(arguments))),
        };
        yield return new(SharedActs.SendFriendRequest, RequestFriendship)
        {
            IsInEffect = async (call, _, cancellation) => IsWanted(await FindFriendship(call, cancellation)),
        };
    }

    private static JsonElement ReverseFollow(ToolArguments follow) =>
        SocialJson.Serialize(new { did = follow.GetText(Person), unfollow = !follow.GetFlag(Unfollow) });

    private static bool IsWanted(Friendship friendship) => friendship.State is FriendState.Friends or FriendState.Outgoing;

    private async Task<object> Follow(SocialCall call, CancellationToken cancellation)
    {
        var did = $"{call.Arguments.GetPerson(Person)}";
        var isFollowing = !call.Arguments.GetFlag(Unfollow);
        var body = isFollowing
            ? new TransactionBody { Follow = new() { Followee = did } }
            : new TransactionBody { Unfollow = new() { Followee = did } };
        var sent = await sender.Send(call.Account, call.Key, new ChainAction(body), cancellation);
        return sent.Code switch
        {
            ReceiptCode.Ok or ReceiptCode.AlreadyFollowing or ReceiptCode.NotFollowing =>
                new { Did = did, Following = isFollowing },
            ReceiptCode.FolloweeUnknown => throw new NothingDoneException($"nobody is registered as {did}"),
            ReceiptCode.SelfFollow => throw new NothingDoneException("nobody can follow themselves"),
            _ => throw sent.ToFailure(),
        };
    }

    private async Task<bool> IsFollowInEffect(SocialCall call, CancellationToken cancellation)
    {
        var edge = await chain.Graph.Edge(
            call.Reader.Origin, call.Reader.Person, call.Arguments.GetPerson(Person), prove: false, cancellation);
        return (edge.Value is null) == call.Arguments.GetFlag(Unfollow);
    }

    private async Task<object> RequestFriendship(SocialCall call, CancellationToken cancellation)
    {
        var other = call.Arguments.GetPerson(Person);
        var friendship = await FindFriendship(call, cancellation);
        if (!IsWanted(friendship))
        {
            var sent = await TakeNextStep(call, other, friendship, cancellation);
            if (sent?.Code == ReceiptCode.PersonUnknown) throw new NothingDoneException($"no other person is registered as {other}");
            friendship = await FindFriendship(call, cancellation);
            if (sent is { Code: not ReceiptCode.Ok } && !IsWanted(friendship)) throw sent.ToFailure();
        }

        return new { Did = $"{other}", Friendship = friendship.State == FriendState.Friends ? "friends" : "requested" };
    }

    /// <summary>Accepts the other's request, or else asks. Returns null if that took no transaction.</summary>
    private async Task<SentAction?> TakeNextStep(SocialCall call, Did other, Friendship present, CancellationToken cancellation)
    {
        var isAsked = present.State == FriendState.Incoming;
        TransactionBody body = new();
        if (!await friends.ArePrivate(call.Reader.Origin, cancellation))
        {
            body.ChangeFriendship = new() { Person = $"{other}", Step = isAsked ? FriendshipStep.Accept : FriendshipStep.Request };
        }
        else if (isAsked)
        {
            body.Befriend = present.Consent is { } consent ? new() { Consent = consent } : new() { Person = $"{other}" };
        }
        else
        {
            await Ask(call, other, present.Height, cancellation);
            return null;
        }

        return await sender.Send(call.Account, call.Key, new ChainAction(body), cancellation);
    }

    private async Task Ask(SocialCall call, Did other, ulong height, CancellationToken cancellation)
    {
        try
        {
            await friends.Send(call.Reader, call.Account.SignFriendRequest(other, height), cancellation);
        }
        catch (CallRefusedException e) when (!e.Reason.IsTemporary)
        {
            throw new NothingDoneException(e.Message);
        }
    }

    private Task<Friendship> FindFriendship(SocialCall call, CancellationToken cancellation) =>
        friends.GetFriendship(call.Reader, call.Arguments.GetPerson(Person), cancellation);
}
