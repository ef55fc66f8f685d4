using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;

namespace Vivim.Ledger.Events;

/// <summary>A block's events as kept: encodings of equal size, one after another.</summary>
public static class StoredEvents
{
    /// <summary>As they are kept.</summary>
    public static byte[] Encode(IReadOnlyList<LedgerEvent> events)
    {
        var writer = new CanonicalWriter(events.Count * LedgerEvent.DetailedSize);
        foreach (var happened in events) happened.Encode(writer);
        return writer.ToArray();
    }

    /// <summary>Decodes all stored events of a block.</summary>
    /// <exception cref="MalformedException">The stored bytes are damaged.</exception>
    public static IReadOnlyList<LedgerEvent> Decode(ReadOnlySpan<byte> stored)
    {
        var reader = new CanonicalReader(stored);
        var events = new LedgerEvent[Count(stored)];
        for (var i = 0; i < events.Length; i++) events[i] = LedgerEvent.Decode(ref reader);
        reader.End();
        return events;
    }

    /// <summary>How many there are.</summary>
    public static int Count(ReadOnlySpan<byte> stored) => stored.Length / LedgerEvent.SizeAt(stored);

    /// <summary>The one at an index.</summary>
    /// <exception cref="MalformedException">The stored bytes are damaged.</exception>
    public static LedgerEvent At(ReadOnlySpan<byte> stored, int index)
    {
        var reader = new CanonicalReader(stored[(index * LedgerEvent.SizeAt(stored))..]);
        return LedgerEvent.Decode(ref reader);
    }

    /// <summary>Type, actor and subject of the one at an index, without making an event.</summary>
    /// <exception cref="MalformedException">The stored bytes are damaged.</exception>
    public static (LedgerEventType Type, Did Actor, Did Subject) KindAt(ReadOnlySpan<byte> stored, int index)
    {
        var reader = new CanonicalReader(stored[(index * LedgerEvent.SizeAt(stored))..]);
        return LedgerEvent.DecodeKind(ref reader);
    }
}
