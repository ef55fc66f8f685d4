using System.Collections.Frozen;
using Vivim.Protocol;
using Vivim.Protocol.Content;
using Vivim.Protocol.Keys;

namespace Vivim.Social.Takedowns;

/// <summary>The takedowns in force at one moment.</summary>
/// <param name="Reasons">By the hash of each target.</param>
/// <param name="Files">The texts and files of all targets.</param>
public sealed record TakedownList(IReadOnlyDictionary<Hash256, string> Reasons, IReadOnlySet<Cid> Files)
{
    /// <summary>What readers are told in place of a text.</summary>
    public const string Notice = "the operator has taken it down";

    /// <summary>No takedowns.</summary>
    public static readonly TakedownList Empty = new(FrozenDictionary<Hash256, string>.Empty, FrozenSet<Cid>.Empty);

    /// <summary>
    /// Why a text is taken down, or null. <see cref="Files"/> does not count, because a post can name another's text.
    /// </summary>
    /// <param name="post">Null for a profile.</param>
    public string? FindReason(Hash256? post, Did author, Cid document) =>
        Reasons.GetValueOrDefault(post ?? author.Identifier)
        ?? Reasons.GetValueOrDefault(author.Identifier)
        ?? Reasons.GetValueOrDefault(document.Digest);
}
