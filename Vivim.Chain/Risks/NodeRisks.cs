using Vivim.Chain.Backups;
using Vivim.Chain.Queries;
using Vivim.Chain.Workers;
using Vivim.Protocol;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Peers;
using Vivim.Storage.Backups;

namespace Vivim.Chain.Risks;

/// <summary>A node's risks, read when somebody asks.</summary>
/// <param name="backups">Null if the node makes none.</param>
/// <param name="validators">Gives the present set, or null on a mined chain, which needs no validator.</param>
/// <param name="network">The folder with the file <c>peers</c>.</param>
internal sealed class NodeRisks(
    NodeBackups? backups, BlockingOperators operators, Func<ValidatorSet?> validators, string network) : IRisks
{
    public IEnumerable<string> List()
    {
        var ofBackups = backups is null ? ["this node makes no backups: start it with --backups FOLDER"] : ListBackupRisks(backups);
        foreach (var risk in ofBackups) yield return risk;
        if (validators() is not { } set) yield break;

        foreach (var needed in operators.Describe(set, ReadNames())) yield return needed;
    }

    private static IEnumerable<string> ListBackupRisks(NodeBackups made)
    {
        // A disk that hangs must not be touched.
        var behind = made.Log.Problem;
        if (behind is not null) yield return $"the backup log is behind, so a restore would lose recent acts: {behind}";
        else if (CheckNewest(made) is { } missing) yield return missing;
        if (made.Keys.Problem is { } unsealed) yield return $"the backups cannot hold this node's keys: {unsealed}";
        if (made.UncollectedCode is { } file)
        {
            yield return $"nobody has collected the backup code, which alone opens the keys in a backup: "
                + $"move {file} to another machine";
        }

        if (behind is null && made.Place.SharesDataDisk)
        {
            yield return $"the backups in {made.Directory} are on the data's own disk: name another with --backups FOLDER";
        }
    }

    private static string? CheckNewest(NodeBackups made)
    {
        try
        {
            made.Place.RequireDisk();
            if (made.Newest() is not { } newest) return "this node has no backup yet: run vivim backup create";
            if (newest.FilesLeftOut > 0) return $"the newest backup lacks {newest.FilesLeftOut} stored files: see its worker's health";
            if (made.HasGap) return "the backup log has a gap, so a restore would lose recent acts until the next backup is made";

            var age = made.Age(newest);
            return age > made.Settings.OldAfter
                ? $"this node has no recent backup, the newest is {(long)age.TotalHours} hours old: run vivim backup create"
                : null;
        }
        catch (BackupException e)
        {
            return $"this node has no usable backup: {e.Message}";
        }
    }

    private IReadOnlyDictionary<PeerId, string> ReadNames()
    {
        try
        {
            return PeerFile.ParseOperators(RegularFile.ReadText(Path.Combine(network, PeerFile.Name), PeerFile.MaxSize));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or FormatException)
        {
            // The file is optional, and the validators' keys identify an operator too.
            return new Dictionary<PeerId, string>();
        }
    }
}
