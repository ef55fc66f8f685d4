using Vivim.Protocol.Blocks;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Encoding;

namespace Vivim.Protocol.Peers;

/// <summary>
/// A message between validators (docs/spec/consensus.md). Messages arrive at most once and in any order, so a validator requests missing
/// ones with <see cref="Status"/>. Proposals, votes and evidence carry their own signatures, so anyone may forward them.
/// </summary>
public abstract record ConsensusMessage
{
    /// <summary>The maximum size of a message in bytes: the largest block plus overhead.</summary>
    public const int MaxSize = Block.MaxSize + 1024;

    private const byte ProposedTag = 1;
    private const byte VotedTag = 2;
    private const byte AccusedTag = 3;
    private const byte StatusTag = 4;

    private ConsensusMessage()
    {
    }

    /// <summary>A proposal, with its block if the receiver may not have it.</summary>
    public sealed record Proposed(Proposal Proposal, Block? Block) : ConsensusMessage;

    /// <summary>A prevote or precommit.</summary>
    public sealed record Voted(Vote Vote) : ConsensusMessage;

    /// <summary>Two conflicting votes. An honest validator never signs both.</summary>
    public sealed record Accused(Evidence Evidence) : ConsensusMessage;

    /// <summary>
    /// A validator's position and the messages that it holds for its round. A receiver that holds more sends the missing messages.
    /// </summary>
    /// <param name="Height">The current height, one above the validator's last committed height.</param>
    /// <param name="Step">0 before the height has begun, then 1 to 3: propose, prevote, precommit.</param>
    /// <param name="Proposal">The id of this round's proposed block if the validator has its content, otherwise null.</param>
    /// <param name="Prevotes">The prevotes that the validator holds for this round, by voter index in the height's set.</param>
    /// <param name="Precommits">The precommits that the validator holds for this round.</param>
    /// <param name="HasWork">Whether the validator has transactions that the next block could include.</param>
    public sealed record Status(
        ulong Height, uint Round, byte Step, Hash256? Proposal, VoteBits Prevotes, VoteBits Precommits, bool HasWork)
        : ConsensusMessage;

    /// <summary>The canonical encoding.</summary>
    public byte[] ToBytes()
    {
        var writer = new CanonicalWriter();
        switch (this)
        {
            case Proposed proposed:
                proposed.Proposal.Encode(writer.U8(ProposedTag));
                writer.Bytes(proposed.Block?.ToBytes() ?? []);
                break;
            case Voted voted:
                voted.Vote.Encode(writer.U8(VotedTag));
                break;
            case Accused accused:
                accused.Evidence.Encode(writer.U8(AccusedTag));
                break;
            case Status status:
                writer.U8(StatusTag).U64(status.Height).U32(status.Round).U8(status.Step).U8(status.HasWork ? (byte)1 : (byte)0);
                writer.U8(status.Proposal is null ? (byte)0 : (byte)1);
                if (status.Proposal is { } proposal) writer.Hash(proposal);
                status.Prevotes.Encode(writer);
                status.Precommits.Encode(writer);
                break;
        }

        return writer.ToArray();
    }

    /// <summary>Decodes a message. Checks its format but not its signatures.</summary>
    /// <exception cref="MalformedException">
    /// The input is not a message, is longer than <see cref="MaxSize"/>, or has bytes left over.
    /// </exception>
    public static ConsensusMessage FromBytes(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length > MaxSize) throw new MalformedException($"a consensus message of {bytes.Length} bytes, at most {MaxSize} allowed");
        var reader = new CanonicalReader(bytes);
        ConsensusMessage message = reader.U8() switch
        {
            ProposedTag => DecodeProposed(ref reader),
            VotedTag => new Voted(Vote.Decode(ref reader)),
            AccusedTag => new Accused(Evidence.Decode(ref reader)),
            StatusTag => DecodeStatus(ref reader),
            var other => throw new MalformedException($"{other} is not a kind of consensus message"),
        };
        reader.End();
        return message;
    }

    private static Proposed DecodeProposed(ref CanonicalReader reader)
    {
        var proposal = Proposal.Decode(ref reader);
        var block = reader.Bytes(Block.MaxSize);
        return new Proposed(proposal, block.IsEmpty ? null : Block.FromBytes(block));
    }

    private static Status DecodeStatus(ref CanonicalReader reader)
    {
        var (height, round, step) = (reader.U64(), reader.U32(), reader.U8());
        if (step > 3) throw new MalformedException($"{step} is not a step");
        var hasWork = Flag(reader.U8());
        Hash256? proposal = Flag(reader.U8()) ? reader.Hash() : null;
        return new Status(height, round, step, proposal, VoteBits.Decode(ref reader), VoteBits.Decode(ref reader), hasWork);
    }

    private static bool Flag(byte value) => value switch
    {
        0 => false,
        1 => true,
        _ => throw new MalformedException($"{value} says neither no (0) nor yes (1)"),
    };
}
