using Vivim.Protocol.Blocks;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;

namespace Vivim.Protocol.Peers;

/// <summary>A validator's answer to a <see cref="SignerQuery"/>.</summary>
/// <param name="Id">The query's id.</param>
/// <param name="Validator">The validator that answers.</param>
/// <param name="SignedHeight">The height of its own signer row.</param>
/// <param name="SilentTicks">For how many ticks it has heard from none of the queried keys.</param>
public sealed record SignerReport(ulong Id, PublicKey Validator, ulong SignedHeight, uint SilentTicks)
{
    /// <summary>The maximum size in bytes: the largest block, and room for the votes.</summary>
    public const int MaxSize = Block.MaxSize + (4 << 20);

    private const int MinMessageSize = PublicKey.Size + Signature.Size;

    /// <summary>The height under way, of which it reports messages. Zero if it reports none.</summary>
    public ulong Height { get; init; }

    /// <summary>The queried keys' votes, its own, and those that justify its valid value and its round.</summary>
    public IReadOnlyList<Vote> Votes { get; init; } = [];

    /// <summary>The queried keys' proposals.</summary>
    public IReadOnlyList<Proposal> Proposals { get; init; } = [];

    /// <summary>The wanted block, if the validator holds it.</summary>
    public Block? Block { get; init; }

    /// <summary>The canonical encoding.</summary>
    public byte[] ToBytes()
    {
        var writer = new CanonicalWriter().U64(Id).Raw(Validator.Bytes).U64(SignedHeight).U32(SilentTicks).U64(Height);
        writer.U32((uint)Votes.Count);
        foreach (var vote in Votes) vote.Encode(writer);
        writer.U32((uint)Proposals.Count);
        foreach (var proposal in Proposals) proposal.Encode(writer);
        return writer.Bytes(Block?.ToBytes() ?? []).ToArray();
    }

    /// <summary>Reads what <see cref="ToBytes"/> wrote, without checking signatures.</summary>
    /// <exception cref="MalformedException">The input is not a report.</exception>
    public static SignerReport FromBytes(ReadOnlySpan<byte> bytes)
    {
        var reader = new CanonicalReader(bytes);
        var report = new SignerReport(reader.U64(), new PublicKey(reader.Raw(PublicKey.Size)), reader.U64(), reader.U32());
        var height = reader.U64();
        var votes = new Vote[reader.Count(MaxSize, MinMessageSize)];
        for (var i = 0; i < votes.Length; i++) votes[i] = Vote.Decode(ref reader);
        var proposals = new Proposal[reader.Count(MaxSize, MinMessageSize)];
        for (var i = 0; i < proposals.Length; i++) proposals[i] = Proposal.Decode(ref reader);
        var block = reader.Bytes(Block.MaxSize);
        reader.End();
        return report with
        {
            Height = height,
            Votes = votes,
            Proposals = proposals,
            Block = block.IsEmpty ? null : Block.FromBytes(block),
        };
    }
}
