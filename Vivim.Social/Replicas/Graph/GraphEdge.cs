using Vivim.Protocol;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using FriendState = Vivim.Protocol.V1.FriendState;

namespace Vivim.Social.Replicas.Graph;

/// <summary>A row that peers compare: one side of a friendship, or without a state a follow.</summary>
internal readonly record struct GraphEdge(Did From, Did To, FriendState State = FriendState.Unspecified)
{
    /// <summary>Its id in a set.</summary>
    public Hash256 Id => Hash256.Of(IsFollow ? ToKey() : [.. ToKey(), .. From.Identifier.Bytes, (byte)State]);

    private bool IsFollow => State == FriendState.Unspecified;

    /// <summary>Builds the state key from which the row derives.</summary>
    public byte[] ToKey() => IsFollow ? StateKey.Edge(From, To) : SocialKey.Friendship(From, To);
}
