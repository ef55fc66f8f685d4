using System.Buffers;
using Vivim.Protocol.Encoding;

namespace Vivim.Transport.Yamux;

/// <summary>Why a session has ended.</summary>
/// <param name="IsViolation">Whether the peer has broken the protocol.</param>
internal sealed record SessionEnd(string Reason, bool IsViolation = false);

/// <summary>What a session has done so far.</summary>
internal readonly record struct SessionCounts(TimeSpan? RoundTrip, long BytesReceived, long BytesSent, int Streams, long RefusedStreams);

/// <summary>The shell of a <see cref="YamuxCore"/>: one loop reads the connection, and one writes it. Thread-safe.</summary>
/// <param name="connection">The session disposes of it. Reading into an empty buffer must wait for bytes.</param>
/// <param name="writeBytes">The most bytes in one write.</param>
internal sealed class YamuxSession(Stream connection, YamuxCore core, int writeBytes, TimeProvider clock)
{
    private const int ReadBytes = 64 << 10;

    /// <summary>What a read, a frame and a new stream count for in a tick's allowance. Each costs more than its bytes.</summary>
    private const int FrameCostBytes = 512, StreamCostBytes = 8_192;

    private readonly Lock gate = new();
    private readonly long begun = clock.GetTimestamp();
    private readonly Dictionary<StreamState, TaskCompletionSource> waiters = [];
    private readonly TaskCompletionSource<SessionEnd> end = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private TaskCompletionSource? idleWriter;
    private TaskCompletionSource? pausedReader;
    private long allowance;
    private long bytesReceived;
    private long bytesSent;

    public SessionCounts Counts
    {
        get
        {
            lock (gate) return new SessionCounts(core.RoundTrip, bytesReceived, bytesSent, core.StreamCount, core.RefusedStreams);
        }
    }

    /// <summary>What the session has used of this tick's allowance, with its debt from the tick before.</summary>
    public long SpentBytes { get; private set; }

    /// <summary>Ends as soon as the session is of no more use.</summary>
    public Task<SessionEnd> Ended => end.Task;

    private TimeSpan Now => clock.GetElapsedTime(begun);

    /// <summary>Moves bytes until the session ends, then disposes of the connection.</summary>
    /// <param name="accept">Receives each stream that the peer opens. It must not block.</param>
    public async Task Run(Action<YamuxStream> accept)
    {
        using var stop = new CancellationTokenSource();
        var loops = Task.WhenAll(Guard(() => ReadLoop(accept, stop.Token)), Guard(() => WriteLoop(stop.Token)));
        await Ended;
        await stop.CancelAsync();
        await loops;
        await connection.DisposeAsync();
    }

    /// <inheritdoc cref="YamuxCore.Open"/>
    public YamuxStream Open()
    {
        lock (gate)
        {
            var stream = new YamuxStream(this, core.Open());
            Wake();
            return stream;
        }
    }

    /// <summary>To be called at the start, and then every <see cref="YamuxCore.TickInterval"/>.</summary>
    /// <param name="readBytes">How much the session may read until the next tick.</param>
    /// <param name="maxUnreadBytes">See <see cref="YamuxCore.MaxUnreadBytes"/>.</param>
    public void Tick(long readBytes, int maxUnreadBytes)
    {
        lock (gate)
        {
            SpentBytes = -Math.Min(allowance, 0);
            (allowance, core.MaxUnreadBytes) = (readBytes - SpentBytes, maxUnreadBytes);
            if (allowance > 0) Release(ref pausedReader);
            if (core.Tick(Now) is { } death) End(new SessionEnd(death));
            Wake();
        }
    }

    /// <summary>Ends the session at once. Only the first reason counts.</summary>
    public void End(SessionEnd why)
    {
        lock (gate)
        {
            if (!end.TrySetResult(why)) return;
            core.End($"the connection is closed: {why.Reason}");
            Wake();
        }
    }

