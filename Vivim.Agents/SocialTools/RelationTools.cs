using System.Text.Json;
using Vivim.Actors.Workers;
using Vivim.Agents.Accounts;
using Vivim.Agents.Behaviors;
using Vivim.Chain.Queries;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.V1;
using static Vivim.Agents.SocialTools.ToolArguments;

namespace Vivim.Agents.SocialTools;

/// <summary>
/// The tools that follow people and ask them for friendship. Neither fails if its goal is already reached.
/// </summary>
internal sealed class RelationTools(IChain chain, DurableSender sender)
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
            IsInEffect = async (call, _, cancellation) => IsWanted(call, await FindFriendship(call, cancellation)),
        };
    }

    private static JsonElement ReverseFollow(ToolArguments follow) =>
        SocialJson.Serialize(new { did = follow.GetText(Person), unfollow = !follow.GetFlag(Unfollow) });

    private static bool IsWanted(SocialCall call, FriendshipRecord? friendship) =>
        friendship is not null && (friendship.IsAccepted || friendship.Requester == call.Reader.Person);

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
        var did = $"{call.Arguments.GetPerson(Person)}";
        var friendship = await FindFriendship(call, cancellation);
        if (!IsWanted(call, friendship))
        {
            var step = friendship is null ? FriendshipStep.Request : FriendshipStep.Accept;
            var body = new TransactionBody { ChangeFriendship = new() { Person = did, Step = step } };
            var sent = await sender.Send(call.Account, call.Key, new ChainAction(body), cancellation);
            if (sent.Code == ReceiptCode.PersonUnknown)
            {
                throw new NothingDoneException($"no other person is registered as {did}");
            }

            friendship = await FindFriendship(call, cancellation);
            if (sent.Code != ReceiptCode.Ok && !IsWanted(call, friendship)) throw sent.ToFailure();
        }

        return new { Did = did, Friendship = friendship is { IsAccepted: true } ? "friends" : "requested" };
    }

    private async Task<FriendshipRecord?> FindFriendship(SocialCall call, CancellationToken cancellation)
    {
        var key = SocialKey.Friendship(call.Reader.Person, call.Arguments.GetPerson(Person));
        var found = await chain.State.Get(call.Reader.Origin, [key], cancellation);
        return found.Value[0] is { } bytes ? FriendshipRecord.FromBytes(bytes) : null;
    }
}
