using System.Net;
using Vivim.Transport.WebRtc.Ice;
using Vivim.Transport.WebRtc.Stun;

namespace Vivim.Tests.Transport.WebRtc;

/// <summary>The clients of a dual-stack TURN server, without sockets.</summary>
public sealed class IceServerTests
{
    private static readonly IPEndPoint V4 = IPEndPoint.Parse("192.0.2.1:3478");
    private static readonly IPEndPoint V6 = IPEndPoint.Parse("[2001:db8::1]:3478");

    private readonly List<(IPEndPoint To, StunMessage Request, TimeSpan At)> sent = [];
    private readonly IceServerGroup group;
    private TimeSpan now;

    public IceServerTests()
    {
        group = new IceServerGroup(
            new IceServer("turn.example", 3_478, "user", "password"),
            [V4, V6],
            () => (UInt128)sent.Count,
            (to, request) => sent.Add((to, StunCodec.Decode(request), now)));
        Run(seconds: 0.1);
    }

    [Fact]
    public void A_silent_address_gets_seven_requests_with_doubling_pauses()
    {
        Run(seconds: 600);

        Assert.Equal(
            [0, 400, 1_200, 2_800, 6_000, 12_400, 25_200],
            sent.Where(one => one.To.Equals(V4)).Select(one => (int)one.At.TotalMilliseconds));
        Assert.EndsWith("does not answer", group.Problem);
    }

    [Fact]
    public void One_address_suffices_and_a_later_one_does_not_allocate_again()
    {
        Answer(V6, StunMethod.Binding);
        Answer(V6, StunMethod.Allocate);
        Assert.True(group is { IsSettled: true, HasStraggler: true, Problem: null });

        Answer(V4, StunMethod.Binding);
        Run(seconds: 10);

        Assert.False(group.HasStraggler);
        Assert.Single(sent, one => one.Request.Method == StunMethod.Allocate);
    }

    [Fact]
    public void After_a_refusal_the_other_address_allocates()
    {
        Answer(V6, StunMethod.Binding);
        Answer(V4, StunMethod.Binding);
        Answer(V6, StunMethod.Allocate, StunClass.Error);
        Assert.False(group.IsSettled);

        Run(seconds: 0.1);
        Answer(V4, StunMethod.Allocate);

        Assert.Null(group.Problem);
    }

    [Fact]
    public void A_released_client_only_tries_to_give_its_allocation_back()
    {
        Answer(V6, StunMethod.Binding);
        Answer(V6, StunMethod.Allocate);
        sent.Clear();

        foreach (var client in group.Clients.Values) client.Release();
        Run(seconds: 600);

        Assert.Equal(Enumerable.Repeat(StunMethod.Refresh, 7), sent.Select(one => one.Request.Method));
    }

    private void Run(double seconds)
    {
        for (var end = now + TimeSpan.FromSeconds(seconds); now < end; now += TimeSpan.FromMilliseconds(100))
        {
            foreach (var client in group.Clients.Values) client.Tick(now);
        }
    }

    private void Answer(IPEndPoint from, StunMethod method, StunClass result = StunClass.Success)
    {
        var request = sent.FindLast(one => one.To.Equals(from)).Request;
        Assert.Equal(method, request.Method);
        var answer = new StunMessage(method, result, request.Id)
            .Add(StunAttribute.XorMappedAddress, from)
            .Add(StunAttribute.XorRelayedAddress, V4);
        group.Clients[from].Receive(answer, now);
    }
}
