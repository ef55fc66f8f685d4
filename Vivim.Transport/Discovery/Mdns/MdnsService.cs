using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using Vivim.Extensions;
using Vivim.Protocol.Encoding;
using Vivim.Transport.Addressing;
using Vivim.Transport.Libp2p;
using Vivim.Transport.Streams;

namespace Vivim.Transport.Discovery.Mdns;

/// <summary>Finds peers on the local IPv4 networks by multicast DNS, and answers their queries. Thread-safe.</summary>
internal sealed class MdnsService(MultiTransport transport, PeerDirectory directory) : IDisposable
{
    /// <summary>In ticks. The first queries come at 1, 2, 4 and so on (RFC 6762 §5.2).</summary>
    private const int QueryInterval = 64;

    private static readonly IPEndPoint Group = new(IPAddress.Parse("224.0.0.251"), 5_353);

    private readonly Socket socket = new(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
    private readonly string instance = RandomNumberGenerator.GetHexString(32, lowercase: true);
    private readonly TokenBuckets packets = new(burst: 32, TimeSpan.FromMilliseconds(100), transport.Context.Clock);
    private readonly HashSet<IPAddress> joined = [];
    private readonly byte[] buffer = new byte[MdnsCodec.MaxBytes];
    private volatile bool isAsked;
    private int ticks;

    public IReadOnlyList<Loop> Loops => [Loop.Every(TimeSpan.FromSeconds(1), "mdns-send", Tick), new("mdns-receive", Receive)];

    /// <exception cref="SocketException">The port is taken by a program that does not share it.</exception>
    public void Start()
    {
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.ReuseAddress, true);
        socket.SetSocketOption(SocketOptionLevel.IP, SocketOptionName.MulticastTimeToLive, byte.MaxValue);
        socket.Bind(new IPEndPoint(IPAddress.Any, Group.Port));
    }

    public void Dispose() => socket.Dispose();

    /// <summary>One address of each interface that is up.</summary>
    private static IEnumerable<IPAddress> ListInterfaces() => NetworkInterface.GetAllNetworkInterfaces()
        .Where(device => device.OperationalStatus != OperationalStatus.Down)
        .Select(device => device.GetIPProperties().UnicastAddresses.Select(own => own.Address)
            .FirstOrDefault(own => own.AddressFamily == AddressFamily.InterNetwork))
        .OfType<IPAddress>();

    /// <summary>Answers go out here, so that no flood of queries draws more than one a second (RFC 6762 §6).</summary>
    private async Task Tick(CancellationToken stopping)
    {
        ticks++;
        var isQueryDue = ticks % QueryInterval == 0 || (ticks < QueryInterval && int.IsPow2(ticks));
        var isAnswerDue = isAsked;
        isAsked = false;
        if (!isQueryDue && !isAnswerDue) return;
        foreach (var own in ListInterfaces())
        {
            try
            {
                await SendFrom(own, isQueryDue, isAnswerDue, stopping);
            }
            catch (SocketException e)
            {
                transport.Context.Log.LogDebug("mDNS cannot use {Address}: {Failure}", own, e.Message);
            }
        }
    }

    private async Task SendFrom(IPAddress own, bool isQueryDue, bool isAnswerDue, CancellationToken stopping)
    {
        if (joined.Add(own))
        {
            socket.SetSocketOption(
                SocketOptionLevel.IP, SocketOptionName.AddMembership, new MulticastOption(Group.Address, own));
        }

        socket.SetSocketOption(SocketOptionLevel.IP, SocketOptionName.MulticastInterface, own.GetAddressBytes());
        if (isQueryDue) await socket.SendToAsync(MdnsCodec.EncodeQuery(), Group, stopping);
        var addresses = transport.BoundAddresses
            .Where(address => own.Equals(HostAddress.Parse(address)?.EndPoint?.Address)).ToList();
        if (!isAnswerDue || addresses.Count == 0) return;
        await socket.SendToAsync(
            MdnsCodec.EncodeAnswer(instance, addresses.Select(one => one.WithPeer(transport.Self))), Group, stopping);
    }

    private async Task Receive(LoopStep step)
    {
        try
        {
            var next = socket.ReceiveMessageFromAsync(buffer, new IPEndPoint(IPAddress.Any, 0), step.Cancellation).AsTask();
            await step.Idle(next);
            var received = await next;

            // A unicast packet may have come from anywhere, with any sender (RFC 6762 §11).
            if (received.PacketInformation.Address.Equals(Group.Address)
                && received.RemoteEndPoint is IPEndPoint sender
                && packets.TryTake($"{sender.Address}"))
            {
                Take(MdnsCodec.Decode(buffer.AsSpan(0, received.ReceivedBytes)), sender.Address);
            }
        }
        catch (MalformedException e)
        {
            transport.Context.Log.LogTrace("an mDNS packet is ignored: {Failure}", e.Message);
        }
    }

    /// <summary>A host may name only itself, or this machine's other interfaces if it is this machine.</summary>
    private void Take(MdnsPacket packet, IPAddress sender)
    {
        if (packet.IsQuery) isAsked = true;
        if (packet.Addresses.Count == 0) return;
        var local = ListInterfaces().ToList();
        List<IPAddress> allowed = local.Contains(sender) ? local : [sender];
        var own = packet.Addresses.Where(address =>
            allowed.Exists(ip => ip.Equals(HostAddress.Parse(address)?.EndPoint?.Address)));
        foreach (var peer in own.GroupBy(address => address.Peer.GetValueOrDefault(), address => address.WithoutPeer()))
        {
            directory.AddCandidate(new PeerHint(peer.Key, [.. peer], Subnet.Of(peer.First())) { IsFirstHand = true });
        }
    }
}
