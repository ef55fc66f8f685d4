using Google.Protobuf;
using Vivim.Devices.Events;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;
using static Vivim.Tests.Social.Messaging.Vectors.Cast;

namespace Vivim.Tests.Social.Messaging.Vectors;

/// <summary>What a message key signs beside entries.</summary>
internal static class SignatureVectors
{
    public static List<CredentialVector> MakeCredentials()
    {
        var identity = Issue(Alice, SigningDomain.LeafCredential, ChainId);
        var installation = Alice.Installation;
        return
        [
            new("by the signing key", identity, installation, Alice.Did, Alice.KeyDid),
            new(
                "by a key that only the chain can refuse",
                Issue(Bob, SigningDomain.LeafCredential, ChainId),
                installation,
                Alice.Did,
                Bob.KeyDid),
            new("for another installation", identity, Bob.Installation),
            new("with another person", [.. Bob.Identifier.Bytes, .. identity[32..]], installation),
            new("with another key", [.. identity[..32], .. Bob.Key.PublicKey.Bytes, .. identity[64..]], installation),
            new("of another chain", Issue(Alice, SigningDomain.LeafCredential, OtherChainId), installation),
            new("in another domain", Issue(Alice, SigningDomain.CircleEntry, ChainId), installation),
            new("with a byte too few", identity[..^1], installation),
            new("with a byte too many", [.. identity, 0], installation),
        ];

        static byte[] Issue(Actor signer, SigningDomain domain, string chainId)
        {
            var signature = signer.Key.Sign(domain.Frame(chainId, [.. Alice.Identifier.Bytes, .. Alice.Installation]));
            return [.. Alice.Identifier.Bytes, .. signer.Key.PublicKey.Bytes, .. signature.Bytes];
        }
    }

    public static List<VoteVector> MakeVotes()
    {
        var poll = DeriveId("poll");
        var vote = Polls.Sign(poll, Alice.Did, 1, Alice.Key, ChainId);
        return
        [
            new("a vote", poll, Alice.Did, vote.ToByteArray(), IsValid: true),
            new("in another poll", DeriveId("other"), Alice.Did, vote.ToByteArray(), IsValid: false),
            new("of another person", poll, Bob.Did, vote.ToByteArray(), IsValid: false),
            Forged("for another option", new PollVote(vote) { Option = 0 }),
            Forged("with another key", new PollVote(vote) { Key = Bob.KeyDid }),
            Forged("without a signature", new PollVote(vote) { Signature = ByteString.Empty }),
            Forged("of another chain", Polls.Sign(poll, Alice.Did, 1, Alice.Key, OtherChainId)),
        ];

        VoteVector Forged(string name, PollVote forged) => new(name, poll, Alice.Did, forged.ToByteArray(), IsValid: false);
    }
}
