using Vivim.Actors.Parts;
using Vivim.Actors.Settings;
using Vivim.Chain.Networks;
using Vivim.Chain.Stores;
using Vivim.Storage.Backups;

namespace Vivim.Chain.Backups;

/// <summary>The paths of what goes into a node's backups.</summary>
/// <param name="Journals">
/// By their names in a backup: the journals, unless they are in PostgreSQL, and a mined chain's branches.
/// </param>
/// <param name="Parts">What the other parts add.</param>
/// <param name="NotIncluded">Everything that stays out, for people.</param>
internal sealed record BackupSource(
    string Genesis, string Chain, string State, IReadOnlyDictionary<string, string> Journals, BackupPlan Parts, string NotIncluded)
{
    /// <summary>Describes a node whose parts have opened their stores.</summary>
    /// <param name="network">The folder of the genesis and the keys.</param>
    public static BackupSource Of(string network, PartContext node, bool isMined)
    {
        var journals = node.Database is DatabaseSettings.PostgreSql ? [] : ChainFiles.Journals;
        if (isMined) journals = [.. journals, ChainFiles.Branches];
        return new BackupSource(
            new NetworkFolder(network).GenesisFilePath,
            node.Folder.PathOf(ChainFiles.Blocks),
            node.Folder.PathOf(ChainFiles.State),
            journals.ToDictionary(file => file.Name, node.Folder.PathOf, StringComparer.Ordinal),
            node.Backup,
            string.Join("; ", ListOmissions(node)));
    }

    private static IEnumerable<string> ListOmissions(PartContext node)
    {
        yield return "signers' rows, which are never restored";
        yield return "the settings, and the secrets that they name";
        yield return "the workers' tasks, which could be done twice";
        yield return "state-sync snapshots, which the node makes again";
        yield return "the history of the disk's use, which begins again";
        foreach (var omission in node.Backup.Omissions) yield return omission;
    }
}
