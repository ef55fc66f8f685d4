using Vivim.Protocol;
using Vivim.Protocol.Blocks;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Peers;
using Vivim.Protocol.Transactions;

namespace Vivim.Chain.CompactBlocks;

/// <summary>A transaction of a compact block: its envelope, or else its leaf hash.</summary>
internal readonly record struct CompactEntry(TransactionEnvelope? Envelope, Hash256 LeafHash = default);

/// <summary>A message of the channel <c>compact</c> (docs/spec/operators.md).</summary>
internal abstract record CompactMessage
{
    /// <summary>The most transactions in a block of any chain.</summary>
    public const int MaxEntries = 100_000;

    private const byte AcceptTag = 1;
    private const byte ProposalTag = 2;
    private const byte MissingTag = 3;

    private CompactMessage()
    {
    }

    /// <summary>0.2.0 offers to take compact blocks with this. It needs no answer.</summary>
    public sealed record Accept : CompactMessage;

    /// <summary>A proposal with a compact block.</summary>
    /// <param name="Frame">A <see cref="ConsensusMessage.Proposed"/> whose block has no transactions.</param>
    public sealed record Proposal(AddressedMessage Frame, IReadOnlyList<CompactEntry> Entries) : CompactMessage;

    /// <summary>Asks for a proposal again, with the envelopes at these indexes.</summary>
    public sealed record Missing(Hash256 BlockId, IReadOnlyList<int> Indexes) : CompactMessage;

    /// <summary>Decodes a message. Checks its format but not its signatures.</summary>
    /// <exception cref="MalformedException">The bytes are no such message.</exception>
    public static CompactMessage FromBytes(ReadOnlySpan<byte> bytes)
    {
        var reader = new CanonicalReader(bytes);
        CompactMessage message = reader.U8() switch
        {
            AcceptTag => new Accept(),
            ProposalTag => new Proposal(ReadFrame(ref reader), ReadEntries(ref reader)),
            MissingTag => new Missing(reader.Hash(), ReadIndexes(ref reader)),
            var other => throw new MalformedException($"{other} is not a kind of compact message"),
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
            case Accept:
                writer.U8(AcceptTag);
                break;
            case Proposal proposal:
                writer.U8(ProposalTag).Bytes(proposal.Frame.ToBytes()).U32((uint)proposal.Entries.Count);
                foreach (var (envelope, hash) in proposal.Entries)
                {
                    if (envelope is null) writer.U8(0).Hash(hash);
                    else envelope.Encode(writer.U8(1));
                }

                break;
            case Missing missing:
                writer.U8(MissingTag).Hash(missing.BlockId).U32((uint)missing.Indexes.Count);
                foreach (var index in missing.Indexes) writer.U32((uint)index);
                break;
        }

        return writer.ToArray();
    }

    private static AddressedMessage ReadFrame(ref CanonicalReader reader)
    {
        var frame = AddressedMessage.FromBytes(reader.Bytes(Block.MaxSize));
        return frame.Message is ConsensusMessage.Proposed { Block.Transactions.Count: 0 }
            ? frame
            : throw new MalformedException("a compact proposal needs a block without transactions");
    }

    private static CompactEntry[] ReadEntries(ref CanonicalReader reader)
    {
        var entries = new CompactEntry[reader.Count(MaxEntries, 1 + Hash256.Size)];
        for (var i = 0; i < entries.Length; i++)
        {
            entries[i] = reader.U8() switch
            {
                0 => new CompactEntry(null, reader.Hash()),
                1 => new CompactEntry(TransactionEnvelope.Decode(ref reader)),
                var other => throw new MalformedException($"{other} says neither a hash (0) nor an envelope (1)"),
            };
        }

        return entries;
    }

    private static int[] ReadIndexes(ref CanonicalReader reader)
    {
        var indexes = new int[reader.Count(MaxEntries, sizeof(uint))];
        for (var i = 0; i < indexes.Length; i++) indexes[i] = reader.I32();
        return indexes;
    }
}
