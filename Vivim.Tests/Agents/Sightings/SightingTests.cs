using Vivim.Agents.Sightings;
using Vivim.Protocol;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;

namespace Vivim.Tests.Agents.Sightings;

public sealed class SightingTests : IDisposable
{
    private const long Now = 1_000_000;

    private static readonly Sighting Wave = new(SightingKind.SpamWave, Hash256.Of("post"u8));

    private readonly SigningKey[] keys = [.. Enumerable.Range(0, 5).Select(_ => SigningKey.Generate())];
    private readonly TallyCore core = new();

    /// <summary>The powers 1 to 4. The fifth key is a stranger's.</summary>
    private ValidatorSet Set => new(keys.Take(4).Select((key, i) => new Validator(key.PublicKey, (ulong)i + 1)));

    public void Dispose() => Array.ForEach(keys, key => key.Dispose());

    [Fact]
    public void A_report_verifies_only_unchanged_and_on_its_own_chain()
    {
        var unsigned = Report(0, Now, Wave);
        var bytes = (unsigned with { Signature = keys[0].Sign(SigningDomain.Sightings.Frame("a", unsigned.ToBody())) }).ToBytes();

        Assert.Equal([Wave], SightingReport.FromBytes(bytes).Sightings);
        Assert.True(SightingReport.FromBytes(bytes).IsSigned("a"));
        Assert.False(SightingReport.FromBytes(bytes).IsSigned("b"));
        bytes[^1] ^= 1;
        Assert.False(SightingReport.FromBytes(bytes).IsSigned("a"));
        Assert.Throws<MalformedException>(() => SightingReport.FromBytes(bytes.AsSpan(..^1)));
        Assert.Throws<MalformedException>(() => SightingReport.FromBytes(Report(0, Now, [.. Enumerable.Repeat(Wave, 17)]).ToBytes()));
    }

    [Fact]
    public void Votes_weigh_by_power_and_a_repeated_sighting_counts_once()
    {
        core.TryAdd(Report(0, Now, Wave, Wave, Wave), Set, Now);
        core.TryAdd(Report(1, Now, Wave, Wave with { Kind = (SightingKind)99 }, Wave with { Kind = SightingKind.ChainStalled }), Set, Now);
        Assert.Equal((30, false), Count(Now));

        core.TryAdd(Report(3, Now, Wave), Set, Now);
        Assert.Equal((70, true), Count(Now));
    }

    [Fact]
    public void An_operators_own_power_confirms_nothing()
    {
        core.TryAdd(Report(3, Now, Wave), Set, Now);

        Assert.False(Assert.Single(core.Count(Set, [keys[3].PublicKey], Now)).IsConfirmed);
    }

    [Fact]
    public void A_report_counts_until_it_is_replaced_or_old()
    {
        core.TryAdd(Report(2, Now, Wave), Set, Now);
        core.TryAdd(Report(3, Now, Wave), Set, Now);

        Assert.True(core.TryAdd(Report(3, Now + 2_000), Set, Now));
        Assert.False(core.TryAdd(Report(3, Now, Wave), Set, Now));
        Assert.Equal((30, false), Count(Now));
        Assert.Empty(core.Count(Set, [], Now + TallyCore.LifetimeMs));
    }

    [Theory]
    [InlineData(4, 5_000)]
    [InlineData(0, 1_999)]
    [InlineData(1, 60_001)]
    [InlineData(1, -120_000)]
    public void A_strangers_hasty_early_or_old_report_is_not_taken(int signer, long offsetMs)
    {
        core.TryAdd(Report(0, Now), Set, Now);

        Assert.False(core.TryAdd(Report(signer, Now + offsetMs, Wave), Set, Now));
    }

    [Fact]
    public void A_validator_is_silent_only_after_two_turns_without_a_signature_or_a_proposal()
    {
        var silence = new SilenceCore(Set);
        PublicKey[] fast = [keys[2].PublicKey, keys[3].PublicKey];

        for (var block = 0; block < 21; block++) silence.Add(block % 5 == 0 ? [keys[1].PublicKey, .. fast] : fast);
        Assert.Empty(silence.ListSilent());
        silence.Add(fast);
        Assert.Equal([keys[0].PublicKey], silence.ListSilent());
    }

    private SightingReport Report(int signer, long atMs, params Sighting[] sightings) => new(keys[signer].PublicKey, atMs, sightings);

    private (int Percent, bool IsConfirmed) Count(long nowMs)
    {
        var tally = Assert.Single(core.Count(Set, [], nowMs));
        return (tally.Percent, tally.IsConfirmed);
    }
}
