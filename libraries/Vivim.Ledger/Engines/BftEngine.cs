using Vivim.Ledger.Execution;
using Vivim.Ledger.State;
using Vivim.Ledger.Storage;
using Vivim.Protocol.Blocks;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Proofs;
using Vivim.Protocol.Transactions;

namespace Vivim.Ledger.Engines;

/// <summary>A block is final by its certificate, which is also its seal (docs/spec/consensus.md).</summary>
internal sealed class BftEngine(ISignatureScheme scheme) : IConsensusEngine
{
    public uint RootDelay => 1;

    public byte[] Seal(BlockHeader header, Finality finality, ChainTip tip)
    {
        var certificate = GetCertificate(finality);
        if (certificate.Height != header.Height || certificate.BlockId != header.Id)
        {
            throw new InvalidBlockException($"the certificate given with height {header.Height} is for another block");
        }

        return certificate.Verify(tip.ChainId, tip.Validators, scheme) is { } problem
            ? throw new InvalidBlockException(problem)
            : certificate.ToBytes();
    }

    public Finality VerifySeal(BlockHeader header, byte[] seal, ChainTip tip)
    {
        var finality = new Finality.Certified(CommitCertificate.FromBytes(seal));
        Seal(header, finality, tip);
        return finality;
    }

    public IReadOnlyList<Transaction> Validate(
        Block block, ChainTip tip, IStateReader state, Func<TransactionEnvelope, bool> isKnownValid) =>
        BlockValidity.Check(block, tip, state, scheme, isKnownValid);

    public ChainTip Start(ChainTip genesis) => genesis;

    public ChainTip Advance(ChainTip executed, ChainTip parent, BlockHeader header, Finality finality) =>
        executed with { Certificate = GetCertificate(finality) };

    public ChainTip Restore(ChainTip stored, IChainReader chain) =>
        stored with { Certificate = CommitCertificate.FromBytes(chain.ReadSeal(stored.Height)) };

    public ProofFile? Prove(BlockHeader header, ChainTip tip, IChainReader chain) => chain.ReadSeal(header.Height) is { } seal
        ? new ProofFile(header, CommitCertificate.FromBytes(seal), chain.SetChangesBelow(header.Height), [])
        : null;

    private static CommitCertificate GetCertificate(Finality finality) =>
        (finality as Finality.Certified)?.Certificate ?? throw new InvalidBlockException("it has no certificate");
}
