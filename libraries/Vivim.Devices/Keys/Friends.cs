using Vivim.Client;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;

namespace Vivim.Devices.Keys;

/// <summary>Lists a person's friends with proofs, so that no operator can slip one in.</summary>
internal static class Friends
{
    private const int MaxFriends = 20_000;
    private const int ProofBatchSize = 100;

    public static async Task<List<string>> ProveAsync(
        VivimClient client, GenesisFile genesis, Did person, CancellationToken cancellation)
    {
        HashSet<Did> listed = [];
        var token = "";
        do
        {
            var page = await client.People().ListFriendsAsync(person, pageToken: token, cancellationToken: cancellation);
            var before = listed.Count;
            listed.UnionWith(page.Profiles.Select(profile => Did.Parse(profile.Did)));
            token = listed.Count > before ? page.NextPageToken : "";
        }
        while (token.Length > 0 && listed.Count < MaxFriends);

        List<string> friends = [];
        foreach (var batch in listed.Chunk(ProofBatchSize))
        {
            var facts = await client.ProveFactsAsync(
                batch.Select(friend => SocialKey.Friendship(person, friend)), genesis, cancellation);
            friends.AddRange(
                from friend in batch
                where facts.ValueOf(SocialKey.Friendship(person, friend)) is { } value
                    && FriendshipRecord.FromBytes(value.Span).IsAccepted
                select friend.ToString());
        }

        return friends;
    }
}
