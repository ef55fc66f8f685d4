using Vivim.Ledger.State;
using Vivim.Protocol;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Ledger.Execution.Actions;

/// <summary>What the rules of the social actions look up.</summary>
internal static class SocialState
{
    public static PostRecord? Post(this IStateReader state, in Hash256 id) =>
        state.Get(SocialKey.Post(id)) is { } bytes ? PostRecord.FromBytes(bytes) : null;

    public static bool IsRegistered(this IStateReader state, in Did person) => state.Get(StateKey.Identity(person)) is not null;

    public static DeletionRecord? DeletionOf(this IStateReader state, in Did person) =>
        person.Method == DidMethod.Vivim ? DeletionRecord.FromState(state.Get(SocialKey.Deletion(person))) : null;

    public static bool IsDeleted(this IStateReader state, in Did person) => state.DeletionOf(person) is not null;

    /// <summary>Whether a post is somebody else's reply in a thread that a person has begun.</summary>
    public static bool IsReplyToThreadOf(this IStateReader state, PostRecord post, in Did person) =>
        post.Author != person && post.Thread is { } thread && state.Post(thread)?.Author == person;

    /// <summary>Whether a thread's limit lets a person reply.</summary>
    public static bool MayReply(this IStateReader state, in Did person, in Hash256 thread)
    {
        if (state.Get(SocialKey.ReplyLimit(thread)) is not [var limit]) return true;
        var first = Invariant.Present(state.Post(thread), "a thread has a first post");
        var isFollowed = state.Get(StateKey.Edge(first.Author, person)) is not null;
        return first.AcceptsReplyOf(person, (V1.ReplyLimit)limit, isFollowed);
    }

    /// <summary>The author of a post, or the person with this identifier. Null if the target is neither.</summary>
    public static Did? OwnerOf(this IStateReader state, in Hash256 target) =>
        state.Post(target)?.Author ?? (new Did(DidMethod.Vivim, target) is var person && state.IsRegistered(person) ? person : null);

    /// <summary>Why nobody can reply to a post, quote it or react to it.</summary>
    public static ReceiptCode WhyGone(PostRecord? post) => post is null ? ReceiptCode.PostUnknown : ReceiptCode.PostDeleted;
}
