using System.Net;
using Vivim.Transport.WebRtc.Ice;
using Vivim.Transport.WebRtc.Stun;

namespace Vivim.Tests.Transport.WebRtc;

/// <summary>Two agents in virtual time. For brevity, both know a path by the same address.</summary>
public sealed class IceCoreTests
{
    private static readonly IceCredentials Ann = new("ann", "ann's password");
    private static readonly IceCredentials Bob = new("bob", "bob's password");
    private static readonly IcePath Direct = new(IPEndPoint.Parse("192.0.2.1:5000"));
    private static readonly IcePath Relayed = new(IPEndPoint.Parse("192.0.2.2:5000"));

    private readonly Queue<(bool IsForAnn, IcePath Path, byte[] Bytes)> sent = new();
    private readonly IceCore ann;
    private IceCore bob;
    private Func<IcePath, bool> passes = _ => true;
    private TimeSpan now;
    private UInt128 ids;
    private int datagrams;

    public IceCoreTests()
    {
        ann = new IceCore(
            Ann, Bob, isControlling: true, () => ++ids, (path, bytes) => sent.Enqueue((false, path, bytes)));
        bob = new IceCore(
            Bob, Ann, isControlling: false, () => ++ids, (path, bytes) => sent.Enqueue((true, path, bytes)));
        ann.AddPath(Direct, new Candidate(CandidateKind.Host, Direct.Remote, 2));
        ann.AddPath(Relayed, new Candidate(CandidateKind.Relayed, Relayed.Remote, 1));
    }

    [Fact]
    public void A_direct_path_wins_even_if_the_relay_answers_a_second_earlier()
    {
        passes = path => path == Relayed || now > TimeSpan.FromSeconds(0.6);

        RunUntil(() => ann.Selected is not null && bob.Selected is not null);

        Assert.Equal((Direct, Direct, false), (ann.Selected, bob.Selected, ann.IsRelayed));
    }

    [Fact]
    public void The_relay_is_the_last_resort()
    {
        passes = path => path == Relayed;

        RunUntil(() => ann.Selected is not null && bob.Selected is not null);

        Assert.Equal((Relayed, Relayed, true), (ann.Selected, bob.Selected, ann.IsRelayed));
        Assert.InRange(now, IceCore.RelayDelay, TimeSpan.FromSeconds(2));
    }

    [SeededProperty(cases: 20)]
    public void Both_agree_on_a_path_and_keep_it_through_loss(int seed)
    {
        var random = new Random(seed);
        var test = new IceCoreTests { passes = _ => random.NextDouble() > 0.1 };

        test.RunUntil(() => test.now > TimeSpan.FromMinutes(1));

        Assert.NotNull(test.ann.Selected);
        Assert.Equal(test.ann.Selected, test.bob.Selected);
        Assert.False(test.ann.HasLostConsent(test.now) || test.bob.HasLostConsent(test.now));
    }

    [Fact]
    public void A_dead_path_ends_at_both_ends_within_30_seconds()
    {
        RunUntil(() => now > TimeSpan.FromSeconds(10));
        passes = _ => false;

        RunUntil(() => ann.HasLostConsent(now) && bob.HasLostConsent(now));

        Assert.InRange(now.TotalSeconds - 10, 20, 26);
    }

    [Fact]
    public void A_wrong_password_gets_no_path_and_a_silent_address_gets_few_checks()
    {
        bob = new IceCore(
            Bob with { Password = "another" }, Ann, isControlling: false, () => ++ids, (_, _) => Assert.Fail());

        RunUntil(() => now > TimeSpan.FromMinutes(1));

        Assert.Null(ann.Selected);
        Assert.False(bob.IsProven(Direct));
        Assert.Equal(20, datagrams);
    }

    private void RunUntil(Func<bool> condition)
    {
        while (!condition())
        {
            Assert.True(now < TimeSpan.FromMinutes(2), "stuck");
            now += IceCore.Pace;
            ann.Tick(now);
            bob.Tick(now);
            for (; sent.TryDequeue(out var next); datagrams++)
            {
                if (!passes(next.Path)) continue;
                (next.IsForAnn ? ann : bob).Receive(StunCodec.Decode(next.Bytes), next.Path, now);
            }
        }
    }
}
