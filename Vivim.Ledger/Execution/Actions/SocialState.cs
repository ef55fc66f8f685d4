using Vivim.Ledger.State;
using Vivim.Protocol;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;

namespace Vivim.Ledger.Execution.Actions;

/// <summary>What the rules of the social actions look up.</summary>
internal static class SocialState
{
    public static PostRecord? Post(this IStateReader state, in Hash256 id) =>
        state.Get(SocialKey.Post(id)) is { } bytes ? PostRecord.FromBytes(bytes) : null;

    public static bool IsRegistered(this IStateReader state, in Did person) => state.Get(StateKey.Identity(person)) is not null;

    /// <summary>The author of a post, or the person with this identifier. Null if the target is neither.</summary>
    public static Did? OwnerOf(this IStateReader state, in Hash256 target) =>
        state.Post(target)?.Author ?? (new Did(DidMethod.Vivim, target) is var person && state.IsRegistered(person) ? person : null);

    /// <summary>Why nobody can reply to a post, quote it or react to it.</summary>
    public static ReceiptCode WhyGone(PostRecord? post) => post is null ? ReceiptCode.PostUnknown : ReceiptCode.PostDeleted;
}
