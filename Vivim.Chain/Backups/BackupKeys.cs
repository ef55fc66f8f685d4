using Microsoft.Extensions.Logging;
using Vivim.Actors.Parts;
using Vivim.Chain.Queries;
using Vivim.Protocol;
using Vivim.Storage.Backups;
using Vivim.Storage.Networks;

namespace Vivim.Chain.Backups;

/// <summary>Seals a node's keys to its backup code, for the backups and their log. Thread-safe.</summary>
internal sealed class BackupKeys
{
    private readonly string network;
    private readonly string data;
    private readonly KeyPlaces places;
    private readonly BackupRecipient? recipient;
    private volatile string? problem;

    /// <summary>Reads the code's public key. If there is none yet, it makes the code.</summary>
    public BackupKeys(PartContext node, string network, string codeFile)
    {
        this.network = network;
        data = node.Folder.FullPath;
        places = new KeyPlaces(node.Cluster.IsAlone ? null : node.Cluster.Name, network, new Dictionary<string, string>());
        var log = node.Loggers.CreateLogger<BackupKeys>();

        // A cluster has one code. Only a node that cannot write to the shared folder keeps the public key in its own.
        OperatorFolder[] folders = [new(network), new(data)];
        foreach (var folder in folders)
        {
            try
            {
                recipient = ReadAny() ?? Create(folder, codeFile, log);
                problem = null;
                return;
            }
            catch (Exception e) when (IsFileProblem(e))
            {
                problem = $"there is no backup code: {e.Message.TrimEnd('.')}; check vivim.workers.backup.code-path, and restart";
            }
        }

        log.LogWarning("the backups will hold no keys, because {Problem}", problem);

        BackupRecipient? ReadAny() => folders.Select(BackupRecipient.Read).FirstOrDefault(found => found is not null);
    }

    /// <summary>Why the keys could not be sealed the last time, or null.</summary>
    public string? Problem => problem;

    /// <inheritdoc cref="IBackups.UncollectedCode"/>
    public string? UncollectedCode => File.Exists(recipient?.CodeFile) ? recipient.CodeFile : null;

    /// <summary>Reads and seals the keys. Null if that fails, which must not cost the backup of everything else.</summary>
    public NodeKeys? Read()
    {
        if (recipient is null) return null;
        try
        {
            var archive = KeyArchive.Collect(network, data, places);
            problem = null;
            return new NodeKeys(Hash256.Of(archive.ToBytes()), () => SealedKeys.Seal(archive, recipient));
        }
        catch (Exception e) when (IsFileProblem(e))
        {
            problem = e.Message;
            return null;
        }
    }

    private static bool IsFileProblem(Exception e) =>
        e is IOException or UnauthorizedAccessException or InvalidDataException or BackupException;

    private static BackupRecipient Create(OperatorFolder folder, string codeFile, ILogger log)
    {
        var created = BackupRecipient.Create(folder, codeFile);
        log.LogInformation(
            "the code that opens the keys in the backups is in {File}: move that file to another machine", codeFile);
        return created;
    }
}

/// <summary>A node's keys at one moment.</summary>
/// <param name="Hash">Tells whether they have changed.</param>
/// <param name="Seal">Returns the content of a file of sealed keys.</param>
internal sealed record NodeKeys(Hash256 Hash, Func<byte[]> Seal);
