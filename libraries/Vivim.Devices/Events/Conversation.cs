using Vivim.Protocol.Circles;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;

namespace Vivim.Devices.Events;

/// <summary>
/// Builds and reads <see cref="SocialMessage.Conversation"/>. Two people at different operators write to two direct
/// circles, one at each home, and both belong to one conversation.
/// </summary>
internal static class Conversation
{
    private const string CirclePrefix = "circle:";
    private const string FriendsPrefix = "friends:";

    /// <summary>The direct messages with a person.</summary>
    public static string With(Did person) => person.ToString();

    /// <summary>The messages and posts of a circle.</summary>
    public static string OfCircle(string id) => CirclePrefix + id;

    /// <summary>A person's posts to their friends.</summary>
    public static string OfFriends(Did author) => FriendsPrefix + author;

    /// <summary>Returns the id of the conversation's circle, or null if it is of another kind.</summary>
    public static string? FindCircle(string conversation) =>
        conversation.StartsWith(CirclePrefix, StringComparison.Ordinal) ? conversation[CirclePrefix.Length..] : null;

    /// <summary>Whether the conversation is one person's posts to friends.</summary>
    public static bool IsOfFriends(string conversation) => conversation.StartsWith(FriendsPrefix, StringComparison.Ordinal);

    /// <summary>
    /// Where a person's reply or reaction to a message goes. For a friend's post, that is to its author alone, since
    /// the author's other friends may be strangers to the person.
    /// </summary>
    public static string ForAnswer(SocialMessage message, Did person) =>
        IsOfFriends(message.Conversation) && message.Sender != With(person) ? message.Sender : message.Conversation;

    internal static string OfFriends(string author) => FriendsPrefix + author;

    internal static bool IsValid(string conversation) => FindCircle(conversation) is { } id
        ? CircleFields.IsId(id)
        : Did.TryParse(IsOfFriends(conversation) ? conversation[FriendsPrefix.Length..] : conversation, out _);

    /// <summary>Archives and notices have no conversation, and get an empty text.</summary>
    internal static string Of(Roster roster, string self) => roster.Terms.Kind switch
    {
        CircleKind.Direct => roster.PeerOf(self),
        CircleKind.Friends => FriendsPrefix + roster.Creator,
        CircleKind.Archive or CircleKind.Notices => "",
        _ => OfCircle(roster.Circle),
    };
}
