using Google.Protobuf;
using Vivim.Ledger.Execution.Claims;
using Vivim.Protocol.Identities;
using Vivim.Protocol.Keys;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Ledger;

public sealed class ClaimTests
{
    private const string Domain = "alice.example";

    private readonly StakedChain chain = new(terms: StakedChain.StakeTerms with { AttestationMs = 60_000 });

    private Did? Owner => DomainClaim.FindOwner(chain.State, Domain, chain.Chain.Ledger.Tip.TimeMs);

    internal static V1.TransactionBody Claim(string domain) => new() { ClaimDomain = new() { Domain = domain } };

    internal static V1.TransactionBody Attest(Person person, string domain, bool isSeen = true)
    {
        var attestation = new V1.DomainAttestation
        {
            Person = ByteString.CopyFrom(person.Did.Identifier.Bytes),
            Domain = ByteString.CopyFrom(DomainName.GetHash(domain).Bytes),
            IsSeen = isSeen,
        };
        return new() { AttestDomains = new() { Attestations = { attestation } } };
    }

    internal static V1.TransactionBody Link(SigningKey key, KeyEndorsement purpose, Did person) => new()
    {
        LinkKey = new()
        {
            Key = $"{Did.OfKey(key.PublicKey)}",
            Signature = ByteString.CopyFrom(purpose.Sign(key, person, TestChain.ChainId).Bytes),
        },
    };

    internal static V1.TransactionBody Unlink(SigningKey key) =>
        new() { UnlinkKey = new() { Key = $"{Did.OfKey(key.PublicKey)}" } };

    [Fact]
    public void A_domain_is_verified_while_more_than_a_third_of_the_power_has_seen_it_recently()
    {
        var alice = chain.Register("alice");
        chain.Expect("OK", alice, Claim(Domain));
        chain.Expect("NOT_AN_AUTHORITY", alice, Attest(alice, Domain));

        var firstMs = chain.Chain.NextTimeMs;
        AttestBy(0, alice);
        AttestBy(0, alice);
        chain.Expect("OK", chain.Validators[1], Attest(alice, "other.example"));
        Assert.Null(Owner);
        AttestBy(1, alice);
        Assert.Equal(alice.Did, Owner);

        chain.Chain.NextTimeMs = firstMs + 60_000;
        chain.Chain.Commit();
        Assert.Equal(alice.Did, Owner);
        chain.Chain.Commit();
        Assert.Null(Owner);
    }

    [Fact]
    public void A_claim_lapses_at_once_when_too_few_still_see_it_or_its_person_claims_another()
    {
        var alice = Verify("alice");
        chain.Expect("OK", alice, Claim(Domain));
        chain.Expect("OK", chain.Validators[2], Attest(alice, Domain, isSeen: false));
        Assert.Equal(alice.Did, Owner);

        chain.Expect("OK", chain.Validators[1], Attest(alice, Domain, isSeen: false));
        Assert.Null(Owner);
        AttestBy(3, alice);
        Assert.Equal(alice.Did, Owner);

        chain.Expect("OK", alice, Claim("other.example"));
        Assert.Null(Owner);
        Assert.Equal(0, DomainClaim.Read(chain.State, alice.Did)?.VerifiedUntilMs);
        chain.Expect("OK", alice, Claim(""));
        chain.Expect("DOMAIN_UNKNOWN", alice, Claim(""));
    }

    [Fact]
    public void A_domain_has_one_owner_and_a_mere_claim_takes_nothing_from_that()
    {
        var alice = Verify("alice");
        var squatter = chain.Register("squatter");
        chain.Expect("OK", squatter, Claim(Domain));
        chain.Expect("OK", squatter, Claim(""));
        Assert.Equal(alice.Did, Owner);

        var buyer = Verify("buyer");

        Assert.Equal(buyer.Did, Owner);
        Assert.False(DomainClaim.Read(chain.State, alice.Did)?.IsVerifiedAt(chain.Chain.Ledger.Tip.TimeMs));
    }

    [Theory]
    [InlineData(" https://Alice.Example/ ", "alice.example")]
    [InlineData("@alice.example.", "alice.example")]
    [InlineData("Bücher.example", "xn--bcher-kva.example")]
    [InlineData("bu\u0308cher.example", "xn--bcher-kva.example")]
    [InlineData("ａｌｉｃｅ。example。", "alice.example")]
    [InlineData("al\u00ADice\u200B.example\u200B", "alice.example")]
    [InlineData("faß.example", "xn--fa-hia.example")]
    [InlineData("FAẞ.example", "xn--fa-hia.example")]
    [InlineData("al\u200Dice.example", null)]
    [InlineData("a\u05D0.example", null)]
    [InlineData("alice.example／path", null)]
    [InlineData("localhost", null)]
    [InlineData("10.0.0.1", null)]
    [InlineData("a..example", null)]
    [InlineData("-a.example", null)]
    [InlineData("a_b.example", null)]
    [InlineData("alice.example/path", null)]
    [InlineData("", null)]
    public void People_may_type_a_domain_loosely_but_the_chain_takes_only_its_canonical_form(
        string typed, string? canonical)
    {
        Assert.Equal(canonical, DomainName.Parse(typed));
        if (typed.Length > 0) chain.Expect("MALFORMED", chain.Register("alice"), Claim(typed));
    }

    [Fact]
    public void A_key_is_linked_only_by_its_own_signature_for_that_person_and_purpose()
    {
        var alice = chain.Register("alice");
        var keys = Enumerable.Range(0, 9).Select(i => Person.KeyOf($"linked {i}")).ToList();

        chain.Expect("NO_CONSENT", alice, Link(keys[0], KeyEndorsement.Link, new Person("bob").Did));
        chain.Expect("NO_CONSENT", alice, Link(keys[0], KeyEndorsement.Operator, alice.Did));
        foreach (var key in keys[..8]) chain.Expect("OK", alice, Link(key, KeyEndorsement.Link, alice.Did));
        chain.Expect("ALREADY_LINKED", alice, Link(keys[0], KeyEndorsement.Link, alice.Did));
        chain.Expect("TOO_MANY_LINKS", alice, Link(keys[8], KeyEndorsement.Link, alice.Did));
        chain.Expect("OK", alice, Unlink(keys[0]));
        chain.Expect("LINK_UNKNOWN", alice, Unlink(keys[0]));

        Assert.Equal(keys[1..8].Select(key => key.PublicKey), LinkedKeys.Read(chain.State, alice.Did));
    }

    private Person Verify(string name)
    {
        var person = chain.Register(name);
        chain.Expect("OK", person, Claim(Domain));
        AttestBy(0, person);
        AttestBy(1, person);
        return person;
    }

    private void AttestBy(int validator, Person person) =>
        chain.Expect("OK", chain.Validators[validator], Attest(person, Domain));
}
