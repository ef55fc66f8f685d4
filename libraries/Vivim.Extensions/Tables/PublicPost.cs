using Vivim.Protocol;
using Vivim.Protocol.Keys;

namespace Vivim.Extensions;

/// <summary>A post that is neither deleted nor taken down, in its latest revision. It may have labels.</summary>
/// <param name="Time">That of its block.</param>
/// <param name="Text">A stranger's text.</param>
/// <param name="Tags">In lower case, without the number sign.</param>
public sealed record PublicPost(Hash256 Id, Did Author, DateTimeOffset Time, string Text, IReadOnlyList<string> Tags)
{
    /// <summary>The post that it answers, if any.</summary>
    public Hash256? ReplyTo { get; init; }
}
