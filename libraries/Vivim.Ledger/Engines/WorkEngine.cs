using System.Collections.Immutable;
using Vivim.Ledger.Execution;
using Vivim.Ledger.State;
using Vivim.Ledger.Storage;
using Vivim.Protocol;
using Vivim.Protocol.Blocks;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Mining;
using Vivim.Protocol.Proofs;
using Vivim.Protocol.Transactions;

namespace Vivim.Ledger.Engines;

/// <summary>A block is final by the work on top of it (docs/spec/work.md).</summary>
internal sealed class WorkEngine(GenesisFile genesis) : IConsensusEngine
{
    private readonly WorkRules rules = genesis.GetWorkRules();

    public uint RootDelay => (uint)rules.Depth + 1;

    public byte[] Seal(BlockHeader header, Finality finality, ChainTip tip)
    {
        var successors = GetSuccessors(finality);
        if (successors.Count != rules.Depth)
        {
            throw new InvalidBlockException($"it has {successors.Count} blocks on top, and is final with {rules.Depth}");
        }

        var seal = CreateSeal(header, tip);
        _ = successors.Aggregate(seal.Checkpoint, (parent, next) => Extend(parent, next, tip));
        return seal.ToBytes();
    }

    /// <summary>The blocks on top come later in a stored chain, and are verified in their turn.</summary>
    public Finality VerifySeal(BlockHeader header, byte[] seal, ChainTip tip) =>
        WorkSeal.FromBytes(seal) == CreateSeal(header, tip)
            ? new Finality.Buried([])
            : throw new InvalidBlockException($"the seal of block {header.Height} is not that of its execution");

    public IReadOnlyList<Transaction> Validate(
        Block block, ChainTip tip, IStateReader state, Func<TransactionEnvelope, bool> isKnownValid) =>
        MinedBody.Validate(block, genesis.Parameters) is { } problem
            ? throw new InvalidBlockException(problem)
            : MinedBody.SelectExecutable(block, tip, state, isKnownValid);

    public ChainTip Start(ChainTip genesis) => genesis with { Mined = new MinedTip(rules, rules.Genesis, [genesis.Roots]) };

    public ChainTip Advance(ChainTip executed, ChainTip parent, BlockHeader header, Finality finality)
    {
        var roots = GetMined(parent).Roots.Add(executed.Roots);
        var mined = new MinedTip(
            rules, CreateSeal(header, parent).Checkpoint, roots.Count > RootDelay ? roots.RemoveAt(0) : roots);
        return executed with { Mined = mined with { Successors = GetSuccessors(finality) } };
    }

    public ChainTip Restore(ChainTip stored, IChainReader chain)
    {
        var roots = ImmutableList.CreateBuilder<ExecutedRoots>();
        for (var height = rules.GetRootHeight(stored.Height + 1) + 1; height <= stored.Height; height++)
        {
            roots.Add(ReadSeal(chain, height).ParentRoots);
        }

        roots.Add(stored.Roots);
        return stored with { Mined = new MinedTip(rules, ReadSeal(chain, stored.Height).Checkpoint, roots.ToImmutable()) };
    }

    public ProofFile? Prove(BlockHeader header, ChainTip tip, IChainReader chain)
    {
        var successors = chain.ReadHeaders(header.Height + 1, tip.Height)
            .Concat(GetMined(tip).Successors)
            .Take(rules.Depth)
            .ToList();
        if (header.Height > tip.Height || successors.Count < rules.Depth) return null;
        var parent = header.Height == 1 ? rules.Genesis : ReadSeal(chain, header.Height - 1).Checkpoint;
        return ProofFile.OfMined(header, new WorkProof(parent, [], successors), []);
    }

    private static WorkSeal ReadSeal(IChainReader chain, ulong height) => WorkSeal.FromBytes(
        chain.ReadSeal(height) ?? throw new InvalidDataException($"the chain database lacks block {height}"));

    private static MinedTip GetMined(ChainTip tip) => Invariant.Present(tip.Mined, "a mined chain has a mined tip");

    private static IReadOnlyList<BlockHeader> GetSuccessors(Finality finality) =>
        (finality as Finality.Buried)?.Successors ?? throw new InvalidBlockException("a certificate ends no mined block");

    private WorkSeal CreateSeal(BlockHeader header, ChainTip tip) =>
        new(Extend(GetMined(tip).Checkpoint, header, tip), tip.Roots);

    private Checkpoint Extend(Checkpoint parent, BlockHeader header, ChainTip tip)
    {
        if (!rules.TryExtend(parent, header, out var next, out var problem)) throw new InvalidBlockException(problem);
        var roots = Invariant.Present(
            GetMined(tip).FindRoots(header.Height), "the tip has the roots of the next final block");
        return roots.Validate(header) is { } wrong ? throw new InvalidBlockException(wrong) : next;
    }
}
