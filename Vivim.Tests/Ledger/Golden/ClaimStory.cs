using Vivim.Protocol.Identities;
using static Vivim.Tests.Ledger.ClaimTests;

namespace Vivim.Tests.Ledger.Golden;

/// <summary>Makes the golden chain of domains and linked keys.</summary>
internal static class ClaimStory
{
    private const string Domain = "ann.example";

    public static TestChain Make()
    {
        // One of three validators is exactly a third, which does not yet verify a domain.
        var chain = new GovernedChain(validators: 3, terms: GovernedChain.Terms with { AttestationMs = 60_000 });
        var ann = chain.Register("ann");
        var buyer = chain.Register("buyer");
        foreach (var owner in new[] { ann, buyer })
        {
            chain.Expect("OK", owner, Claim(Domain));
            chain.Expect("OK", chain.Validators[0], Attest(owner, Domain));
            chain.Expect("OK", chain.Validators[1], Attest(owner, Domain));
        }

        chain.Expect("OK", chain.Validators[2], Attest(buyer, "other.example"));
        chain.Expect("OK", chain.Validators[1], Attest(buyer, Domain, isSeen: false));
        chain.Chain.NextTimeMs += 60_000;
        chain.Expect("OK", chain.Validators[2], Attest(buyer, Domain));
        chain.Expect("OK", buyer, Claim("other.example"));
        chain.Expect("OK", ann, Claim(""));
        chain.Expect("DOMAIN_UNKNOWN", ann, Claim(""));

        var keys = Enumerable.Range(0, 9).Select(i => Person.KeyOf($"linked {i}")).ToList();
        chain.Expect("NO_CONSENT", ann, Link(keys[0], KeyEndorsement.Link, buyer.Did));
        foreach (var key in keys[..8]) chain.Expect("OK", ann, Link(key, KeyEndorsement.Link, ann.Did));
        chain.Expect("ALREADY_LINKED", ann, Link(keys[0], KeyEndorsement.Link, ann.Did));
        chain.Expect("TOO_MANY_LINKS", ann, Link(keys[8], KeyEndorsement.Link, ann.Did));
        chain.Expect("OK", ann, Unlink(keys[0]));
        chain.Expect("LINK_UNKNOWN", ann, Unlink(keys[0]));
        return chain.Chain;
    }
}
