using Vivim.Ledger.Execution.Governance;
using Vivim.Ledger.State;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;

namespace Vivim.Ledger.Execution.Staking;

/// <summary>What a proposal has slashed, for as long as an appeal could return it. A validator has at most one.</summary>
/// <param name="AppealEndMs">The block time from which no appeal can be proposed.</param>
public sealed record Escrow(PublicKey Validator, ulong ProposalId, long AppealEndMs)
{
    internal const int MaxCount = 64;

    /// <summary>The tokens that it holds.</summary>
    public ulong Amount => Seizure.Total;

    internal Seizure Seizure { get; init; } = new(0, []);

    /// <summary>Returns null if the validator has none.</summary>
    public static Escrow? Read(IStateReader state, in PublicKey validator) =>
        state.Get(StakeKey.Escrow(validator)) is { } bytes ? Decode(validator, bytes) : null;

    /// <summary>Reads all escrows, oldest first.</summary>
    public static List<Escrow> List(IStateReader state) =>
        [.. state.ReadKeys(StakeKey.Escrows).Select(key => Read(state, key)).OfType<Escrow>()];

    internal static Escrow Decode(in PublicKey validator, ReadOnlySpan<byte> value)
    {
        var reader = new CanonicalReader(value);
        var escrow = new Escrow(validator, reader.U64(), reader.I64());
        var bonded = reader.U64();
        var byEpoch = new (ulong, ulong)[reader.Count(Seizure.MaxEpochs, 16)];
        for (var i = 0; i < byEpoch.Length; i++) byEpoch[i] = (reader.U64(), reader.U64());
        return escrow with { Seizure = new Seizure(bonded, byEpoch) };
    }

    internal void Write(WriteSet state)
    {
        var writer = new CanonicalWriter().U64(ProposalId).I64(AppealEndMs).U64(Seizure.Bonded);
        writer.U32((uint)Seizure.ByEpoch.Count);
        foreach (var (epoch, amount) in Seizure.ByEpoch) writer.U64(epoch).U64(amount);
        state.Set(StakeKey.Escrow(Validator), writer.ToArray());
        state.WriteKeys(StakeKey.Escrows, [.. ListOthers(state), Validator]);
    }

    internal void Delete(WriteSet state)
    {
        state.Set(StakeKey.Escrow(Validator), null);
        state.WriteKeys(StakeKey.Escrows, ListOthers(state));
    }

    private List<PublicKey> ListOthers(IStateReader state) =>
        state.ReadKeys(StakeKey.Escrows).FindAll(key => key != Validator);
}
