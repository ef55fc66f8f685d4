using System.Diagnostics;
using System.Security.Cryptography;
using Org.BouncyCastle.Tls;
using Vivim.Protocol.Encoding;
using Vivim.Transport.WebRtc.Ice;
using Vivim.Transport.WebRtc.Sctp;

namespace Vivim.Transport.WebRtc.Channels;

/// <summary>What the two SDPs have settled for the channel.</summary>
/// <param name="OwnStream">The stream on which this end opens the channel, or null if the other end does.</param>
/// <param name="MaxMessageBytes">The longest message that the other end takes, or 0 for any.</param>
internal sealed record ChannelTerms(ushort LocalPort, ushort RemotePort, ushort? OwnStream, int MaxMessageBytes);

/// <summary>
/// A reliable, ordered data channel, read and written as a stream of bytes. One read and one write may be under way
/// at a time. Its association closes it.
/// </summary>
public sealed class DataChannel
{
    /// <summary>What every browser takes.</summary>
    private const int MessageBytes = 16 << 10;

    /// <summary>The packets that the thread reads before it answers them, and wakes readers and writers.</summary>
    private const int BatchPackets = 16;

    /// <summary>A writer may start a timer while the thread sleeps. That timer is late by at most this.</summary>
    private static readonly TimeSpan MaxSleep = TimeSpan.FromMilliseconds(200);

    private static readonly TimeSpan MinSleep = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan OpenTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan CloseTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Guards the cores, and DTLS, whose reads may write.</summary>
    private readonly Lock gate = new();

    private readonly DtlsTransport dtls;
    private readonly SctpCore sctp;
    private readonly ChannelCore core;
    private readonly int messageBytes;
    private readonly long started = Stopwatch.GetTimestamp();
    private TaskCompletionSource? readable;
    private TaskCompletionSource? writable;
    private TimeSpan? closeDeadline;
    private bool isClosedHere;

    internal DataChannel(DtlsTransport dtls, ChannelTerms terms)
    {
        this.dtls = dtls;
        var tag = (uint)RandomNumberGenerator.GetInt32(1, int.MaxValue);
        var firstTsn = (uint)RandomNumberGenerator.GetInt32(int.MaxValue);
        sctp = new SctpCore(tag, firstTsn, new PacketWriter(terms.LocalPort, terms.RemotePort, SendPacket));
        core = new ChannelCore(sctp, terms.OwnStream);
        messageBytes = terms.MaxMessageBytes is > 0 and < MessageBytes ? terms.MaxMessageBytes : MessageBytes;
    }

    private TimeSpan Now => Stopwatch.GetElapsedTime(started);

    private bool IsReadable => core.HasData || core.IsClosedByPeer || isClosedHere || sctp.EndReason is not null;

    private bool IsWritable => core.IsClosing || sctp.EndReason is not null || core.HasRoom;

    /// <summary>Reads what has arrived, and waits if nothing has.</summary>
    /// <returns>The number of bytes, or 0 once the other end has closed the channel.</returns>
    /// <exception cref="IOException">The association has failed, or this end has closed it.</exception>
    public async ValueTask<int> Read(Memory<byte> buffer, CancellationToken cancellation)
    {
        while (true)
        {
            Task wait;
            lock (gate)
            {
                if (IsReadable) return ReadNow(buffer.Span);
                readable ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
                wait = readable.Task;
            }

            await wait.WaitAsync(cancellation);
        }
    }

    /// <summary>Queues bytes, and waits while 64 KiB are unsent or 1 MiB is unacknowledged.</summary>
    /// <exception cref="IOException">The channel is closed, or the association has failed.</exception>
    public async ValueTask Write(ReadOnlyMemory<byte> bytes, CancellationToken cancellation)
    {
        while (true)
        {
            Task wait;
            lock (gate)
            {
                bytes = bytes[WriteNow(bytes.Span)..];
                if (bytes.IsEmpty) return;
                writable ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
                wait = writable.Task;
            }

            await wait.WaitAsync(cancellation);
        }
    }

