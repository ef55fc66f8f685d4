using System.Collections.Immutable;
using Vivim.Protocol;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Mining;

namespace Vivim.Chain.Branches;

/// <summary>A heavier branch that forks below this node's last final block.</summary>
/// <param name="Common">The last block that both branches have.</param>
/// <param name="OwnFirst">The id of this node's block after it.</param>
/// <param name="RivalFirst">The id of the other branch's block after it.</param>
/// <param name="Own">This node's head.</param>
/// <param name="Rival">The other branch's last header that this node has verified.</param>
public sealed record FinalityConflict(
    Checkpoint Common, Hash256 OwnFirst, Hash256 RivalFirst, Checkpoint Own, Checkpoint Rival)
{
    /// <summary>Tells an operator what has happened, and what to do.</summary>
    public string Describe() =>
        $"FINALITY_CONFLICT: a heavier branch parts from this node's final blocks after height {Common.Height}. "
        + $"This node's head is {Own.BlockId} at height {Own.Height}, with the work {Own.TotalWork}; "
        + $"the other is {Rival.BlockId} at height {Rival.Height}, with {Rival.TotalWork}. "
        + $"Run `vivim chain adopt {Rival.BlockId.ToString()[..16]}` or `vivim chain keep`";
}

/// <summary>How far the last conflict has come. The numbers are stored.</summary>
public enum ConflictStage : byte
{
    /// <summary>There has been none.</summary>
    None = 0,

    /// <summary>The node has stopped, and waits for its operator.</summary>
    Open = 1,

    /// <summary>The node goes on with its own branch.</summary>
    Kept = 2,

    /// <summary>The next start sets the chain aside.</summary>
    Adopting = 3,

    /// <summary>The node gets the other branch from its peers.</summary>
    Rebuilding = 4,

    /// <summary>The node has the other branch, or its operator has ended the wait for it.</summary>
    Adopted = 5,
}

/// <summary>What an operator has chosen in conflicts. A node stores it before it acts on it.</summary>
/// <param name="Conflict">The last one, or null.</param>
/// <param name="Rejected">The first blocks of the branches that the node must not follow, whatever work they gain.</param>
public sealed record BranchChoices(ConflictStage Stage, FinalityConflict? Conflict, ImmutableList<Hash256> Rejected)
{
    /// <summary>Those of a node that has never had a conflict.</summary>
    public static readonly BranchChoices None = new(ConflictStage.None, Conflict: null, []);

    /// <summary>Whether the node neither extends nor executes its chain.</summary>
    public bool IsStopped => Stage is ConflictStage.Open or ConflictStage.Adopting;

    /// <summary>
    /// Chooses the node's own branch. A node that waits in vain for an adopted one goes on with what it has.
    /// Returns null if there is nothing to choose.
    /// </summary>
    public BranchChoices? Keep() => (Stage, Conflict) switch
    {
        (ConflictStage.Open or ConflictStage.Kept, { } conflict) =>
            Choose(ConflictStage.Kept, conflict.OwnFirst, conflict.RivalFirst),
        (ConflictStage.Rebuilding, _) => EndAdoption(),
        _ => null,
    };

    /// <summary>
    /// Lifts the rejection of the former branch, so that the operator is asked again if it becomes the heavier.
    /// </summary>
    public BranchChoices EndAdoption() =>
        this with { Stage = ConflictStage.Adopted, Rejected = Rejected.RemoveAll(id => id == Conflict?.OwnFirst) };

    /// <summary>Chooses the other branch, also after <see cref="Keep"/>. Returns null if there is none to choose.</summary>
    public BranchChoices? Adopt() => (IsStopped || Stage == ConflictStage.Kept) && Conflict is { } conflict
        ? Choose(ConflictStage.Adopting, conflict.RivalFirst, conflict.OwnFirst)
        : null;

    /// <summary>The stored form. It is empty for <see cref="None"/>.</summary>
    public byte[] ToBytes()
    {
        if (Conflict is not { } conflict) return [];
        var writer = new CanonicalWriter().U8((byte)Stage);
        conflict.Common.Encode(writer);
        conflict.Own.Encode(writer.Hash(conflict.OwnFirst).Hash(conflict.RivalFirst));
        conflict.Rival.Encode(writer);
        foreach (var id in Rejected) writer.Hash(id);
        return writer.ToArray();
    }

    /// <summary>Reads the stored form.</summary>
    /// <exception cref="MalformedException">The input is truncated.</exception>
    public static BranchChoices FromBytes(ReadOnlySpan<byte> bytes)
    {
        if (bytes.IsEmpty) return None;
        var reader = new CanonicalReader(bytes);
        var stage = (ConflictStage)reader.U8();
        var conflict = new FinalityConflict(
            Checkpoint.Decode(ref reader),
            reader.Hash(),
            reader.Hash(),
            Checkpoint.Decode(ref reader),
            Checkpoint.Decode(ref reader));
        var rejected = ImmutableList.CreateBuilder<Hash256>();
        while (reader.Remaining > 0) rejected.Add(reader.Hash());
        return new BranchChoices(stage, conflict, rejected.ToImmutable());
    }

    private BranchChoices Choose(ConflictStage stage, Hash256 chosen, Hash256 other) =>
        this with { Stage = stage, Rejected = Rejected.Remove(chosen).Remove(other).Add(other) };
}