    /// <summary>Changes the core, and wakes whoever waits for that change.</summary>
    public void Apply(Action<YamuxCore> change)
    {
        lock (gate)
        {
            change(core);
            Wake();
        }
    }

    /// <returns>Null if the read is done, or else what to wait for before the next try.</returns>
    internal Task? Read(StreamState stream, Span<byte> into, out int count)
    {
        lock (gate)
        {
            var read = core.Read(stream, into, Now);
            count = read ?? 0;
            Wake();
            return read is null ? NextChange(stream) : null;
        }
    }

    /// <returns>Null if all bytes are taken, or else what to wait for before the rest.</returns>
    internal Task? Write(StreamState stream, ReadOnlySpan<byte> bytes, out int count)
    {
        lock (gate)
        {
            count = core.Write(stream, bytes);
            Wake();
            return count < bytes.Length ? NextChange(stream) : null;
        }
    }

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private static void Release(ref TaskCompletionSource? signal)
    {
        signal?.SetResult();
        signal = null;
    }

    private Task NextChange(StreamState stream) =>
        (waiters.TryGetValue(stream, out var waiter) ? waiter : waiters[stream] = NewSignal()).Task;

    private void Wake()
    {
        foreach (var stream in core.Changed)
        {
            if (waiters.Remove(stream, out var waiter)) waiter.SetResult();
        }

        core.Changed.Clear();
        if (core.HasOutput) Release(ref idleWriter);
    }

    private async Task Guard(Func<Task> loop)
    {
        try
        {
            await Task.Run(loop);
        }
        catch (Exception e)
        {
            End(new SessionEnd(e is EndOfStreamException ? "the peer has hung up" : e.GetBaseException().Message.TrimEnd('.')));
        }
    }

    private async Task ReadLoop(Action<YamuxStream> accept, CancellationToken stop)
    {
        while (!Ended.IsCompleted)
        {
            // An idle connection waits without a buffer.
            _ = await connection.ReadAsync(Memory<byte>.Empty, stop);
            var buffer = ArrayPool<byte>.Shared.Rent(ReadBytes);
            var count = await connection.ReadAsync(buffer, stop);
            if (count == 0) throw new EndOfStreamException();
            var (opened, pause) = Receive(buffer.AsSpan(0, count));
            ArrayPool<byte>.Shared.Return(buffer);
            foreach (var stream in opened) accept(new YamuxStream(this, stream));
            await pause.WaitAsync(stop);
        }
    }

    private (StreamState[] Opened, Task Pause) Receive(ReadOnlySpan<byte> bytes)
    {
        lock (gate)
        {
            var frames = core.Frames;
            try
            {
                core.Receive(bytes, Now);
            }
            catch (MalformedException e)
            {
                End(new SessionEnd(e.Message, IsViolation: true));
            }

            StreamState[] opened = [.. core.Accepted];
            core.Accepted.Clear();
            bytesReceived += bytes.Length;
            var cost = bytes.Length + ((1 + core.Frames - frames) * FrameCostBytes) + (opened.Length * StreamCostBytes);
            (allowance, SpentBytes) = (allowance - cost, SpentBytes + cost);
            Wake();
            return (opened, allowance > 0 ? Task.CompletedTask : (pausedReader = NewSignal()).Task);
        }
    }

    private async Task WriteLoop(CancellationToken stop)
    {
        while (true)
        {
            await Output().WaitAsync(stop);
            var buffer = ArrayPool<byte>.Shared.Rent(writeBytes);
            await connection.WriteAsync(buffer.AsMemory(0, Poll(buffer.AsSpan(0, writeBytes))), stop);
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }

    private Task Output()
    {
        lock (gate) return core.HasOutput ? Task.CompletedTask : (idleWriter = NewSignal()).Task;
    }

    private int Poll(Span<byte> into)
    {
        lock (gate)
        {
            var count = core.Poll(into);
            bytesSent += count;
            Wake();
            return count;
        }
    }
}
