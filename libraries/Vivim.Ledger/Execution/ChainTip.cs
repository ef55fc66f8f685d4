using Vivim.Ledger.State;
using Vivim.Protocol;
using Vivim.Protocol.Blocks;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Merkle;
using Vivim.Protocol.Mining;
using Vivim.Protocol.Transactions;

namespace Vivim.Ledger.Execution;

/// <summary>
/// The last block and what it left behind: all that the next block is made from and judged by.
/// </summary>
/// <param name="Height">0 before the first block.</param>
/// <param name="BlockId">The genesis hash before the first block.</param>
/// <param name="Certificate">Null before the first block, and on a mined chain.</param>
/// <param name="System">Rules, parameters and validators.</param>
/// <param name="Proposers">Whose turn it is at the next height.</param>
public sealed record ChainTip(
    string ChainId,
    ulong Height,
    Hash256 BlockId,
    long TimeMs,
    CommitCertificate? Certificate,
    Hash256 StateRoot,
    Hash256 ReceiptRoot,
    Hash256 EventRoot,
    SystemState System,
    ProposerRotation Proposers)
{
    /// <summary>The least time from one block on demand to the next. docs/decisions/chain.md says why it is this long.</summary>
    public const long BlockFloorMs = 20;

    /// <summary>The slot of the next height.</summary>
    public ulong NextSlot => System.Pace.GetSlot(Height + 1);

    /// <summary>Whether the next block may come as soon as a transaction waits.</summary>
    public bool HasBlocksOnDemand => Mined is null && System.RulesVersion >= ExecutionRules.OnDemand;

    /// <summary>The lowest valid time of the next block.</summary>
    public long EarliestTimeMs => TimeMs + (HasBlocksOnDemand ? BlockFloorMs : 1);

    /// <summary>Whether the last block has executed any transaction.</summary>
    public bool HasReceipts => ReceiptRoot != MerkleTree.EmptyRoot;

    /// <summary>The validators of the next height, <see cref="Height"/> + 1.</summary>
    public ValidatorSet Validators => Proposers.Validators;

    /// <summary>The validators of the height after the next.</summary>
    public ValidatorSet NextValidators => ValidatorsAt(Height + 2);

    /// <summary>
    /// The validators of <see cref="Height"/>, which signed <see cref="Certificate"/>. Before the first block, these are the genesis
    /// validators.
    /// </summary>
    public ValidatorSet LastValidators => ValidatorsAt(Math.Max(1, Height));

    /// <summary>The newest rules-version that this node acts as having. Only tests change it.</summary>
    public uint NewestRules { get; init; } = ExecutionRules.Newest;

    /// <summary>Null unless the chain is mined.</summary>
    public MinedTip? Mined { get; init; }

    /// <summary>What a later header carries of this height.</summary>
    public ExecutedRoots Roots => new(System.RulesVersion, StateRoot, ReceiptRoot, EventRoot);

    /// <summary>The rules of the next height.</summary>
    /// <exception cref="RulesVersionUnknownException">This program lacks them.</exception>
    public ExecutionRules Rules() => ExecutionRules.For(System.RulesVersion, Height + 1, NewestRules);

    /// <summary>The tip of a chain without blocks.</summary>
    public static ChainTip Of(GenesisFile genesis, Hash256 stateRoot, IStateReader state)
    {
        var system = SystemState.Read(state);
        return new(
            genesis.ChainId, 0, genesis.Hash, genesis.Time, null, stateRoot, MerkleTree.EmptyRoot, MerkleTree.EmptyRoot, system,
            system.Schedule.Proposers(1));
    }

    /// <summary>The tip after <paramref name="block"/>, the next one, has been executed with <paramref name="result"/>.</summary>
    public ChainTip After(
        Block block, CommitCertificate? certificate, ExecutionResult result, Hash256 stateRoot, IStateReader state)
    {
        var system = System.After(result.Changes, state);
        var proposers = system.Schedule.ProposersAfter(block.Header.Height, Proposers);
        return With(block, certificate, result, stateRoot, system, proposers) with { NewestRules = NewestRules };
    }

    /// <summary>
    /// Rebuilds the tip of a stored chain that ends with <paramref name="block"/>. This costs one proposer election for every height since
    /// the last mark, or the last change of the validators.
    /// </summary>
    public static ChainTip Ending(
        Block block, CommitCertificate? certificate, ExecutionResult result, Hash256 stateRoot, IStateReader state)
    {
        var system = SystemState.Read(state);
        var proposers = system.Marks.RestoreProposers(state, system.Schedule, block.Header.Height + 1);
        return With(block, certificate, result, stateRoot, system, proposers);
    }

    /// <summary>Returns the earliest height at which a slot can begin, if it is still to come.</summary>
    public ulong GetEarliestHeight(ulong slot) => slot + (Height + 1 - NextSlot);

    /// <summary>How far the chain's time, that of its last block, is ahead of a clock; zero where it is not.</summary>
    /// <param name="clock">Milliseconds since 1970 (UTC).</param>
    public TimeSpan AheadOf(long clock) => TimeSpan.FromMilliseconds(Math.Max(0, TimeMs - clock));

    /// <summary>The header of a block on this tip.</summary>
    /// <param name="time">Raised to <see cref="EarliestTimeMs"/> where it is earlier.</param>
    public BlockHeader NextHeader(
        uint round,
        long time,
        PublicKey proposer,
        IReadOnlyList<TransactionEnvelope> transactions,
        IReadOnlyList<Evidence> evidence,
        CommitCertificate? parentCertificate) => new()
        {
            Version = BlockHeader.CurrentVersion,
            RulesVersion = System.RulesVersion,
            ChainId = ChainId,
            Height = Height + 1,
            Round = round,
            TimeMs = Math.Max(time, EarliestTimeMs),
            Parent = BlockId,
            TransactionRoot = Block.TransactionRootOf(transactions),
            ValidatorSetHash = Validators.Hash,
            NextValidatorSetHash = NextValidators.Hash,
            Proposer = proposer,
            EvidenceRoot = Block.EvidenceRootOf(evidence),
            ParentCertificateHash = Block.HashOf(parentCertificate),
            StateRoot = StateRoot,
            ReceiptRoot = ReceiptRoot,
            EventRoot = EventRoot,
        };

    private static ChainTip With(
        Block block,
        CommitCertificate? certificate,
        ExecutionResult result,
        Hash256 stateRoot,
        SystemState system,
        ProposerRotation proposers) =>
        new(
            block.Header.ChainId, block.Header.Height, block.Id, block.Header.TimeMs, certificate, stateRoot, result.ReceiptRoot,
            result.EventRoot, system, proposers);

    private ValidatorSet ValidatorsAt(ulong height) =>
        Invariant.Present(System.Schedule.At(height), "the schedule has the validators from the tip on");
}
