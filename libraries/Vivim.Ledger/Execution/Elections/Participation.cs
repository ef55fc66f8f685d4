using Vivim.Ledger.Execution.Governance;
using Vivim.Ledger.Execution.Staking;
using Vivim.Ledger.State;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Governance;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;

namespace Vivim.Ledger.Execution.Elections;

/// <summary>How reliably a validator signs. A sample grows over as many epochs as it needs to mean something.</summary>
/// <param name="Signed">The blocks of the sample whose certificates have the validator's signature.</param>
/// <param name="Counted">The size of the sample.</param>
/// <param name="Conduct">A moving average of the earlier samples, from 0 to 1,000,000. Only reputation keeps it.</param>
public readonly record struct Participation(uint Signed, uint Counted, uint Conduct)
{
    private const uint MinSample = 20;

    /// <summary>Each sample replaces a twentieth of the conduct.</summary>
    private const ulong DecayPer65536 = 3_277;

    private const ulong FullGain = 50_000;

    internal bool HasSample => Counted >= MinSample;

    /// <summary>Reads the records of all validators. One without a record has the default.</summary>
    public static Dictionary<PublicKey, Participation> Read(IStateReader state) => state
        .ReadList(
            StakeKey.Participation,
            static (ref CanonicalReader reader) => KeyValuePair.Create(
                StateList.DecodeKey(ref reader), new Participation(reader.U32(), reader.U32(), reader.U32())))
        .ToDictionary();

    /// <summary>
    /// Counts a block's parent. Blocks without transactions are not counted, so an idle chain's state rests.
    /// A slot counts once, and for each validator whose signature any of its blocks has. So no proposer adds weight to its
    /// own certificates by haste, and no flood of transactions to a rival's absence.
    /// </summary>
    internal static void Count(BlockEffects block)
    {
        if (!block.HasTransactions || block.Height == 1) return;
        var before = Read(block.State);
        var members = block.LastAuthorities.List().Select(validator => validator.Key).ToHashSet();
        var signers = block.ParentSigners.Select(validator => validator.Key).ToHashSet();
        var credited = block.IsOnDemand ? Credit(block, signers) : null;
        if (credited?.IsSupersetOf(signers) == true) return;
        Write(block.State, block.Scheduled.List().ToDictionary(validator => validator.Key, validator => Update(validator.Key)));

        Participation Update(PublicKey key)
        {
            var record = before.GetValueOrDefault(key);
            if (!members.Contains(key)) return record;
            var counted = record.Counted + (credited is null ? 1U : 0U);
            var isNewSigner = signers.Contains(key) && credited?.Contains(key) != true;
            return record with { Signed = Math.Min(counted, record.Signed + (isNewSigner ? 1U : 0U)), Counted = counted };
        }
    }

    /// <summary>Begins new samples where the old ones are complete.</summary>
    /// <param name="keepsConduct">Whether the old ones enter the conduct.</param>
    internal static void CloseSamples(WriteSet state, bool keepsConduct)
    {
        var records = Read(state);
        if (!records.Values.Any(record => record.HasSample)) return;
        Write(state, records.ToDictionary(entry => entry.Key, entry => Close(entry.Value)));

        Participation Close(Participation record) =>
            record.HasSample ? new Participation(0, 0, keepsConduct ? record.GetNextConduct() : 0) : record;
    }

    /// <summary>Lets a validator begin again, without any conduct.</summary>
    internal static void Forget(WriteSet state, PublicKey validator)
    {
        var records = Read(state);
        if (records.Remove(validator)) Write(state, records);
    }

    /// <summary>Adds signers to those of the block's slot.</summary>
    /// <returns>The earlier ones, or null if the slot is not counted yet.</returns>
    private static HashSet<PublicKey>? Credit(BlockEffects block, HashSet<PublicKey> signers)
    {
        var reader = new CanonicalReader(block.State.Get(StakeKey.SlotSigners));
        HashSet<PublicKey>? earlier = reader.Remaining > 0 && reader.U64() == block.Slot ? [] : null;
        while (earlier is not null && reader.Remaining > 0) earlier.Add(StateList.DecodeKey(ref reader));
        if (earlier?.IsSupersetOf(signers) == true) return earlier;

        var writer = new CanonicalWriter().U64(block.Slot);
        foreach (var key in signers.Union(earlier ?? []).Order()) writer.Raw(key.Bytes);
        block.State.Set(StakeKey.SlotSigners, writer.ToArray());
        return earlier;
    }

    private static void Write(WriteSet state, Dictionary<PublicKey, Participation> records) =>
        state.WriteList<KeyValuePair<PublicKey, Participation>>(
            StakeKey.Participation,
            [.. records.OrderBy(entry => entry.Key)],
            static (entry, writer) =>
                writer.Raw(entry.Key.Bytes).U32(entry.Value.Signed).U32(entry.Value.Counted).U32(entry.Value.Conduct));

    private uint GetNextConduct()
    {
        var decay = ((Conduct * DecayPer65536) + 65_535) / 65_536;
        return (uint)Math.Min(GovernanceParameters.Million, Conduct - decay + Ratio.Take(FullGain, Signed, Counted));
    }
}
