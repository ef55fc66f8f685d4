using System.Collections.Concurrent;
using Microsoft.Extensions.Logging.Abstractions;
using Vivim.Actors.Tasks;
using Vivim.Faults.Network;
using Vivim.Faults.Processes;
using Vivim.Protocol.Peers;
using Vivim.Transport.Addressing;
using Vivim.Transport.Connections;
using Vivim.Transport.Libp2p;
using Vivim.Transport.Workers;

namespace Vivim.Tests.Transport;

/// <summary>
/// A sender reaches its peer through a router in a network namespace, whose iptables then drop one transport.
/// </summary>
[SystemTest(SystemPart.Transports)]
public sealed class FirewallTests
{
    /// <summary>The receiver's queue, and the one message that its handler holds.</summary>
    private const int MessagesThatFit = 257;

    /// <summary>Small, so that the sender's timeouts stay far away on a busy machine.</summary>
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(25);

    [NamespaceTheory]
    [LinkData(Link.Tcp)]
    [LinkData(Link.Http3ByCaddy)]
    [LinkData(Link.Http3Native)]
    public async Task A_rule_in_the_middle_of_a_send_moves_the_peer_to_WebSocket_and_the_message_arrives_once(Link first)
    {
        await using var network = await NamespaceNetwork.CreateAsync(nodes: 1, default);
        var router = network.AddressOf(1).Host;
        await SystemProgram.RunAsync(network.At(1, ["sh", "-c", "echo 1 > /proc/sys/net/ipv4/ip_forward"]));
        await AddRule(network, $"-t nat -A PREROUTING -d {router} -j DNAT --to {network.HostAddress}");
        await AddRule(network, "-t nat -A POSTROUTING -j MASQUERADE");
        await using var lab = new ProgramLab { Host = network.HostAddress, CertifiedHost = router };
        var sender = await lab.Start(first);
        var receiver = await lab.Start(first, Link.Wss);
        var routed = receiver.Addresses.Select(one => Multiaddr.Parse($"{one}".Replace(lab.Host, router))).ToList();
        var wanted = new WantedPeers(
            sender.Transport, sender.Book, new RetryPolicy(1, Step, Step, 0), lab.ClockOf(sender), NullLogger.Instance);
        sender.Loops.Start(wanted.Loop);
        wanted.Want(receiver.Id, routed);
        await Until(() => sender.Transport.Connections.Count == 1);
        var connection = sender.Transport.Connections[0];
        Assert.Equal(TransportLab.TypeOf(first), connection.Transport);

        var (topics, release) = await FillTheQueue(sender, receiver);
        var inbound = receiver.Transport.Connections[0];
        var before = inbound.Counts.BytesReceived;
        var payload = new byte[TransportMessage.MaxPayloadBytes];
        var sending = sender.Transport.Send(new TransportMessage(receiver.Id, "crossing", payload), default);
        await Until(() => inbound.Counts.BytesReceived - before > payload.Length);
        var blocked = HostAddress.Parse(routed[0])!;
        await AddRule(network, $"-A FORWARD -p {blocked.Network} -m multiport --ports {blocked.Port} -j DROP");
        // The receiver now takes the message, and its acknowledgement is dropped.
        release.SetResult();
        await Until(() => topics.Contains("crossing"));
        await lab.AdvanceUntil(sender, TimeSpan.FromSeconds(1), () => connection.Closed.IsCompleted);
        Assert.IsType<SendResult.Queued>(await sending);

        await lab.AdvanceUntil(sender, Step, () => sender.Transport.Connections.Count == 1);
        _ = sender.Transport.Send(new TransportMessage(receiver.Id, "after", default), default);
        await lab.AdvanceUntil(sender, Step, () => topics.Contains("after"));
        Assert.Equal(["crossing", "after"], topics.Skip(MessagesThatFit));
        var resentOver = receiver.Transport.Connections.Single(one => one.Transport == TransportType.WebSocket);
        Assert.True(resentOver.Counts.BytesReceived > payload.Length, "the message was not sent again");
        Assert.Equal(
            $"connected over websocket, because {connection.Transport.ToName()} at {routed[0]} has failed "
            + "(its connection broke: the peer has not answered a ping for 15 s)",
            sender.Transport.ExplainChoice(receiver.Id));
    }

    private static Task Until(Func<bool> condition) => Eventually.Async(() => Task.FromResult(condition()));

    private static Task AddRule(NamespaceNetwork network, string rule) =>
        SystemProgram.RunAsync(network.At(1, ["iptables", .. rule.Split(' ')]));

    /// <summary>While its queue is full, a receiver holds a further message without acknowledging it.</summary>
    private static async Task<(ConcurrentQueue<string> Topics, TaskCompletionSource Release)> FillTheQueue(
        TestPeer sender, TestPeer receiver)
    {
        var topics = new ConcurrentQueue<string>();
        var release = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        receiver.Transport.OnMessage(message =>
        {
            topics.Enqueue(message.Topic);
            return release.Task;
        });
        for (var i = 0; i < MessagesThatFit; i++)
        {
            await sender.Transport.Send(new TransportMessage(receiver.Id, "filler", default), default);
        }

        return (topics, release);
    }

    private sealed class NamespaceTheoryAttribute : TheoryAttribute
    {
        public NamespaceTheoryAttribute() => Skip = NamespaceNetwork.Missing!;
    }
}
