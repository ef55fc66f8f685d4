using System.Diagnostics.CodeAnalysis;

namespace Vivim.Transport.WebRtc.Sctp;

/// <summary>
/// The receiving half of an association (RFC 9260, section 6.2). It hands chunks on in the order of their TSNs, which
/// keeps the order of every stream, and holds at most twice its window.
/// </summary>
internal sealed class ReceiverCore(uint firstTsn)
{
    public const int WindowBytes = 1 << 20;

    /// <summary>How far a chunk may be ahead of a missing one. This bounds the work for one SACK.</summary>
    private const int MaxOffset = 4_096;

    private const int MaxGaps = 128;

    private static readonly TimeSpan SackDelay = TimeSpan.FromMilliseconds(50);

    private readonly SortedList<long, DataChunk> early = [];
    private readonly Queue<DataChunk> ready = new();

    /// <summary>Does not wrap around. Its low 32 bits are the TSN.</summary>
    private long cumulative = firstTsn - 1L;

    private int earlyBytes;
    private int unreadBytes;
    private int announcedWindow = WindowBytes;
    private int packetsSinceSack;
    private bool isIrregular;

    /// <summary>When the next SACK is due, or null if there is nothing to tell.</summary>
    public TimeSpan? Deadline { get; private set; }

    /// <summary>The cost of all chunks that have arrived and are not released.</summary>
    public int HeldBytes => earlyBytes + unreadBytes;

    private int Window => Math.Max(0, WindowBytes - HeldBytes);

    /// <summary>Whether all chunks up to a TSN have arrived.</summary>
    public bool HasReached(uint tsn) => GetOffset(tsn) <= 0;

    /// <summary>Takes a chunk, or drops it if it is repeated or finds no room.</summary>
    public void Accept(DataChunk chunk, TimeSpan now)
    {
        var offset = GetOffset(chunk.Tsn);
        // Early chunks must not keep out the one that they wait for.
        var hasRoom = (offset == 1 ? unreadBytes : HeldBytes) < WindowBytes;
        isIrregular |= offset != 1 || early.Count > 0 || !hasRoom;
        if (chunk.Flags.HasFlag(DataFlags.Immediate)) Deadline = now;
        if (offset is < 1 or > MaxOffset || !hasRoom || !early.TryAdd(cumulative + offset, chunk)) return;

        earlyBytes += chunk.Cost;
        while (early.Count > 0 && early.GetKeyAtIndex(0) == cumulative + 1)
        {
            var next = early.GetValueAtIndex(0);
            early.RemoveAt(0);
            earlyBytes -= next.Cost;
            unreadBytes += next.Cost;
            ready.Enqueue(next);
            cumulative++;
        }
    }

    /// <summary>Ends a packet that had data. The sender finds a loss by the SACKs of single packets.</summary>
    public void EndPacket(PacketWriter writer, TimeSpan now)
    {
        if (isIrregular)
        {
            WriteSack(writer);
            writer.Flush();
            return;
        }

        packetsSinceSack++;
        if (packetsSinceSack >= 2) Deadline = now;
        Deadline ??= now + SackDelay;
    }

    /// <summary>Takes the next chunk in order. It fills the window until it is released.</summary>
    public bool TryTake([NotNullWhen(true)] out DataChunk? chunk) => ready.TryDequeue(out chunk);

    /// <summary>Frees the room of a chunk that was taken.</summary>
    public void Release(DataChunk chunk)
    {
        unreadBytes -= chunk.Cost;
        if (Window - announcedWindow >= WindowBytes / 4) Deadline = TimeSpan.Zero;
    }

    /// <summary>Writes a SACK if one is due.</summary>
    public void Transmit(PacketWriter writer, TimeSpan now)
    {
        if (now >= Deadline) WriteSack(writer);
    }

    private int GetOffset(uint tsn) => unchecked((int)(tsn - (uint)cumulative));

    private void WriteSack(PacketWriter writer)
    {
        var gaps = new List<GapBlock>();
        for (var i = 0; i < early.Count; i++)
        {
            var offset = (ushort)(early.GetKeyAtIndex(i) - cumulative);
            if (gaps.Count > 0 && gaps[^1].Last == offset - 1) gaps[^1] = gaps[^1] with { Last = offset };
            else if (gaps.Count < MaxGaps) gaps.Add(new GapBlock(offset, offset));
        }

        announcedWindow = Window;
        packetsSinceSack = 0;
        isIrregular = false;
        Deadline = null;
        writer.Add(new SackChunk(unchecked((uint)cumulative), (uint)Window, gaps));
    }
}
