using Vivim.Actors.Peers;
using Vivim.Actors.Telemetry;
using Vivim.Protocol.Peers;

namespace Vivim.Tests.Actors.Peers;

public sealed class PeerRequestsTests
{
    private static readonly PeerId Member = new("akka.tcp://vivim@member:1");
    private static readonly PeerId Outsider = new("outsider");

    private readonly FakeTimeProvider time = new();
    private readonly ActivityMeter meter = TestMeter.Create();
    private readonly PeerRequests<string> requests;
    private ulong lastId;

    public PeerRequestsTests() => requests = new(meter, time);

    [Fact]
    public async Task Only_a_peer_that_was_asked_can_answer()
    {
        var ofMembers = Ask(PeerId.Members);
        requests.Complete(Outsider, lastId, "forged");
        requests.Complete(Member, lastId, "true");
        var ofOutsider = Ask(Outsider);
        requests.Complete(Member, lastId, "forged");
        time.Advance(TimeSpan.FromDays(1));

        Assert.Equal(("true", null), (await ofMembers, await ofOutsider));
        Assert.Equal((2, 1, 0), (meter.Calls, meter.Failures, meter.Backlog));
    }

    [Fact]
    public async Task An_answer_just_before_the_timeout_counts()
    {
        // Repeated, since the timer races the thread pool.
        for (var i = 0; i < 1_000; i++)
        {
            var asked = Ask(Member);
            requests.Complete(Member, lastId, "answer");
            time.Advance(TimeSpan.FromSeconds(1));
            Assert.Equal("answer", await asked);
        }

        Assert.Equal(0, meter.Failures);
    }

    [Fact]
    public async Task Silent_outsiders_fill_only_their_share_and_never_that_of_the_members()
    {
        const int PerPeer = PeerRequests<string>.MaxPerPeer;
        using var hangUp = new CancellationTokenSource();
        List<Task> waiting = [];
        for (var peer = 0; peer < 10; peer++)
        {
            waiting.AddRange(Enumerable.Range(0, PerPeer + 1).Select(
                _ => requests.Ask(new($"{peer}"), _ => { }, Timeout.InfiniteTimeSpan, hangUp.Token)));
            Assert.Equal(Math.Min((peer + 1) * PerPeer, PeerRequests<string>.MaxPending), meter.Backlog);
        }

        Assert.Null(await Ask(Outsider));
        Assert.Contains("too many requests", meter.Outage.Problem);
        var asked = Ask(Member);
        requests.Complete(Member, lastId, "answer");
        Assert.Equal("answer", await asked);

        await hangUp.CancelAsync();
        await Task.WhenAny(Task.WhenAll(waiting));
        Assert.Equal((0, null), (meter.Backlog, meter.Outage.Problem));
    }

    private Task<string?> Ask(PeerId peer) => requests.Ask(peer, id => lastId = id, TimeSpan.FromSeconds(1), default);
}
