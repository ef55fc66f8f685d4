using Vivim.Protocol.Circles;
using Vivim.Protocol.Keys;

namespace Vivim.Protocol.Feeds;

/// <summary>What a preference of the kind PUSH can turn off: a kind of push, or one chat.</summary>
public static class PushNames
{
    /// <summary>A private message, or an invitation to a circle.</summary>
    public const string Message = "message";

    /// <summary>The start of a call.</summary>
    public const string Call = "call";

    /// <summary>A public post that mentions or answers the person.</summary>
    public const string Mention = "mention";

    /// <summary>An AI client's request that awaits the person's approval.</summary>
    public const string Approval = "approval";

    private const string CirclePrefix = "circle:";

    /// <summary>The kinds of push.</summary>
    public static IReadOnlyList<string> Kinds { get; } = [Message, Call, Mention, Approval];

    /// <summary>Names the chat of a circle. That of two people is named by the other's DID.</summary>
    public static string OfCircle(string id) => CirclePrefix + id;

    /// <summary>Whether a name is a kind or a chat.</summary>
    public static bool IsValid(string name) => name.StartsWith(CirclePrefix, StringComparison.Ordinal)
        ? CircleFields.IsId(name[CirclePrefix.Length..])
        : Kinds.Contains(name) || (Did.TryParse(name, out var person) && person.Method == DidMethod.Vivim);
}
