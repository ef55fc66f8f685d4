using Vivim.Actors.Stores;
using Vivim.Storage.Schemas;

namespace Vivim.Social.Moderation.Tables;

/// <summary>Where takedowns and reports lie on a lone node, in a cluster and in a backup.</summary>
internal static class ModerationData
{
    public static readonly Schema Schema = new(
        new Migration(1, TakedownTable.Schema + ReportTable.Schema),
        new Migration(2, QueueTable.Schema) { IsAdditive = true });

    public static readonly PartTables Tables = new(
        "moderation", Schema, mainTable: "takedown", ["takedown", "takedown_file", "takedown_author", "report", "report_picture"])
    {
        Bound = "limits on open reports; takedowns stay",
        LastResort = "add all takedowns again, since the node serves their targets until then",
        ErasesDeleted = true,
    };
}