    /// <summary>Ends reads and writes now. What is queued still gets five seconds to arrive.</summary>
    internal void Close()
    {
        lock (gate)
        {
            isClosedHere = true;
            core.Close();
            sctp.Transmit(Now);
            Wake();
        }
    }

    /// <summary>Runs the channel on the association's thread, until it has ended.</summary>
    /// <param name="onOpen">Runs once, when the channel may be used.</param>
    /// <returns>Why it has ended.</returns>
    internal string Run(IceAgent agent, Action onOpen)
    {
        var buffer = new byte[IceAgent.MaxDatagramBytes];
        var reason = "the association has ended";
        try
        {
            while (!core.HasOpened && sctp.EndReason is null) Step(agent, buffer);
            if (core.HasOpened) onOpen();
            while (sctp.EndReason is null) Step(agent, buffer);
        }
        catch (IOException e)
        {
            // BouncyCastle wraps what the agent throws.
            reason = e.GetBaseException().Message;
        }
        finally
        {
            lock (gate)
            {
                sctp.Abort(reason);
                dtls.Close();
                Wake();
            }
        }

        return sctp.EndReason ?? reason;
    }

    private void Step(IceAgent agent, byte[] buffer)
    {
        TimeSpan sleep;
        for (var i = 0; i < BatchPackets && agent.Wait(TimeSpan.Zero); i++)
        {
            lock (gate) ReceiveDatagram(buffer);
        }

        lock (gate)
        {
            var now = Now;
            sctp.Transmit(now);
            CheckEnd(now);
            if (core.HasOpened) Wake();
            if (sctp.EndReason is not null) return;
            sleep = sctp.Deadline - now ?? MaxSleep;
        }

        agent.Wait(TimeSpan.FromTicks(Math.Clamp(sleep.Ticks, MinSleep.Ticks, MaxSleep.Ticks)));
    }

    private void ReceiveDatagram(byte[] buffer)
    {
        // One datagram may hold several records.
        for (var length = dtls.Receive(buffer, waitMillis: 1); length >= 0; length = dtls.ReceivePending(buffer))
        {
            try
            {
                sctp.Receive(SctpCodec.Decode(buffer.AsSpan(0, length)), Now);
                core.Advance();
            }
            catch (MalformedException e)
            {
                // DTLS has proven the sender, so this is no accident of the network.
                sctp.Abort($"the other end has broken the protocol: {e.Message}");
            }
        }
    }

    private void CheckEnd(TimeSpan now)
    {
        if (core.IsClosing) closeDeadline ??= now + CloseTimeout;
        if (core.IsClosed || now > closeDeadline) sctp.Abort("the channel is closed");
        if (!core.HasOpened && now > OpenTimeout)
        {
            sctp.Abort($"no reliable, ordered channel has opened within {OpenTimeout.TotalSeconds} s");
        }
    }

    private void SendPacket(ReadOnlySpan<byte> packet)
    {
        try
        {
            dtls.Send(packet);
        }
        catch (IOException)
        {
            // DTLS has ended, which the thread's read reports.
        }
    }

    private int ReadNow(Span<byte> buffer)
    {
        if (isClosedHere) throw new IOException("the channel is closed");
        if (!core.HasData) return core.IsClosedByPeer ? 0 : throw new IOException(sctp.EndReason);
        var count = core.Read(buffer);
        // The window may have opened.
        sctp.Transmit(Now);
        return count;
    }

    /// <returns>The number of bytes that have found room.</returns>
    private int WriteNow(ReadOnlySpan<byte> bytes)
    {
        if (core.IsClosing || sctp.EndReason is not null)
        {
            throw new IOException(sctp.EndReason ?? "the channel is closed");
        }

        var total = 0;
        while (total < bytes.Length && core.HasRoom)
        {
            var count = Math.Min(messageBytes, bytes.Length - total);
            core.Send(bytes.Slice(total, count));
            total += count;
        }

        sctp.Transmit(Now);
        return total;
    }

    private void Wake()
    {
        if (readable is not null && IsReadable) Interlocked.Exchange(ref readable, null).SetResult();
        if (writable is not null && IsWritable) Interlocked.Exchange(ref writable, null).SetResult();
    }
}
