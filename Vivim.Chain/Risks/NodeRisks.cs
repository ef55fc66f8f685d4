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
        if (CheckBackups() is { } missing) yield return missing;
        if (validators() is not { } set) yield break;

        foreach (var needed in operators.Describe(set, ReadNames())) yield return needed;
    }

    private string? CheckBackups()
    {
        if (backups is null) return "this node makes no backups: start it with --backups FOLDER";

        try
        {
            // The worker creates the directory, and may not have run yet.
            var newest = Directory.Exists(backups.Directory.Path) ? backups.Newest() : null;
            if (newest is null) return "this node has no backup yet: run vivim backup create";

            var age = backups.Age(newest);
            return age > backups.Settings.OldAfter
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
