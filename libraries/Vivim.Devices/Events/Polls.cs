using Google.Protobuf;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;

namespace Vivim.Devices.Events;

/// <summary>Signs and verifies votes, so that anybody who is shown a poll can check its tally.</summary>
internal static class Polls
{
    /// <summary>The option that consents in a poll with <see cref="Poll.ShareWith"/>.</summary>
    public const uint Allow = 0;

    /// <summary>Whether the vote's key has signed it for this poll and person. Whose key that is, the chain says.</summary>
    /// <param name="poll">The id of the poll's message.</param>
    public static bool Verify(string poll, string person, PollVote vote, string chainId) =>
        Did.TryParseKey(vote.Key, out var key)
        && vote.Signature.Length == Signature.Size
        && key.Verifies(Frame(poll, person, vote.Option, chainId), new Signature(vote.Signature.Span));

    internal static PollVote Sign(string poll, string person, uint option, SigningKey key, string chainId) => new()
    {
        Option = option,
        Key = Did.OfKey(key.PublicKey).ToString(),
        Signature = ByteString.CopyFrom(key.Sign(Frame(poll, person, option, chainId)).Bytes),
    };

    /// <summary>Adds a vote, unless it is late, names no option, or is not its person's first.</summary>
    /// <param name="sequence">Of the vote's entry. Call it in that order.</param>
    internal static void Count(Poll poll, string person, PollVote vote, ulong sequence)
    {
        if (vote.Option >= poll.Options.Count || sequence / 1_000 >= (ulong)poll.ClosesMs) return;
        if (poll.Votes.All(counted => counted.Person != person)) poll.Votes.Add(new PollVote(vote) { Person = person });
    }

    private static byte[] Frame(string poll, string person, uint option, string chainId) =>
        SigningDomain.PollVote.Frame(chainId, new CanonicalWriter().Text(poll).Text(person).U32(option).Written);
}
