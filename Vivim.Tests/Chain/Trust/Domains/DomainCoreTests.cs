using Vivim.Chain.Trust.Domains;
using Vivim.Ledger.Execution.Claims;

namespace Vivim.Tests.Chain.Trust.Domains;

public sealed class DomainCoreTests
{
    private static readonly Person Alice = new("alice");

    [Theory]
    [InlineData("did=ALICE,v=spf1|did=ALICE", true, "is right")]
    [InlineData(" \"did= ALICE\" ,did=ALICE", true, "is right")]
    [InlineData("v=spf1|", false, "has no TXT record")]
    [InlineData("did=BOB", false, "names did:vivim:")]
    [InlineData("did=<script>", false, "names no valid DID")]
    [InlineData("did=ALICE,did=BOB", false, "keep only one")]
    [InlineData("did=ALICE|did=BOB", null, "the resolvers contradict each other")]
    [InlineData("did=ALICE|", null, "the resolvers contradict each other")]
    [InlineData("did=ALICE|slow", null, "a resolver did not answer")]
    public void Each_kind_of_answer_gets_a_verdict_and_a_reason(string resolvers, bool? isSeen, string reason)
    {
        var answers = resolvers.Replace("ALICE", $"{Alice.Did}").Replace("BOB", $"{new Person("bob").Did}").Split('|')
            .Select(
                records => records == "slow" ? new TxtAnswer([], "did not answer") : new TxtAnswer(records.Split(',')));

        var finding = DomainCore.Evaluate(Alice.Did, "alice.example", [.. answers]);

        Assert.Equal(isSeen, finding.IsSeen);
        Assert.Contains(reason, finding.Reason);
    }

    [Theory]
    [InlineData(true, 0, true)]
    [InlineData(true, 1_499, true)]
    [InlineData(true, 1_500, false)]
    [InlineData(false, 1_001, true)]
    [InlineData(false, 1_000, false)]
    [InlineData(null, 1_001, false)]
    public void A_validator_attests_only_news_and_renewals(bool? isSeen, long attestedUntilMs, bool attests)
    {
        var validator = Alice.Key.PublicKey;
        var claim = new DomainClaim("alice.example", 0, 0, [new Attestation(validator, attestedUntilMs)]);

        Assert.Equal(attests, DomainCore.NeedsAttestation(new Finding(isSeen, ""), claim, validator, nowMs: 1_000, attestationMs: 1_000));
    }

    [Theory]
    [InlineData(1_000, 0, 5_000)]
    [InlineData(400_000, 0, 100_000)]
    [InlineData(40_000_000, 0, 3_600_000)]
    [InlineData(1_000, 2_000, 3_600_000)]
    public void A_pending_claim_is_checked_ever_less_often(long nowMs, long verifiedUntilMs, long pauseMs) =>
        Assert.Equal(
        pauseMs, DomainCore.GetPauseMs(
            new DomainClaim("alice.example", 0, verifiedUntilMs, []), nowMs, 3_600_000, 172_800_000));
}
