using Vivim.Storage.Content;
using Vivim.Storage.Tables;

namespace Vivim.Storage.Backups;

/// <summary>What a node's backups hold beside the chain, and what they leave out. The parts fill it as they start.</summary>
public sealed class BackupPlan
{
    private readonly Dictionary<TableExport, SqlDatabase> exports = [];
    private readonly List<string> omissions = [];

    /// <summary>The stored files, or null if the node has none.</summary>
    public ContentFolder? Content { get; set; }

    /// <summary>The exports, each with the database that it reads.</summary>
    public IReadOnlyDictionary<TableExport, SqlDatabase> Exports => exports;

    /// <summary>What the parts leave out, for people.</summary>
    public IReadOnlyList<string> Omissions => omissions;

    /// <summary>Adds tables to every backup.</summary>
    /// <param name="source">An export occupies one of its connections for as long as it takes.</param>
    public void Include(TableExport export, SqlDatabase source) => exports.Add(export, source);

    /// <summary>Names data that no backup holds.</summary>
    /// <param name="description">What it is and where it lies. Say too why it stays out, or how to keep it.</param>
    public void LeaveOut(string description) => omissions.Add(description);
}
