using Vivim.Protocol;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Client;

// Friendships (docs/spec/friends.md).
public sealed partial class Person
{
    /// <summary>Where this person stands with another. The answer is the node's unverified claim.</summary>
    public Task<V1.Friendship> GetFriendshipAsync(Did person, CancellationToken cancellationToken = default) =>
        client.CallFriendsAsync(
            key,
            (friends, options) => friends.GetFriendshipAsync(new() { Person = $"{person}", MinHeight = client.MinHeight }, options),
            cancellationToken);

    /// <summary>
    /// Requests, accepts, declines or ends a friendship. From rules-version 5 on, only an acceptance and the end of a
    /// friendship are transactions. The receipt of any other step has no transaction id.
    /// </summary>
    /// <exception cref="VivimException">ALREADY_REQUESTED, NO_REQUEST, NOT_FRIENDS, or the node's refusal.</exception>
    public async Task<V1.TransactionReceipt> ChangeFriendshipAsync(
        Did person, V1.FriendshipStep step, CancellationToken cancellationToken = default)
    {
        var status = await client.GetStatusAsync(cancellationToken).ConfigureAwait(false);
        if (status.RulesVersion < FriendshipConsent.RulesVersion) return await ExecuteStepAsync(step).ConfigureAwait(false);

        var present = await GetFriendshipAsync(person, cancellationToken).ConfigureAwait(false);
        RequirePossible(step, present.State);
        if (step == V1.FriendshipStep.Accept)
        {
            V1.Befriend befriend = present.Consent is { } consent ? new() { Consent = consent } : new() { Person = $"{person}" };
            if (befriend.Consent is { Requester: var requester } && requester != $"{person}")
            {
                throw new VivimException("MALFORMED", "the node has answered with somebody else's request");
            }

            return await ExecuteNextAsync(Did, new() { Befriend = befriend }, cancellationToken).ConfigureAwait(false);
        }

        if (step == V1.FriendshipStep.Request)
        {
            var request = FriendshipConsent.Sign(key, Did, person, present.Height, client.Now, status.ChainId).ToMessage();
            await client.CallFriendsAsync(key, (friends, options) => friends.SendFriendRequestAsync(request, options), cancellationToken)
                .ConfigureAwait(false);
        }
        else if (present.Consent is not null)
        {
            V1.CloseFriendRequestRequest request = new() { Person = $"{person}" };
            await client.CallFriendsAsync(key, (friends, options) => friends.CloseFriendRequestAsync(request, options), cancellationToken)
                .ConfigureAwait(false);
        }
        else
        {
            return await ExecuteStepAsync(V1.FriendshipStep.End).ConfigureAwait(false);
        }

        return new V1.TransactionReceipt { Code = Succeeded, Height = present.Height };

        Task<V1.TransactionReceipt> ExecuteStepAsync(V1.FriendshipStep sent) =>
            ExecuteNextAsync(Did, new() { ChangeFriendship = new() { Person = $"{person}", Step = sent } }, cancellationToken);
    }

    /// <summary>A transaction that fails would still show everybody whom it was about.</summary>
    private static void RequirePossible(V1.FriendshipStep step, V1.FriendState state)
    {
        var code = step switch
        {
            V1.FriendshipStep.Request => state == V1.FriendState.Unspecified ? ReceiptCode.Ok : ReceiptCode.AlreadyRequested,
            V1.FriendshipStep.End => state is V1.FriendState.Friends or V1.FriendState.Outgoing ? ReceiptCode.Ok : ReceiptCode.NotFriends,
            V1.FriendshipStep.Accept or V1.FriendshipStep.Decline => state == V1.FriendState.Incoming ? ReceiptCode.Ok : ReceiptCode.NoRequest,
            _ => throw new ArgumentOutOfRangeException(nameof(step)),
        };
        if (code == ReceiptCode.Ok) return;
        var reason = UpperSnakeCase.Of($"{code}");
        throw new VivimException(reason, WhyFailed(new V1.TransactionReceipt { Code = reason }));
    }
}
