using System.Runtime.CompilerServices;
using System.Text.Json;
using Microsoft.Extensions.Logging;
using Vivim.Actors.Parts;
using Vivim.Actors.Settings;
using Vivim.Protocol;
using Vivim.Storage.Schemas;

namespace Vivim.Agents.Extending;

/// <summary>Keeps the tables of extensions that the node no longer has in its backups.</summary>
/// <param name="present">The names of those that it has.</param>
public sealed class RemovedExtensionsPart(IReadOnlyList<string> present) : INodePart
{
    /// <inheritdoc/>
    public PartDeclaration Declaration { get; } = new("extensions");

    /// <inheritdoc/>
    public void CheckSettings(SettingsReader settings)
    {
        // It has none.
    }

    /// <inheritdoc/>
    public async IAsyncEnumerable<NodeStage> Start(PartContext node, [EnumeratorCancellation] CancellationToken cancellation)
    {
        yield return NodeStage.Stores;
        var log = node.Loggers.CreateLogger<RemovedExtensionsPart>();
        var noted = ExtensionSchema.ListNoted(node.Folder).ToList();
        foreach (var name in noted.Except(present))
        {
            try
            {
                var tables = ExtensionSchema.ReadNote(node.Folder, name).CreateTables();
                node.Tables.Open(tables);
                node.Tables.ExpectRows(tables);
                log.LogInformation("the extension {Extension} is absent, and its tables are kept", name);
            }
            catch (Exception e) when (e is NewerSchemaException or JsonException)
            {
                LeaveOut(name, e.Message);
            }
        }

        // The migrations would have to come from the backup, and a node runs no statement from a backup.
        var restored = FolderEntries.List(node.Folder.FullPath, $"{ExtensionSchema.Prefix}*.export.db")
            .Select(path => Path.GetFileName(path).Split('.')[0][ExtensionSchema.Prefix.Length..]);
        foreach (var name in restored.Except(present).Except(noted))
        {
            LeaveOut(name, "they are restored, and wait in the data folder until the node has the extension");
        }

        void LeaveOut(string name, string cause)
        {
            log.LogWarning("this node's backups lack the tables of the absent extension {Extension}: {Cause}", name, cause);
            node.Backup.LeaveOut($"the tables of the absent extension {name}");
        }
    }
}
