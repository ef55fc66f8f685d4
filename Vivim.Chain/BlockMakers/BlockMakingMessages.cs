using Akka.Actor;
using Vivim.Protocol;
using Vivim.Protocol.Blocks;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Keys;

namespace Vivim.Chain.BlockMakers;

/// <summary>A message for the block maker of one validator.</summary>
public interface IBlockMakerMessage
{
    PublicKey Validator { get; }
}

/// <summary>
/// Requests that a block be built on the tip and stored. The reply is <see cref="BlockBuilt"/>. A repeated request for the same height and
/// round returns the same block.
/// </summary>
/// <param name="TimeMs">The proposer's clock in milliseconds since 1970 (UTC).</param>
/// <param name="Evidence">What may be included of it is.</param>
public sealed record BuildBlock(PublicKey Validator, ulong Height, uint Round, long TimeMs, IReadOnlyList<Evidence> Evidence)
    : IBlockMakerMessage
{
    /// <summary>Null for the certificate that the node has stored.</summary>
    public CommitCertificate? ParentCertificate { get; init; }
}

/// <summary>The block, stored durably.</summary>
public sealed record BlockBuilt(Block Block);

/// <summary>Store a valid block that another validator has proposed; answered by <see cref="BlockKept"/> when it is durable.</summary>
public sealed record KeepBlock(PublicKey Validator, Block Block) : IBlockMakerMessage;

/// <summary>Answer to <see cref="KeepBlock"/>.</summary>
public sealed record BlockKept(Hash256 BlockId);

/// <summary>Give the blocks stored for a height; answered by <see cref="BlocksFound"/>.</summary>
public sealed record FindBlocks(PublicKey Validator, ulong Height) : IBlockMakerMessage;

/// <summary>Answer to <see cref="FindBlocks"/>: those of the newest height, none of another.</summary>
public sealed record BlocksFound(IReadOnlyList<Block> Blocks);

/// <summary>Journalled: a block was made, or kept.</summary>
public sealed record BlockStored(Block Block);

/// <summary>
/// Empties an idle block maker's journal, which may be ahead of a restored chain. Answered by <see cref="BlocksFound"/>.
/// </summary>
internal sealed record ForgetBlocks : INoSerializationVerificationNeeded;

/// <summary>A block was asked for a height that is not the ledger's next, usually because others have decided it.</summary>
internal sealed class OtherHeightException(ulong wanted, ulong next)
    : InvalidOperationException($"a block of height {wanted} was asked for, the next is {next}");
