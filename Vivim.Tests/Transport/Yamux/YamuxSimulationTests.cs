using Vivim.Transport.Yamux;

namespace Vivim.Tests.Transport.Yamux;

/// <summary>Two cores with random users, and a wire between them that cuts the bytes anywhere.</summary>
public sealed class YamuxSimulationTests
{
    private const int MaxStreams = 12;
    private const int MaxBytesPerStream = 1 << 20;

    private static readonly byte[] Pattern = RandomBytes(MaxBytesPerStream + 4_096);

    [Fact]
    public void Every_byte_arrives_in_order_and_within_its_window_and_all_state_is_freed()
    {
        var beyondFirstWindow = 0;
        Assert.All(Enumerable.Range(0, 40), seed =>
        {
            var random = new Random(seed);
            Side[] sides = [new(0, random), new(1, random)];
            (sides[0].Other, sides[1].Other) = (sides[1], sides[0]);
            for (var step = 0; step < 1_500; step++) sides[random.Next(2)].Act();

            Settle(sides, side => side.Ends.Values.ToList().ForEach(side.Finish));
            foreach (var side in sides) side.AssertNothingIsLost();
            beyondFirstWindow += sides.Sum(side => side.Ends.Values.Count(end => end.Read > StreamState.InitialWindowBytes));
            foreach (var side in sides) side.Ends.Values.ToList().ForEach(side.Release);
            // A stream whose reader has left gets no more credit, so only its timeout frees the writer.
            for (var tick = 0; tick < 32; tick++)
            {
                foreach (var side in sides) side.Core.Tick(TimeSpan.Zero);
                Settle(sides, _ => { });
            }

            Assert.All(sides, side => Assert.Equal((0, 0, false), (side.Core.StreamCount, side.Core.UnreadBytes, side.Core.HasOutput)));
        });
        Assert.True(beyondFirstWindow > 40, $"only {beyondFirstWindow} streams have needed credit");
    }

    private static byte[] RandomBytes(int count)
    {
        var bytes = new byte[count];
        new Random(0).NextBytes(bytes);
        return bytes;
    }

    private static void Settle(Side[] sides, Action<Side> use)
    {
        do
        {
            foreach (var side in sides)
            {
                while (side.Core.HasOutput) side.Send(64 << 10);
                while (side.Other.Wire.Length > 0) side.Other.Receive(64 << 10);
            }

            foreach (var side in sides) use(side);
        }
        while (sides.Any(side => side.Core.HasOutput));
    }

    /// <summary>What one user has done with its end of a stream.</summary>
    private sealed class End(StreamState stream)
    {
        public StreamState Stream => stream;

        public int Written { get; set; }

        public int Read { get; set; }

        public bool HasSeenEnd { get; set; }

        public bool HasClosed { get; set; }

        public bool HasReset { get; set; }

        public bool HasReleased { get; set; }
    }

    private sealed class Side(int number, Random random)
    {
        private readonly byte[] buffer = new byte[128 << 10];

        /// <summary>The credit beyond the first window, counted from the frames alone.</summary>
        private readonly Dictionary<uint, long> credit = [];

        private TimeSpan now;
        private int ticks;

        public YamuxCore Core { get; } = new(isDialer: number == 0, MaxStreams);

        public Dictionary<uint, End> Ends { get; } = [];

        /// <summary>The bytes under way to this side.</summary>
        public ByteQueue Wire { get; } = new();

        public Side Other { get; set; } = null!;

        private int Number => number;

        public void Act()
        {
            now += TimeSpan.FromMilliseconds(1);
            var (dice, size) = (random.Next(1_000), random.Next(1, 1 << random.Next(1, 18)));
            if (random.Next(2) == 0) size = random.Next(1, buffer.Length);
            if (dice < 20 && Ends.Count < MaxStreams / 2) Add(Core.Open());
            else if (dice < 30 && ticks++ < 10) Core.Tick(now);
            else if (dice < 250) Send(size);
            else if (dice < 500) Receive(size);
            else if (Ends.Count > 0) Use(Ends.Values.ElementAt(random.Next(Ends.Count)), dice, size);
        }

