using Vivim.Protocol.Encoding;
using Vivim.Protocol.Transactions;

namespace Vivim.Protocol.Peers;

/// <summary>Names a waiting transaction. The id alone does not tell in which pool partition it waits.</summary>
public readonly record struct PoolEntry(byte Partition, Hash256 Id);

/// <summary>A message between the pools of two operators (docs/spec/operators.md).</summary>
public abstract record PoolMessage
{
    /// <summary>The most entries or transactions in one message.</summary>
    public const int MaxItems = 256;

    /// <summary>The largest message, in bytes.</summary>
    public const int MaxSize = 5 + (MaxItems * (TransactionEnvelope.MaxBodySize + TransactionEnvelope.Overhead));

    private const byte AnnounceTag = 1;
    private const byte PullTag = 2;
    private const byte BodiesTag = 3;

    private PoolMessage()
    {
    }

    /// <summary>These transactions wait in the sender's pool.</summary>
    public sealed record Announce(IReadOnlyList<PoolEntry> Entries) : PoolMessage;

    /// <summary>Asks for announced transactions that the sender does not know.</summary>
    public sealed record Pull(IReadOnlyList<PoolEntry> Entries) : PoolMessage;

    /// <summary>The pulled transactions that still wait.</summary>
    public sealed record Bodies(IReadOnlyList<TransactionEnvelope> Transactions) : PoolMessage;

    /// <summary>Decodes a message. Checks its format but not its signatures.</summary>
    /// <exception cref="MalformedException">The bytes are no such message.</exception>
    public static PoolMessage FromBytes(ReadOnlySpan<byte> bytes)
    {
        var reader = new CanonicalReader(bytes);
        PoolMessage message = reader.U8() switch
        {
            AnnounceTag => new Announce(ReadEntries(ref reader)),
            PullTag => new Pull(ReadEntries(ref reader)),
            BodiesTag => new Bodies(ReadTransactions(ref reader)),
            var other => throw new MalformedException($"{other} is not a kind of pool message"),
        };
        reader.End();
        return message;
    }

    /// <summary>The canonical encoding.</summary>
    public byte[] ToBytes()
    {
        var writer = new CanonicalWriter();
        switch (this)
        {
            case Announce announce:
                WriteEntries(writer.U8(AnnounceTag), announce.Entries);
                break;
            case Pull pull:
                WriteEntries(writer.U8(PullTag), pull.Entries);
                break;
            case Bodies bodies:
                writer.U8(BodiesTag).U32((uint)bodies.Transactions.Count);
                foreach (var transaction in bodies.Transactions) transaction.Encode(writer);
                break;
        }

        return writer.ToArray();
    }

    private static void WriteEntries(CanonicalWriter writer, IReadOnlyList<PoolEntry> entries)
    {
        writer.U32((uint)entries.Count);
        foreach (var (partition, id) in entries) writer.U8(partition).Hash(id);
    }

    private static PoolEntry[] ReadEntries(ref CanonicalReader reader)
    {
        var entries = new PoolEntry[reader.Count(MaxItems, 1 + Hash256.Size)];
        for (var i = 0; i < entries.Length; i++) entries[i] = new PoolEntry(reader.U8(), reader.Hash());
        return entries;
    }

    private static TransactionEnvelope[] ReadTransactions(ref CanonicalReader reader)
    {
        var transactions = new TransactionEnvelope[reader.Count(MaxItems, TransactionEnvelope.Overhead)];
        for (var i = 0; i < transactions.Length; i++) transactions[i] = TransactionEnvelope.Decode(ref reader);
        return transactions;
    }
}
