using Vivim.Ledger.Execution;
using Vivim.Ledger.State;
using Vivim.Ledger.Storage;
using Vivim.Protocol.Blocks;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Proofs;
using Vivim.Protocol.Transactions;

namespace Vivim.Ledger.Engines;

/// <summary>The reason why a block is final.</summary>
public abstract record Finality
{
    private Finality()
    {
    }

    /// <summary>A quorum of the validators has signed it.</summary>
    public sealed record Certified(CommitCertificate Certificate) : Finality;

    /// <summary>These headers lie on top of it.</summary>
    public sealed record Buried(IReadOnlyList<BlockHeader> Successors) : Finality;
}

/// <summary>
/// How a chain makes blocks final. The genesis fixes the engine. The ledger, its verifier and its proofs ask it, and
/// are otherwise the same for every chain. An engine holds no state, so any thread may use it.
/// </summary>
public interface IConsensusEngine
{
    /// <summary>The heights from a block to the header that carries its roots.</summary>
    uint RootDelay { get; }

    /// <summary>Returns a genesis' engine.</summary>
    /// <param name="scheme">Verifies votes. Transactions are always signed with Ed25519.</param>
    static IConsensusEngine For(GenesisFile genesis, ISignatureScheme scheme) =>
        genesis.Work is null ? new BftEngine(scheme) : new WorkEngine(genesis);

    /// <summary>Checks that the block after a tip is final.</summary>
    /// <returns>The block's seal, which is stored with it.</returns>
    /// <exception cref="InvalidBlockException">It is not final.</exception>
    byte[] Seal(BlockHeader header, Finality finality, ChainTip tip);

    /// <summary>Checks the stored seal of the block after a tip.</summary>
    /// <exception cref="InvalidBlockException">The seal does not hold.</exception>
    Finality VerifySeal(BlockHeader header, byte[] seal, ChainTip tip);

    /// <summary>Validates the block after a tip, and returns the transactions to execute.</summary>
    /// <param name="isKnownValid">As for <see cref="BlockValidity.Check"/>.</param>
    /// <exception cref="InvalidBlockException">The block is invalid.</exception>
    IReadOnlyList<Transaction> Validate(
        Block block, ChainTip tip, IStateReader state, Func<TransactionEnvelope, bool> isKnownValid);

    /// <summary>Adds the engine's part to the tip of a chain without blocks.</summary>
    ChainTip Start(ChainTip genesis);

    /// <summary>Adds the engine's part to the tip that a block has just made of its parent.</summary>
    ChainTip Advance(ChainTip executed, ChainTip parent, BlockHeader header, Finality finality);

    /// <summary>Adds the engine's part to the tip of a stored chain.</summary>
    ChainTip Restore(ChainTip stored, IChainReader chain);

    /// <summary>Builds a proof without entries that a stored block is final.</summary>
    /// <param name="tip">Of the block's height or a later one.</param>
    /// <returns>Null if the node lacks a part of the proof until its next block.</returns>
    ProofFile? Prove(BlockHeader header, ChainTip tip, IChainReader chain);
}