        public void Send(int size)
        {
            var frames = buffer.AsSpan(0, Core.Poll(buffer.AsSpan(0, size)));
            foreach (var (type, _, id, length) in YamuxFrame.Headers(frames))
            {
                if (type == FrameType.WindowUpdate) Other.credit[id] = Other.credit.GetValueOrDefault(id) + length;
                if (type != FrameType.Data) continue;
                credit[id] = credit.GetValueOrDefault(id) - length;
                Assert.True(credit[id] >= -StreamState.InitialWindowBytes, "a frame exceeds the window");
            }

            Other.Wire.Write(frames);
        }

        public void Receive(int size)
        {
            Core.Receive(buffer.AsSpan(0, Wire.Read(buffer.AsSpan(0, size))), now);
            while (Core.Accepted.TryDequeue(out var stream)) Add(stream);
            Assert.Equal(Ends.Values.Sum(end => end.Stream.Unread.Length), Core.UnreadBytes);
            Assert.DoesNotContain(Ends.Values, end => end.Stream.Unread.Length > end.Stream.WindowBytes);
        }

        public void Release(End end)
        {
            Core.Release(end.Stream);
            end.HasReleased = end.HasClosed = true;
        }

        public void Finish(End end)
        {
            Close(end);
            while (!end.HasReleased && Read(end, buffer.Length)) continue;
        }

        public void AssertNothingIsLost()
        {
            foreach (var end in Ends.Values.Where(end => !end.HasReleased && !IsReset(end)))
                Assert.Equal((Other.Ends[end.Stream.Id].Written, true), (end.Read, end.HasSeenEnd));
        }

        private static ReadOnlySpan<byte> Expected(End end, int writer, int at) => Pattern.AsSpan((int)(end.Stream.Id * 7) + writer + at);

        private void Add(StreamState stream) => Ends.Add(stream.Id, new End(stream));

        private bool IsReset(End end) => end.HasReset || Other.Ends.GetValueOrDefault(end.Stream.Id)?.HasReset == true;

        private void Use(End end, int dice, int size)
        {
            if (end.HasReleased) Assert.Throws<IOException>(() => Core.Read(end.Stream, buffer, now));
            else if (dice < 750) Write(end, size);
            else if (dice < 992) Read(end, size);
            else if (dice < 996) Close(end);
            else if (dice < 998) Release(end);
            else
            {
                Core.Reset(end.Stream, "the user has reset it");
                end.HasReset = true;
            }
        }

        private void Close(End end)
        {
            Core.CloseWrite(end.Stream);
            end.HasClosed = true;
        }

        private void Write(End end, int size)
        {
            try
            {
                var bytes = Expected(end, number, end.Written)[..Math.Min(size, MaxBytesPerStream - end.Written)];
                end.Written += Core.Write(end.Stream, bytes);
                Assert.False(end.HasClosed || end.HasReset);
            }
            catch (IOException)
            {
                Assert.True(end.HasClosed || IsReset(end));
            }
        }

        /// <returns>Whether it has read bytes.</returns>
        private bool Read(End end, int size)
        {
            try
            {
                if (Core.Read(end.Stream, buffer.AsSpan(0, size), now) is not { } count) return false;
                Assert.True(Expected(end, Other.Number, end.Read).StartsWith(buffer.AsSpan(0, count)), "other bytes than were written");
                end.Read += count;
                end.HasSeenEnd = count == 0;
                if (count == 0) Assert.Equal((true, end.Read), (Other.Ends[end.Stream.Id].HasClosed, Other.Ends[end.Stream.Id].Written));
                return count > 0;
            }
            catch (IOException)
            {
                Assert.True(IsReset(end));
                return false;
            }
        }
    }
}
