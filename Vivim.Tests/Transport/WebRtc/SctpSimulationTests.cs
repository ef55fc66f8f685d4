using Vivim.Transport.WebRtc.Sctp;

namespace Vivim.Tests.Transport.WebRtc;

public sealed class SctpSimulationTests
{
    private const int MessageBytes = 16 << 10;

    [SeededProperty(cases: 40)]
    public void All_bytes_arrive_in_order_and_both_ends_close_whatever_the_path_does(int seed)
    {
        var random = new Random(seed);
        var link = new SimulatedLink(seed)
        {
            Loss = random.NextDouble() * 0.2,
            Duplication = random.NextDouble() * 0.1,
            Jitter = TimeSpan.FromMilliseconds(random.Next(20)),
        }.Open();
        var there = new Transfer(link.Opener, link.Acceptor, random, random.Next(200_000));
        var back = new Transfer(link.Acceptor, link.Opener, random, random.Next(200_000));

        link.RunUntil(() => there.Step() & back.Step());
        link.Opener.Channel.Close();
        link.RunUntil(() => link.Opener.Channel.IsClosed && link.Acceptor.Channel.IsClosed);

        Assert.Equal((0, 0), (link.Opener.Sctp.Sender.BufferedBytes, link.Acceptor.Sctp.Receiver.HeldBytes));
    }

    [Fact]
    public void The_sender_fills_a_bottleneck_without_flooding_it()
    {
        const int Bytes = 20_000_000;
        var delay = TimeSpan.FromMilliseconds(20);
        var link = new SimulatedLink(seed: 1) { BytesPerSecond = 2_000_000, Delay = delay }.Open();
        var transfer = new Transfer(link.Opener, link.Acceptor, new Random(1), Bytes);

        link.RunUntil(transfer.Step);

        Assert.InRange(Bytes / link.Now.TotalSeconds / link.BytesPerSecond, 0.8, 1);
        Assert.InRange(link.Opener.Sctp.Sender.Retransmissions, 1, Bytes / PacketWriter.MaxPayloadBytes / 50);
    }

    [Fact]
    public void On_a_slow_link_the_last_byte_written_arrives_within_seconds()
    {
        var link = new SimulatedLink(seed: 1) { BytesPerSecond = 60_000 }.Open();
        var transfer = new Transfer(link.Opener, link.Acceptor, new Random(1), 1 << 20);
        link.RunUntil(() => transfer.Step() || transfer.IsWritten);
        var writtenAt = link.Now;

        link.RunUntil(transfer.Step);

        Assert.InRange((link.Now - writtenAt).TotalSeconds, 0, 4);
    }

    [Fact]
    public void At_two_percent_loss_the_rate_is_near_that_of_TCP()
    {
        const int Bytes = 5_000_000;
        var link = new SimulatedLink(seed: 1) { Loss = 0.02, Delay = TimeSpan.FromMilliseconds(20) }.Open();
        var transfer = new Transfer(link.Opener, link.Acceptor, new Random(1), Bytes);

        link.RunUntil(transfer.Step);

        // The formula of Mathis et al. (1997) for a sender that halves its window at each loss.
        var expected = PacketWriter.MaxPayloadBytes / 0.040 * Math.Sqrt(1.5 / link.Loss);
        Assert.InRange(Bytes / link.Now.TotalSeconds / expected, 0.6, 1.3);
    }

    [Fact]
    public void A_reader_that_stalls_for_minutes_holds_back_the_writer_and_loses_nothing()
    {
        var link = new SimulatedLink(seed: 1).Open();
        var transfer = new Transfer(link.Opener, link.Acceptor, new Random(1), 4 << 20);

        link.RunUntil(() =>
        {
            transfer.Write();
            return link.Now > TimeSpan.FromMinutes(2);
        });

        Assert.InRange(
            link.Acceptor.Sctp.Receiver.HeldBytes, ReceiverCore.WindowBytes, ReceiverCore.WindowBytes + 2_000);
        Assert.InRange(
            link.Opener.Sctp.Sender.BufferedBytes,
            SenderCore.MaxUnsentBytes,
            SenderCore.MaxUnsentBytes + (2 * MessageBytes));
        link.RunUntil(transfer.Step);
        Assert.InRange(link.Now, TimeSpan.FromSeconds(120), TimeSpan.FromSeconds(123));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(1_400)]
    public void A_sender_that_ignores_the_window_cannot_make_the_receiver_hold_more_than_twice_of_it(int payloadBytes)
    {
        var receiver = new ReceiverCore(firstTsn: 0);

        foreach (var tsn in Enumerable.Range(2_000, 100_000).Concat(Enumerable.Range(0, 100_000)))
        {
            receiver.Accept(new DataChunk((uint)tsn, 1, 0, 53, DataFlags.None, new byte[payloadBytes]), TimeSpan.Zero);
        }

        Assert.InRange(receiver.HeldBytes, ReceiverCore.WindowBytes, 2 * (ReceiverCore.WindowBytes + payloadBytes));
    }

