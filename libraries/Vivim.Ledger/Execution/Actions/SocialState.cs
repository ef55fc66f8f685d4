using Vivim.Ledger.State;
using Vivim.Protocol;
using Vivim.Protocol.Content;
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

    /// <summary>The post that an action on an id concerns: a repost stands for its original, even once it is taken back.</summary>
    public static Hash256 Resolve(this BlockEffects block, in Hash256 id) =>
        block.Rules.HasReposts && block.State.Post(id) is { IsRepost: true, Quote: { } original } ? original.Id : id;

    /// <summary>Why a person cannot reply to a post, quote it, repost it or react to it. Ok if nothing keeps them.</summary>
    public static ReceiptCode CheckResponse(this IStateReader state, PostRecord post, in Did person) =>
        state.IsDeleted(post.Author) ? ReceiptCode.PersonDeleted
        : state.Blocks(post.Author, person) ? ReceiptCode.Blocked
        : ReceiptCode.Ok;

    /// <summary>Why an author cannot mention some persons. Ok if nothing keeps them.</summary>
    public static ReceiptCode CheckMentions(this IStateReader state, IReadOnlyList<Did> mentions, Did author) =>
        !mentions.All(mention => state.IsRegistered(mention)) ? ReceiptCode.PersonUnknown
        : mentions.Any(mention => state.Blocks(mention, author)) ? ReceiptCode.Blocked
        : ReceiptCode.Ok;

    /// <summary>Whether one person blocks another publicly. Before rules-version 5, nobody does.</summary>
    public static bool Blocks(this IStateReader state, in Did blocker, in Did blocked) =>
        state.Get(SocialKey.Block(blocker, blocked)) is not null;

    /// <summary>Refuses the files by which the rules know a repost.</summary>
    public static Refusal? CheckFiles(PostFiles files, BlockTerms terms) => terms.Rules.HasReposts && files.IsNone
        ? new Refusal(RefusalReason.Malformed, "a document cannot be empty: to pass a post on, send a Repost")
        : null;

    public static bool IsRegistered(this IStateReader state, in Did person) => state.Get(StateKey.Identity(person)) is not null;

    public static DeletionRecord? DeletionOf(this IStateReader state, in Did person) =>
        person.Method == DidMethod.Vivim ? DeletionRecord.FromState(state.Get(SocialKey.Deletion(person))) : null;

    public static bool IsDeleted(this IStateReader state, in Did person) => state.DeletionOf(person) is not null;

    /// <summary>Whether a post is somebody else's reply in a thread that a person has begun.</summary>
    public static bool IsReplyToThreadOf(this IStateReader state, PostRecord post, in Did person) =>
        post.Author != person && post.Thread is { } thread && state.Post(thread)?.Author == person;

    /// <summary>Why a thread's author keeps a person from replying. Ok if they do not.</summary>
    public static ReceiptCode CheckReply(this IStateReader state, in Did person, in Hash256 thread)
    {
        var first = Invariant.Present(state.Post(thread), "a thread has a first post");
        if (state.Blocks(first.Author, person)) return ReceiptCode.Blocked;
        if (state.Get(SocialKey.ReplyLimit(thread)) is not [var limit]) return ReceiptCode.Ok;
        var isFollowed = state.Get(StateKey.Edge(first.Author, person)) is not null;
        return first.AcceptsReplyOf(person, (V1.ReplyLimit)limit, isFollowed) ? ReceiptCode.Ok : ReceiptCode.RepliesLimited;
    }

    /// <summary>The author of a post, or the person with this identifier. Null if the target is neither.</summary>
    public static Did? OwnerOf(this IStateReader state, in Hash256 target) =>
        state.Post(target)?.Author ?? (new Did(DidMethod.Vivim, target) is var person && state.IsRegistered(person) ? person : null);

    /// <summary>Why nobody can reply to a post, quote it or react to it.</summary>
    public static ReceiptCode WhyGone(PostRecord? post) => post is null ? ReceiptCode.PostUnknown : ReceiptCode.PostDeleted;
}
