using Vivim.Actors.Stores;
using Vivim.Storage.Schemas;

namespace Vivim.Social.Residents;

/// <summary>Where residents and invitations lie on a lone node, in a cluster and in a backup.</summary>
internal static class ResidentData
{
    /// <summary>Every write holds this lock of the cluster, so that no use and no vacancy is given twice.</summary>
    public const string LockName = "residents";

    public static readonly Schema Schema = new(new Migration(1, ResidentTable.Schema + InvitationTable.Schema));

    public static readonly PartTables Tables = new(
        "residents", Schema, mainTable: "resident", ["resident", "resident_invitation"])
    {
        Bound = "residents.max-people",
        LastResort = "repeat the removals and invitations, since everybody who has data here becomes a resident again",
    };
}