    [Fact]
    public void An_end_that_acknowledges_nothing_is_given_up()
    {
        var link = new SimulatedLink(seed: 1).Open();
        link.Loss = 1;
        link.Opener.Channel.Send([1]);

        link.RunUntil(() => link.Opener.Sctp.EndReason is not null);

        Assert.Equal("the other end has acknowledged nothing for 60 s", link.Opener.Sctp.EndReason);
        Assert.InRange(link.Opener.Sctp.Sender.Retransmissions, 10, 50);
    }

    [Fact]
    public void A_second_channel_is_closed_and_the_first_goes_on()
    {
        var link = new SimulatedLink(seed: 1).Open();
        var opener = link.Opener.Sctp;

        opener.Sender.Enqueue(stream: 3, sequence: 0, protocol: 50, [3, 0, 1, 0, 0, 0, 0, 0, 0, 0, 0, 0]);
        opener.Sender.Enqueue(stream: 3, sequence: 1, protocol: 53, [9, 9]);
        link.Opener.Channel.Send([1]);
        link.RunUntil(() => !link.Acceptor.Sctp.Resets.IsIdle);
        link.RunUntil(() => link.Acceptor.Sctp.Resets.IsIdle);

        var read = new byte[10];
        Assert.Equal([1], read[..link.Acceptor.Channel.Read(read)]);
        Assert.False(link.Opener.Channel.IsClosing);
        Assert.Equal(0, link.Acceptor.Sctp.Receiver.HeldBytes);
    }

    [Fact]
    public void A_packet_with_another_tag_cannot_abort_an_association()
    {
        var link = new SimulatedLink(seed: 1).Open();
        Chunk[] abort = [new OpaqueChunk(ChunkType.Abort, [])];

        link.Opener.Sctp.Receive(new SctpPacket(5_000, 5_000, Tag: 7, abort), link.Now);
        Assert.Null(link.Opener.Sctp.EndReason);

        link.Acceptor.Sctp.Abort("the test is over");
        link.RunFor(TimeSpan.FromSeconds(1));
        Assert.True(link.Opener.Channel.IsClosedByPeer);
    }

    /// <summary>Sends random bytes in messages of random sizes, and checks what arrives.</summary>
    private sealed class Transfer
    {
        private readonly SimulatedEnd from;
        private readonly SimulatedEnd to;
        private readonly Random random;
        private readonly byte[] bytes;
        private readonly byte[] buffer = new byte[5_000];
        private int written;
        private int read;

        public Transfer(SimulatedEnd from, SimulatedEnd to, Random random, int length)
        {
            this.from = from;
            this.to = to;
            this.random = random;
            bytes = new byte[length];
            random.NextBytes(bytes);
        }

        public bool IsWritten => written == bytes.Length;

        public void Write()
        {
            while (written < bytes.Length && from.Channel.HasRoom)
            {
                var wanted = random.Next(4) == 0 ? random.Next(1, 3_000) : MessageBytes;
                var count = Math.Min(bytes.Length - written, wanted);
                from.Channel.Send(bytes.AsSpan(written, count));
                written += count;
            }
        }

        /// <returns>Whether all has arrived.</returns>
        public bool Step()
        {
            Write();
            while (to.Channel.Read(buffer) is > 0 and var count)
            {
                Assert.True(bytes.AsSpan(read, count).SequenceEqual(buffer.AsSpan(0, count)), $"wrong bytes at {read}");
                read += count;
            }

            return read == bytes.Length;
        }
    }
}
