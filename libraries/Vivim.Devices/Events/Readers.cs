using Google.Protobuf;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;

namespace Vivim.Devices.Events;

/// <summary>Records for whom one of the person's events was meant, so that only they can get it again.</summary>
internal static class Readers
{
    private const int IdBytes = 16;

    /// <summary>The archive holds the list with each post, so a longer one is not kept.</summary>
    private const int MaxListed = 1_000;

    /// <summary>Names the members as a message's recipients, and for an own event all others in the roster too.</summary>
    public static void Record(ReceivedEvent record, MessageEvent sent, Roster roster, string self)
    {
        var others = roster.Members.Where(member => member.Person != sent.Sender).ToList();
        if (sent.Message is not null)
        {
            record.Recipients.AddRange(others.Where(member => member.Role >= CircleRole.Member).Select(one => one.Person));
        }

        if (sent.Sender != self || roster.Terms.Kind == CircleKind.Friends) return;
        Record(record, [.. others.Select(member => member.Person).Except(record.Recipients)]);
    }

    /// <summary>Names the persons who may read an event beside its recipients.</summary>
    public static void Record(ReceivedEvent record, IReadOnlyList<string> persons)
    {
        if (persons.Count <= MaxListed) record.Readers = ByteString.CopyFrom([.. persons.SelectMany(Identify)]);
    }

    /// <summary>Whether the event was meant for a person, as far as its record says.</summary>
    public static bool Include(ReceivedEvent record, string person)
    {
        if (record.Conversation == person || record.Recipients.Contains(person)) return true;
        var id = Identify(person);
        return record.Readers.Chunk(IdBytes).Any(listed => listed.AsSpan().SequenceEqual(id));
    }

    /// <summary>Whether a post is for friends, and a conversation is between its author and one of them.</summary>
    public static bool MayAnswerIn(ReceivedEvent post, string conversation, string self) =>
        post.Conversation == Conversation.OfFriends(self)
            ? Did.TryParse(conversation, out _) && (!post.HasReaders || Include(post, conversation))
            : post.Conversation == Conversation.OfFriends(conversation);

    public static int Count(ReceivedEvent record) => record.Recipients.Count + (record.Readers.Length / IdBytes);

    private static byte[] Identify(string person) => Did.Parse(person).Identifier.Bytes[..IdBytes].ToArray();
}
