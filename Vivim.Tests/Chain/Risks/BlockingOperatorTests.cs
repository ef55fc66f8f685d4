using Vivim.Chain.Risks;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;
using Vivim.Tests.Gateway;
using Vivim.Tests.Ledger;

namespace Vivim.Tests.Chain.Risks;

/// <summary>Each digit stands for a validator of power 1, and names its peer. 0 is this node, and ? is unknown.</summary>
public sealed class BlockingOperatorTests
{
    [Theory]
    [InlineData("0000", "this node's operator, who holds 100%")]
    [InlineData("012", "this node's operator, who holds 33%", "the operator ann (did:key:", "the operator of did:key:")]
    [InlineData("0123")]
    [InlineData("01123", "and 1 more), who holds 40%")]
    [InlineData("012?")]
    [InlineData("01??", "cannot tell who runs 2 validators with 50%")]
    public void An_operator_with_a_third_of_the_power_is_named(string peers, params string[] expected)
    {
        var peerOf = peers.Index().ToDictionary(one => Person.KeyOf($"v{one.Index}").PublicKey, one => one.Item);
        var names = PeerFile.ParseOperators(
            $"# ann\n/dns4/a.test/tcp/1/p2p/{PeerNetwork.IdOf(1)}\n/dns4/appended.test/tcp/1/p2p/{PeerNetwork.IdOf(2)}");
        var operators = new BlockingOperators([.. peerOf.Keys.Where(key => peerOf[key] == '0')], ListSpeakers);

        var risks = operators.Describe(new ValidatorSet(peerOf.Keys.Select(key => new Validator(key, 1))), names).ToList();

        Assert.Equal(expected.Length, risks.Count);
        Assert.All(expected, part => Assert.Single(risks, risk => risk.Contains(part, StringComparison.Ordinal)));

        IReadOnlyList<PeerId> ListSpeakers(PublicKey key) => peerOf[key] == '?' ? [] : [PeerNetwork.IdOf(peerOf[key] - '0')];
    }
}
