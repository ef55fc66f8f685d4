using Vivim.Transport.WebRtc.Channels;
using Vivim.Transport.WebRtc.Sctp;

namespace Vivim.Tests.Transport.WebRtc;

/// <summary>One end of a <see cref="SimulatedLink"/>.</summary>
internal sealed record SimulatedEnd(SctpCore Sctp, ChannelCore Channel);

/// <summary>Two associations in virtual time, on a path that loses, repeats, reorders and queues packets.</summary>
internal sealed class SimulatedLink
{
    private static readonly TimeSpan StepTime = TimeSpan.FromMilliseconds(1);

    private readonly Random random;
    private readonly PriorityQueue<(int To, byte[] Packet), (TimeSpan Arrival, long Order)> packets = new();
    private readonly TimeSpan[] busyUntil = new TimeSpan[2];
    private long sent;

    /// <param name="firstTsn">Of both ends. The default wraps around early.</param>
    public SimulatedLink(int seed, uint firstTsn = uint.MaxValue - 50)
    {
        random = new Random(seed);
        Opener = CreateEnd(index: 0, firstTsn, ownStream: 1);
        Acceptor = CreateEnd(index: 1, firstTsn, ownStream: null);
    }

    public SimulatedEnd Opener { get; }

    public SimulatedEnd Acceptor { get; }

    public TimeSpan Now { get; private set; }

    public double Loss { get; set; }

    public double Duplication { get; init; }

    public TimeSpan Delay { get; init; } = TimeSpan.FromMilliseconds(5);

    public TimeSpan Jitter { get; init; }

    public double BytesPerSecond { get; init; } = 1e9;

    /// <summary>A packet that would wait longer at the bottleneck is dropped.</summary>
    public TimeSpan MaxQueueing { get; init; } = TimeSpan.FromMilliseconds(20);

    /// <summary>Moves time on until a condition holds. The test fails if it takes more than a virtual hour.</summary>
    public void RunUntil(Func<bool> condition)
    {
        while (!condition())
        {
            Assert.True(Now < TimeSpan.FromHours(1), $"stuck: {Opener.Sctp.EndReason} {Acceptor.Sctp.EndReason}");
            Now += StepTime;
            while (packets.TryPeek(out var next, out var time) && time.Arrival <= Now)
            {
                packets.Dequeue();
                var end = next.To == 0 ? Opener : Acceptor;
                end.Sctp.Receive(SctpCodec.Decode(next.Packet), Now);
                end.Channel.Advance();
                end.Sctp.Transmit(Now);
            }

            Opener.Sctp.Transmit(Now);
            Acceptor.Sctp.Transmit(Now);
        }
    }

    public void RunFor(TimeSpan time)
    {
        var end = Now + time;
        RunUntil(() => Now >= end);
    }

    public SimulatedLink Open()
    {
        RunUntil(() => Opener.Channel.HasOpened && Acceptor.Channel.HasOpened);
        return this;
    }

    private SimulatedEnd CreateEnd(int index, uint firstTsn, ushort? ownStream)
    {
        var writer = new PacketWriter(5_000, 5_000, packet => Send(1 - index, packet));
        var sctp = new SctpCore((uint)index + 1, firstTsn, writer);
        return new SimulatedEnd(sctp, new ChannelCore(sctp, ownStream));
    }

    private void Send(int to, ReadOnlySpan<byte> packet)
    {
        var start = busyUntil[to] > Now ? busyUntil[to] : Now;
        if (random.NextDouble() < Loss || start - Now > MaxQueueing) return;
        busyUntil[to] = start + TimeSpan.FromSeconds(packet.Length / BytesPerSecond);
        do
        {
            packets.Enqueue((to, packet.ToArray()), (busyUntil[to] + Delay + (Jitter * random.NextDouble()), sent++));
        }
        while (random.NextDouble() < Duplication);
    }
}
