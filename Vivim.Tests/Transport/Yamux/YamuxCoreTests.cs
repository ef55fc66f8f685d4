using Vivim.Protocol.Encoding;
using Vivim.Transport.Yamux;
using static Vivim.Tests.Transport.Yamux.YamuxFrame;

namespace Vivim.Tests.Transport.Yamux;

public sealed class YamuxCoreTests
{
    private const int Window = StreamState.InitialWindowBytes;

    private readonly YamuxCore core = new(isDialer: false, maxInboundStreams: 64);

    [Fact]
    public void A_byte_beyond_the_window_breaks_the_protocol()
    {
        Receive([.. Syn(1), .. Data(1, Window)]);
        Assert.Contains("exceeds the window", Assert.Throws<MalformedException>(() => Receive(Data(1, 1))).Message);
    }

    [Fact]
    public void A_frame_that_began_before_its_stream_was_opened_does_not_get_around_the_window()
    {
        Receive(Of(FrameType.Data, FrameFlags.None, 2, 4 * Window));
        core.Open();
        Receive(new byte[4 * Window]);
        Assert.Equal(0, core.UnreadBytes);
    }

    [Theory]
    [InlineData(0u)]
    [InlineData(1u)]
    [InlineData(2u)]
    public void A_peer_opens_only_new_streams_with_its_own_ids(uint id)
    {
        Receive(Syn(1));
        Assert.Throws<MalformedException>(() => Receive(Syn(id)));
    }

    [Theory]
    [InlineData(100, 4 << 20)]
    [InlineData(1, Window)]
    public void The_window_grows_only_while_the_round_trip_holds_the_peer_back(int roundTripMs, int atLeast)
    {
        core.Tick(TimeSpan.Zero);
        var now = TimeSpan.FromMilliseconds(roundTripMs);
        core.Receive([.. Of(FrameType.Ping, FrameFlags.Ack, 0, Headers(Output(core)).Single().Length), .. Syn(1)], now);
        Assert.Equal(now, core.RoundTrip);
        var (stream, buffer) = (core.Accepted.Dequeue(), new byte[8 << 20]);
        for (var round = 0; round < 8; round++)
        {
            core.Receive(Data(1, stream.ReceiveCredit), now += TimeSpan.FromMilliseconds(100));
            core.Read(stream, buffer, now);
        }

        Assert.InRange(stream.WindowBytes, atLeast, atLeast == Window ? Window : Window + (core.MaxUnreadBytes / 2));
    }

    [Theory]
    [InlineData(0, YamuxCore.PongTicks)]
    [InlineData(40, 40 + YamuxCore.PongTicks)]
    [InlineData(1_000, YamuxCore.BusyPongTicks)]
    public void A_peer_whose_bytes_arrive_gets_longer_to_answer_a_ping(int busyTicks, int lifeTicks)
    {
        Receive(Syn(1));
        var ticks = 0;
        for (; core.Tick(TimeSpan.Zero) is null; ticks++)
        {
            if (ticks <= busyTicks) Receive(Data(1, 1));
        }

        Assert.Equal(lifeTicks, ticks);
    }

    [Fact]
    public void A_slow_reader_gives_credit_at_each_tick_and_a_stalled_one_gives_none()
    {
        Receive([.. Syn(1), .. Data(1, Window)]);
        Assert.Equal(0, CreditAtTick());
        core.Read(core.Accepted.Dequeue(), new byte[100], TimeSpan.Zero);
        Assert.Equal(100, CreditAtTick());

        long CreditAtTick()
        {
            core.Tick(TimeSpan.Zero);
            return Headers(Output(core)).Where(header => header.Type == FrameType.WindowUpdate).Sum(header => header.Length);
        }
    }

    [Fact]
    public void A_peer_that_falls_silent_is_dead_within_20_ticks_and_one_that_answers_never_is()
    {
        for (var lastAnswered = 1; lastAnswered < 50; lastAnswered++)
        {
            var (own, other) = (new YamuxCore(isDialer: true, 1), new YamuxCore(isDialer: false, 1));
            for (var tick = 0; tick < lastAnswered; tick++)
            {
                Assert.Null(own.Tick(TimeSpan.Zero));
                other.Receive(Output(own), TimeSpan.Zero);
                own.Receive(Output(other), TimeSpan.Zero);
            }

            Assert.InRange(Enumerable.Range(1, 100).First(_ => own.Tick(TimeSpan.Zero) is not null), 15, 19);
        }
    }

    [Fact]
    public void At_most_256_streams_wait_for_their_ack()
    {
        for (var i = 0; i < 300; i++) core.Write(core.Open(), [1]);
        Assert.Equal(256, Headers(Output(core)).Select(header => header.StreamId).Distinct().Count());
        Receive([.. Of(FrameType.WindowUpdate, FrameFlags.Ack, 2, 0), .. Of(FrameType.WindowUpdate, FrameFlags.Rst, 4, 0)]);
        Assert.Equal([514u, 516u], Headers(Output(core)).Where(header => header.Flags == FrameFlags.Syn).Select(header => header.StreamId));
    }

    [Fact]
    public void A_stream_that_the_peer_resets_keeps_its_place_until_its_user_lets_go()
    {
        for (var id = 1u; id < 200; id += 2) Receive([.. Syn(id), .. Of(FrameType.WindowUpdate, FrameFlags.Rst, id, 0)]);
        Assert.Equal((64, 36L), (core.Accepted.Count, core.RefusedStreams));
        core.Release(core.Accepted.Dequeue());
        Receive(Syn(201));
        Assert.Equal(36, core.RefusedStreams);
    }

    [Fact]
    public void Unread_bytes_stay_below_the_limit_of_the_connection_and_the_fullest_stream_pays()
    {
        Receive([.. Syn(1), .. Data(1, 10)]);
        for (var id = 3u; id < 128; id += 2)
        {
            Receive([.. Syn(id), .. Data(id, Window)]);
            Assert.InRange(core.UnreadBytes, 0, core.MaxUnreadBytes);
        }

        Assert.Equal(10, core.Read(core.Accepted.Dequeue(), new byte[100], TimeSpan.Zero));
    }

    [Fact]
    public void A_peer_that_floods_pings_and_never_reads_breaks_the_protocol() => Assert.Throws<MalformedException>(() =>
    {
        for (var i = 0u; i < 10_000; i++) Receive(Of(FrameType.Ping, FrameFlags.Syn, 0, i));
    });

    [Fact]
    public async Task A_flood_of_tiny_reads_uses_up_the_allowance_until_the_next_tick()
    {
        await using var flood = new ScriptedStream(Data(7, 100_000), bytesPerRead: 1);
        var session = new YamuxSession(flood, core, writeBytes: 1_024, new FakeTimeProvider());
        session.Tick(readBytes: 50_000, core.MaxUnreadBytes);
        var running = session.Run(_ => { });
        await Eventually.Async(() => Task.FromResult(session.Counts.BytesReceived > 90));
        Assert.InRange(session.Counts.BytesReceived, 0, 100);
        session.Tick(readBytes: 50_000, core.MaxUnreadBytes);
        await Eventually.Async(() => Task.FromResult(session.Counts.BytesReceived > 180));
        session.End(new SessionEnd("the test is over"));
        await running;
    }

    private void Receive(byte[] bytes) => core.Receive(bytes, TimeSpan.Zero);
}
